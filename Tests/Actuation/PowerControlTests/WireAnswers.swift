extension WireBMC.State {
    /// What the BMC sends back for a datagram; nil for nothing.
    mutating func answer(to datagram: [UInt8]) -> [UInt8]? {
        received += 1
        if script.losesRequests, received % 2 == 1 { return nil }
        guard datagram.count > 16, let answer = reply(to: datagram) else { return nil }
        answered += 1
        return script.losesAnswers && answered % 2 == 1 ? nil : answer
    }

    private mutating func reply(to datagram: [UInt8]) -> [UInt8]? {
        guard datagram[4] == 0x06 else { return capabilities(for: Array(datagram[14...])) }
        let length = Int(datagram[14]) | Int(datagram[15]) << 8
        guard datagram.count >= 16 + length else { return nil }
        let payload = datagram[16..<(16 + length)]
        let message = Array(payload)
        switch datagram[5] & 0x3F {
        case 0x10: return frame(0x11, open(message))
        case 0x12: return change(message[4..<8]) { $0.answer(rakp1: message) }.map { frame(0x13, $0) }
        case 0x14: return change(message[4..<8]) { $0.answer(rakp3: message) }.map { frame(0x15, $0) }
        default:
            let number = Self.number(datagram[6..<10])
            guard var session = sessions[number], let request = session.open(datagram, payload: payload),
                let answer = answer(command: request, number)
            else { return nil }
            if script.isForgedOff, requests.last == .readPower {
                var forged = session.seal(Self.message(to: request, [0, 0, 0, 0]))
                forged[forged.count - 1] ^= 0xFF
                forgery = forged
            }
            let sealed = session.seal(answer)
            if sessions[number] != nil { sessions[number] = session }
            return sealed
        }
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        bytes.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }

    private mutating func change(_ id: ArraySlice<UInt8>, _ body: (inout WireSession) -> [UInt8]) -> [UInt8]? {
        let number = Self.number(id)
        guard var session = sessions[number] else { return nil }
        defer {
            sessions[number] = session
            if session.isActive { finished.insert(session.consoleID) }
        }
        return body(&session)
    }

    /// A datagram outside of a session.
    private func frame(_ type: UInt8, _ payload: [UInt8]) -> [UInt8] {
        let head: [UInt8] = [0x06, 0x00, 0xFF, 0x07, 0x06, type, 0, 0, 0, 0, 0, 0, 0, 0, UInt8(payload.count), 0]
        return head + payload
    }

    /// Get Channel Authentication Capabilities (IPMI 2.0, 22.13): IPMI 2.0 only, named users, K_g as it is.
    private mutating func capabilities(for request: [UInt8]) -> [UInt8]? {
        guard request.count > 6, request[5] == 0x38 else { return nil }
        let refusal = script.firstAnswers.isEmpty ? nil : script.firstAnswers.removeFirst()
        let message = Self.message(
            to: request, refusal.map { [$0] } ?? [0, 1, 0x80, script.key == nil ? 0x04 : 0x24, 0x02, 0, 0, 0, 0])
        let head: [UInt8] = [0x06, 0x00, 0xFF, 0x07, 0x00, 0, 0, 0, 0, 0, 0, 0, 0, UInt8(message.count)]
        return head + message
    }

    private mutating func open(_ request: [UInt8]) -> [UInt8] {
        let console = Array(request[4..<8])
        func refusal(_ status: UInt8) -> [UInt8] { [request[0], status, 0, 0] + console }
        if script.refusals > 0 {
            script.refusals -= 1
            return refusal(0x01)
        }
        let asked = [request[12], request[20], request[28]]
        guard let cipher = script.ciphers.first(where: { $0.algorithms == asked }) else {
            return refusal(0x04)
        }
        opened += 1
        let session = WireSession(
            number: opened, cipher: cipher, consoleID: console, guid: script.guid ?? [UInt8](repeating: 0, count: 16),
            password: Array("fencepass".utf8), key: script.key)
        sessions[opened] = session
        // The highest privilege is told, not repeated: 4, administrator.
        let head: [UInt8] = [request[0], 0, 4, 0]
        return head + console + session.managedID + request[8...]
    }

    /// A response to a request (IPMI 2.0, 13.8): completion code and data.
    private static func message(to request: [UInt8], _ data: [UInt8]) -> [UInt8] {
        func checksum(_ bytes: [UInt8]) -> UInt8 { 0 &- bytes.reduce(0, &+) }
        let head: [UInt8] = [request[3], (request[1] | 0x04) & 0xFC | request[4] & 0x03]
        let sender: [UInt8] = [request[0], request[4] & 0xFC | request[1] & 0x03, request[5]]
        let body = sender + data
        return head + [checksum(head)] + body + [checksum(body)]
    }

    private mutating func answer(command request: [UInt8], _ session: UInt32) -> [UInt8]? {
        guard request.count > 6 else { return nil }
        let asked = WireBMC.Request(
            function: request[1] >> 2, command: request[5],
            data: request[1] >> 2 == 0 && request[5] == 2 ? request[6] : 0)
        requests.append(asked)
        if asked == .readPower, script.ignoresReadings { return nil }
        if asked == .powerDown, script.restartsOnDown {
            script.restartsOnDown = false
            sessions = [:]
            return nil
        }
        return Self.message(to: request, result(of: asked, request, session))
    }

    private mutating func result(of asked: WireBMC.Request, _ request: [UInt8], _ session: UInt32) -> [UInt8] {
        let isStarting = session <= script.startingSessions
        readingLatency =
            asked == .readPower && !script.readingLatencies.isEmpty ? script.readingLatencies.removeFirst() : 0
        switch asked {
        case .readPower where isStarting: return [0, 0, 0, 0]
        case .readPower:
            let next = script.readings.isEmpty ? (script.isOn ? 1 : 0) : script.readings.removeFirst()
            return next > 1 ? [next] : [0, next, 0, 0]
        case .powerDown:
            if script.downCode == 0, script.obeys { script.isOn = false }
            return [script.downCode]
        case .powerUp:
            script.isOn = true
            return [0]
        case .closeSession:
            sessions[session] = nil
            return [0]
        case WireBMC.Request(function: 6, command: 0x3B): return [0, request[6]]
        // Device 32, firmware 2.05, IPMI 2.0, manufacturer 674, product 256.
        case WireBMC.Request(function: 6, command: 0x01):
            return [0, 32, 1, isStarting ? 0x82 : 2, 5, 2, 0x9F, 0xA2, 0x02, 0, 0, 1, 0, 0, 0, 0]
        case WireBMC.Request(function: 6, command: 0x37) where isStarting: return [UInt8](repeating: 0, count: 17)
        case WireBMC.Request(function: 6, command: 0x37) where !script.guidAnswers.isEmpty:
            return [script.guidAnswers.removeFirst()]
        case WireBMC.Request(function: 6, command: 0x37): return script.guid.map { [0] + $0 } ?? [0xC1]
        default: return [0xC1]
        }
    }
}
