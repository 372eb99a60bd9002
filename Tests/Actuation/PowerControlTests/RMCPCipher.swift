import Glibc

/// The algorithms of cipher suites 3 and 17 (IPMI 2.0, table 22-20), by libgcrypt, which libfreeipmi has loaded for itself.
enum RMCPCipher: UInt8, Sendable, CaseIterable {
    case sha1 = 3
    case sha256 = 17

    /// Authentication, integrity and confidentiality, as an Open Session Request names them.
    var algorithms: [UInt8] { self == .sha1 ? [1, 1, 1] : [3, 4, 1] }
    /// Bytes of a message's authentication code.
    var codeLength: Int { self == .sha1 ? 12 : 16 }

    /// HMAC (RFC 2104).
    func hmac(_ key: [UInt8], _ message: [UInt8]) -> [UInt8] {
        let block = key + [UInt8](repeating: 0, count: 64 - key.count)
        return digest(block.map { $0 ^ 0x5C } + digest(block.map { $0 ^ 0x36 } + message))
    }

    private func digest(_ message: [UInt8]) -> [UInt8] {
        typealias Hash = @convention(c) (Int32, UnsafeMutablePointer<UInt8>, UnsafePointer<UInt8>, Int) -> Void
        // GCRY_MD_SHA1, GCRY_MD_SHA256.
        var result = [UInt8](repeating: 0, count: self == .sha1 ? 20 : 32)
        Self.function("gcry_md_hash_buffer", Hash.self)(self == .sha1 ? 2 : 8, &result, message, message.count)
        return result
    }

    /// AES-128 in CBC mode.
    static func aes(_ data: [UInt8], key: [UInt8], vector: [UInt8], encrypts: Bool) -> [UInt8] {
        typealias Open = @convention(c) (UnsafeMutablePointer<OpaquePointer?>, Int32, Int32, UInt32) -> UInt32
        typealias Set = @convention(c) (OpaquePointer?, UnsafePointer<UInt8>, Int) -> UInt32
        typealias Crypt =
            @convention(c) (OpaquePointer?, UnsafeMutablePointer<UInt8>, Int, UnsafePointer<UInt8>, Int) ->
            UInt32
        typealias Close = @convention(c) (OpaquePointer?) -> Void
        var handle: OpaquePointer?
        // GCRY_CIPHER_AES, GCRY_CIPHER_MODE_CBC.
        guard function("gcry_cipher_open", Open.self)(&handle, 7, 3, 0) == 0 else { return [] }
        defer { function("gcry_cipher_close", Close.self)(handle) }
        _ = function("gcry_cipher_setkey", Set.self)(handle, key, 16)
        _ = function("gcry_cipher_setiv", Set.self)(handle, vector, 16)
        var result = [UInt8](repeating: 0, count: data.count)
        let name = encrypts ? "gcry_cipher_encrypt" : "gcry_cipher_decrypt"
        return function(name, Crypt.self)(handle, &result, result.count, data, data.count) == 0 ? result : []
    }

    private static func function<Signature>(_ name: String, _: Signature.Type) -> Signature {
        // Never unloaded, so what is found stays valid; the signatures are those of gcrypt.h 1.10.
        let address = dlsym(dlopen("libgcrypt.so.20", RTLD_NOW), name)
        precondition(address != nil, "libgcrypt.so.20 has no \(name)")
        return unsafeBitCast(address, to: Signature.self)
    }
}
