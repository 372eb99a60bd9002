/// One RMCP+ session as a BMC sees it (IPMI 2.0, 13.17 to 13.32).
struct WireSession {
    let number: UInt32
    let cipher: RMCPCipher
    let consoleID: [UInt8]
    private let guid: [UInt8]
    private let password: [UInt8]
    private let key: [UInt8]?
    private let random: [UInt8] = (0..<16).map { _ in UInt8.random(in: 0...255) }
    private var consoleRandom: [UInt8] = []
    private var role: [UInt8] = []
    private var integrityKey: [UInt8] = []
    private var encryptionKey: [UInt8] = []
    private var sequence: UInt32 = 0

    init(
        number: UInt32, cipher: RMCPCipher, consoleID: [UInt8], guid: [UInt8], password: [UInt8], key: [UInt8]?
    ) {
        self.number = number
        self.cipher = cipher
        self.consoleID = consoleID
        self.guid = guid
        self.password = password
        self.key = key
    }

    var managedID: [UInt8] { bytes(number) }

    /// The handshake was finished.
    var isActive: Bool { !integrityKey.isEmpty }

    /// RAKP Message 2 for a RAKP Message 1.
    mutating func answer(rakp1 message: [UInt8]) -> [UInt8] {
        consoleRandom = Array(message[8..<24])
        role = [message[24], message[27]] + message[28...]
        let ids: [UInt8] = consoleID + managedID
        let code = cipher.hmac(password, ids + consoleRandom + random + guid + role)
        let head: [UInt8] = [message[0], 0, 0, 0]
        return head + consoleID + random + guid + code
    }

    /// RAKP Message 4 for a RAKP Message 3; with an error if the password was another one.
    mutating func answer(rakp3 message: [UInt8]) -> [UInt8] {
        guard Array(message[8...]) == cipher.hmac(password, random + consoleID + role) else {
            // Invalid integrity check value (table 13-15).
            let refusal: [UInt8] = [message[0], 0x0F, 0, 0]
            return refusal + consoleID
        }
        let session = cipher.hmac(key ?? password, consoleRandom + random + role)
        integrityKey = cipher.hmac(session, [UInt8](repeating: 1, count: 20))
        encryptionKey = Array(cipher.hmac(session, [UInt8](repeating: 2, count: 20)).prefix(16))
        let code = cipher.hmac(session, consoleRandom + managedID + guid).prefix(cipher.codeLength)
        let head: [UInt8] = [message[0], 0, 0, 0]
        return head + consoleID + code
    }

    /// The message in an encrypted payload; nil if it is none of this session.
    func open(_ datagram: [UInt8], payload: ArraySlice<UInt8>) -> [UInt8]? {
        let signed = Array(datagram[4..<(datagram.count - cipher.codeLength)])
        guard !integrityKey.isEmpty,
            cipher.hmac(integrityKey, signed).prefix(cipher.codeLength).elementsEqual(
                datagram.suffix(cipher.codeLength))
        else { return nil }
        let plain = RMCPCipher.aes(
            Array(payload.dropFirst(16)), key: encryptionKey, vector: Array(payload.prefix(16)), encrypts: false)
        guard let padding = plain.last, Int(padding) < plain.count else { return nil }
        return Array(plain.dropLast(Int(padding) + 1))
    }

    /// The whole datagram for a message of the BMC.
    mutating func seal(_ message: [UInt8]) -> [UInt8] {
        sequence += 1
        let padding = (16 - (message.count + 1) % 16) % 16
        let filler: [UInt8] = (0..<padding).map { UInt8($0 + 1) } + [UInt8(padding)]
        let plain = message + filler
        let vector: [UInt8] = (0..<16).map { _ in UInt8.random(in: 0...255) }
        let payload = vector + RMCPCipher.aes(plain, key: encryptionKey, vector: vector, encrypts: true)
        var signed: [UInt8] = [0x06, 0xC0]
        signed += consoleID
        signed += bytes(sequence)
        signed += [UInt8(payload.count), 0]
        signed += payload
        let fill = (4 - (signed.count + 2) % 4) % 4
        signed += [UInt8](repeating: 0xFF, count: fill)
        signed += [UInt8(fill), 0x07]
        let head: [UInt8] = [0x06, 0x00, 0xFF, 0x07]
        return head + signed + cipher.hmac(integrityKey, signed).prefix(cipher.codeLength)
    }

    private func bytes(_ value: UInt32) -> [UInt8] {
        (0..<4).map { UInt8(truncatingIfNeeded: value >> (8 * UInt32($0))) }
    }
}
