internal import HealthModel

/// The body of `POST /v1/drain`, `/v1/undrain`, `/v1/clear`, `/v1/hold`, `/v1/unhold`, `/v1/ack`, `/v1/mute` and `/v1/unmute`.
package struct OperatorRequest: Codable, Equatable, Sendable {
    /// In place of a name: the node of the daemon that is asked. Not for `drain`, `undrain` and `clear`.
    package static let thisNode = "."

    package var node: String
    /// For a drain or a hold: why.
    package var reason: String?
    /// For a hold, how long: "30m", "2h"; nil until it is lifted. For a drain, when to remind of it.
    package var duration: String?
    /// The plan is made and nothing is done.
    package var dryRun: Bool?
    /// For a drain: resources that can run nowhere else may stop.
    package var allowStop: Bool?
    /// For a drain: gate questions to pass over.
    package var skipChecks: [String]?
    /// For a drain or undrain: how long to wait in all ("10m"), instead of `cluster.vacate_deadline`.
    package var timeout: String?
    /// For `ack`, `unack`, `clear`, `mute` and `unmute`: a part's name, ID or serial number.
    package var component: String?

    package init(node: String, reason: String? = nil, duration: String? = nil, dryRun: Bool? = nil) {
        self.node = node
        self.reason = reason
        self.duration = duration
        self.dryRun = dryRun
    }

    private enum CodingKeys: String, CodingKey, CaseIterable {
        case node, reason, duration, dryRun, allowStop, skipChecks, timeout, component
    }

    private struct AnyKey: CodingKey {
        var stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    /// A member that is not known is an error: a mistyped `dryRun` must not become an order.
    package init(from decoder: any Decoder) throws {
        let known = Set(CodingKeys.allCases.map(\.rawValue))
        for key in try decoder.container(keyedBy: AnyKey.self).allKeys where !known.contains(key.stringValue) {
            throw DecodingError.dataCorrupted(
                .init(codingPath: decoder.codingPath, debugDescription: "unknown member \(key.stringValue)"))
        }
        let container = try decoder.container(keyedBy: CodingKeys.self)
        node = try container.decode(String.self, forKey: .node)
        // Not `decodeIfPresent`: null is no answer, and `dryRun` of null no order.
        reason = container.contains(.reason) ? try container.decode(String.self, forKey: .reason) : nil
        duration = container.contains(.duration) ? try container.decode(String.self, forKey: .duration) : nil
        dryRun = container.contains(.dryRun) ? try container.decode(Bool.self, forKey: .dryRun) : nil
        allowStop = try container.decodeIfPresent(Bool.self, forKey: .allowStop)
        skipChecks = try container.decodeIfPresent([String].self, forKey: .skipChecks)
        timeout = try container.decodeIfPresent(String.self, forKey: .timeout)
        component = try container.decodeIfPresent(String.self, forKey: .component)
    }
}

extension OperatorRequest {
    /// Longest reason, in characters.
    package static let longestReason = 200

    /// What cannot be meant, in one sentence; nil if nothing.
    package var defect: String? {
        if node.isEmpty || node.utf8.count > 256 || node.hasPrefix("-") {
            return "A node name must have 1 to 256 bytes and must not start with a dash"
        }
        if (reason?.count ?? 0) > Self.longestReason {
            return "The reason is longer than \(Self.longestReason) characters; shorten it"
        }
        return Self.defect(ofDuration: duration, flag: "--for") ?? Self.defect(ofDuration: timeout, flag: "--timeout")
    }

    private static func defect(ofDuration text: String?, flag: String) -> String? {
        guard let text, (DurationText.parse(text) ?? .zero) <= .zero else { return nil }
        return "\(flag) takes a duration above zero, such as 30m, 1h30m or 1d, not " + quoted(text)
    }

    private static func quoted(_ text: String) -> String {
        "\"" + String(text.unicodeScalars.prefix(40).map { $0.value < 0x20 ? " " : Character($0) }) + "\""
    }
}

/// One line of the answer to an operator's request, as it happens; the last one is `done`.
package struct ProgressLine: Codable, Equatable, Sendable {
    package enum Event: String, Codable, Sendable {
        /// What would be done, and every answer of the gate.
        case plan
        /// How the action ended.
        case outcome
        /// Something changed, or time went by.
        case progress
        /// What runs where now.
        case proof
        case done
    }

    /// How the command ends.
    package enum Result: String, Codable, Sendable {
        case ok
        case refused
        /// Begun, and not finished in time.
        case failed
        /// The cluster or the daemon cannot tell.
        case unknown
    }

    package var event: Event
    package var node: String
    /// One sentence.
    package var message: String
    package var elapsedMilliseconds: Int64
    package var gate: [GateDocument]?
    package var moves: [MoveDocument]?
    /// Clone instances and fence devices that stop with the standby.
    package var stops: [String]?
    /// The drain has failed, and a database stays down until it is undone.
    package var needsUndrain: Bool?
    /// Workload that still runs on the node.
    package var remaining: [String]?
    /// In a `done` line only.
    package var result: Result?

    package init(
        _ event: Event, node: String, _ message: String, elapsedMilliseconds: Int64, gate: [GateDocument]? = nil,
        moves: [MoveDocument]? = nil, stops: [String]? = nil, remaining: [String]? = nil, result: Result? = nil
    ) {
        self.event = event
        self.node = node
        self.message = message
        self.elapsedMilliseconds = elapsedMilliseconds
        self.gate = gate
        self.moves = moves
        self.stops = stops
        self.remaining = remaining
        self.result = result
    }
}

package struct MoveDocument: Codable, Equatable, Sendable {
    package var resource: String
    package var role: String
    package var from: String
    package var to: String
    /// In a plan: "live migration", "restart", "promotion", "stays" or "stops".
    package var method: String?

    package init(resource: String, role: String, from: String, to: String, method: String? = nil) {
        self.resource = resource
        self.role = role
        self.from = from
        self.to = to
        self.method = method
    }
}

/// The body of every answer with an error status.
package struct ErrorDocument: Codable, Equatable, Sendable {
    /// One sentence: what, where, what to do.
    package var error: String

    package init(error: String) {
        self.error = error
    }
}
