internal import Cluster

/// Sends the firmware state of a guest that runs here to the other nodes. It replaces only a copy that this one has grown from.
struct FirmwareSpread {
    enum Outcome: Equatable {
        case current
        case copied
        /// The other copy may be the newer one.
        case diverged
        case failed(String)
    }

    let name: String
    let own: NodeFiles

    /// - Parameter peers: those whose copy may differ.
    func send(_ file: FirmwareFile, to peers: [NodeFiles]) async -> [String: Outcome] {
        var outcomes: [String: Outcome] = [:]
        let state: FirmwareState?
        do {
            state = try await FirmwareState(of: file, in: own)
            try await state?.record(in: own)
        } catch {
            return peers.reduce(into: [:]) { $0[$1.node] = .failed("\(error)") }
        }
        guard let state else { return outcomes }
        for peer in peers {
            do { outcomes[peer.node] = try await send(state, of: file, to: peer) } catch {
                outcomes[peer.node] = .failed("\(error)")
            }
        }
        return outcomes
    }

    private func send(_ state: FirmwareState, of file: FirmwareFile, to peer: NodeFiles) async throws -> Outcome {
        let old: FirmwareState? = try await FirmwareState(of: file, in: peer)
        guard old?.content != state.content else { return .current }
        if let old, !state.descends(from: old) {
            // A live migration to that node would overwrite it.
            try await old.setAside(in: peer)
            return .diverged
        }
        // It is migrating there, with its state.
        guard try await peer.remote?.domain(name)?.isRunning != true else { return .current }
        try await state.copy(to: peer, over: old)
        return .copied
    }
}
