internal import CCurl
internal import HealthModel
internal import LinuxAccess

/// One libcurl handle and its connection. A transfer is `begin`, any number of `set`, then the blocking `perform`.
/// Proxies from the environment and redirects are off. For one thread at a time.
final class CurlHandle {
    struct Reply {
        let code: Int
        let headers: [UInt8]
        let body: [UInt8]
    }

    private let handle: UnsafeMutableRawPointer
    private let message: UnsafeMutablePointer<CChar>
    private var lists: [UnsafeMutablePointer<curl_slist>?] = []
    /// A rejected option fails the transfer, so that a security setting is never silently dropped.
    private var optionError: TransferError?

    init() throws(TransferError) {
        guard let handle = ccurl_open() else {
            throw TransferError(
                .configuration, "libcurl.so.4 cannot be loaded; run \(PackageManager.host.install("libcurl4"))")
        }
        self.handle = handle
        message = .allocate(capacity: Int(CURL_ERROR_SIZE))
    }

    deinit {
        reset()
        ccurl_close(handle)
        message.deallocate()
    }

    func supports(_ scheme: String) -> Bool { ccurl_supports(scheme) }

    /// - Parameter schemes: those that the URL may have. No redirect can lead to another.
    func begin(url: String, schemes: [String], trust: TLSTrust, timeout: Duration) {
        if !schemes.contains(where: { url.lowercased().utf8.starts(with: "\($0)://".utf8) }) {
            optionError = TransferError(
                .configuration, "the URL must begin with \(schemes.map { "\($0)://" }.joined(separator: " or "))")
        }
        set(CURLOPT_URL, url)
        set(CURLOPT_PROXY, "")
        set(CURLOPT_NOSIGNAL, 1)
        set(CURLOPT_TIMEOUT_MS, max(1, Int(timeout.wholeMilliseconds)))
        switch trust {
        case .system: break
        case .caFile(let path):
            set(CURLOPT_CAINFO, path)
            check(ccurl_set_pointer(handle, CURLOPT_CAPATH, nil))
        case .pinnedKey(let pin):
            set(CURLOPT_PINNEDPUBLICKEY, pin)
            // libcurl reveals the hash of the server's key only in its trace.
            set(CURLOPT_VERBOSE, 1)
            fallthrough
        case .insecure:
            set(CURLOPT_SSL_VERIFYPEER, 0)
            set(CURLOPT_SSL_VERIFYHOST, 0)
        }
    }

    func set(_ option: CURLoption, _ value: Int) {
        check(ccurl_set_number(handle, option, value))
    }

    func set(_ option: CURLoption, _ value: String) {
        value.withCString { check(ccurl_set_pointer(handle, option, $0)) }
    }

    func set(_ option: CURLoption, _ value: Secret) {
        value.withUnsafeCString { check(ccurl_set_pointer(handle, option, $0)) }
    }

    /// Sets a list of protocol lines, such as headers or recipients.
    func set(_ option: CURLoption, _ lines: [String]) {
        guard !lines.contains(where: { $0.utf8.contains { $0 < 0x20 } }) else {
            optionError = TransferError(.configuration, "a header or address contains a control character")
            return
        }
        let list: UnsafeMutablePointer<curl_slist>? = lines.reduce(nil) { ccurl_list_append($0, $1) }
        lists.append(list)
        check(ccurl_set_pointer(handle, option, list))
    }

    /// Sets the body of an HTTP request. Unlike an upload, libcurl can send it again if a reused connection has closed.
    func set(body: [UInt8]) {
        set(CURLOPT_POSTFIELDSIZE, body.count)
        body.withUnsafeBytes { check(ccurl_set_pointer(handle, CURLOPT_COPYPOSTFIELDS, $0.baseAddress)) }
    }

    /// Runs the transfer and clears its options.
    ///
    /// - Parameters:
    ///   - upload: what is sent under `CURLOPT_UPLOAD`.
    ///   - limit: most bytes to receive, headers included.
    ///   - consume: is given the body so far, and removes what it has used. It returns false to end the transfer.
    func perform(
        upload: [UInt8] = [], limit: Int, dialogue: SMTPDialogue? = nil, consume: ((inout [UInt8]) -> Bool)? = nil
    ) throws(TransferError) -> Reply {
        let buffers: Buffers = Buffers(upload: upload, limit: limit)
        defer { withExtendedLifetime(buffers) { reset() } }
        attach(buffers)
        (buffers.dialogue, buffers.consume) = (dialogue, consume)
        if dialogue != nil { set(CURLOPT_VERBOSE, 1) }
        message.pointee = 0
        check(ccurl_set_pointer(handle, CURLOPT_ERRORBUFFER, message))
        if let optionError { throw optionError }
        let code: CURLcode = ccurl_perform(handle)
        guard buffers.room >= 0 else { throw TransferError(.oversized, "the response is larger than \(limit) bytes") }
        guard code == CURLE_OK || buffers.isEnded else {
            throw TransferError(
                code, message: Printable.clean(String(cString: message), limit: 256), serverKey: buffers.serverKey)
        }
        return Reply(code: ccurl_response_code(handle), headers: buffers.headers, body: buffers.body)
    }

    private func attach(_ buffers: Buffers) {
        for option in [CURLOPT_WRITEDATA, CURLOPT_HEADERDATA, CURLOPT_READDATA, CURLOPT_DEBUGDATA] {
            check(ccurl_set_pointer(handle, option, Unmanaged.passUnretained(buffers).toOpaque()))
        }
        check(ccurl_set_callback(handle, CURLOPT_WRITEFUNCTION) { Buffers.at($3).receiveBody($0, $1 * $2) })
        check(
            ccurl_set_callback(handle, CURLOPT_HEADERFUNCTION) { Buffers.at($3).receive($0, $1 * $2, into: \.headers) })
        check(ccurl_set_callback(handle, CURLOPT_READFUNCTION) { Buffers.at($3).send($0, $1 * $2) })
        check(
            ccurl_set_debug_callback(handle) { _, type, data, count, context in
                let line: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: data, count: count)
                if type == CURLINFO_TEXT { Buffers.at(context).trace(line) }
                if type == CURLINFO_HEADER_OUT { Buffers.at(context).dialogue?.sent(line) }
                if type == CURLINFO_HEADER_IN { Buffers.at(context).dialogue?.received(line) }
                return 0
            })
    }

    private func check(_ code: CURLcode) {
        if code != CURLE_OK { optionError = TransferError(code) }
    }

    private func reset() {
        ccurl_reset(handle)
        for list in lists { ccurl_list_free(list) }
        lists = []
        optionError = nil
    }
}

/// What libcurl's callbacks read and write during one transfer.
private final class Buffers {
    var headers: [UInt8] = []
    var body: [UInt8] = []
    var dialogue: SMTPDialogue?
    var consume: ((inout [UInt8]) -> Bool)?
    private(set) var isEnded: Bool = false
    private(set) var room: Int
    private(set) var serverKey: String?
    private var upload: ArraySlice<UInt8>

    init(upload: [UInt8], limit: Int) {
        self.upload = upload[...]
        room = limit
    }

    static func at(_ context: UnsafeMutableRawPointer) -> Buffers {
        Unmanaged<Buffers>.fromOpaque(context).takeUnretainedValue()
    }

    func receive(_ data: UnsafeRawPointer, _ count: Int, into part: ReferenceWritableKeyPath<Buffers, [UInt8]>) -> Int {
        room -= count
        guard room >= 0 else { return 0 }
        self[keyPath: part] += UnsafeRawBufferPointer(start: data, count: count)
        return count
    }

    func receiveBody(_ data: UnsafeRawPointer, _ count: Int) -> Int {
        let taken: Int = receive(data, count, into: \.body)
        guard taken > 0, let consume else { return taken }
        let before: Int = body.count
        isEnded = !consume(&body)
        room += before - body.count
        return isEnded ? 0 : taken
    }

    func send(_ data: UnsafeMutableRawPointer, _ capacity: Int) -> Int {
        let part: ArraySlice<UInt8> = upload.prefix(capacity)
        UnsafeMutableRawBufferPointer(start: data, count: capacity).copyBytes(from: part)
        upload = upload.dropFirst(part.count)
        return part.count
    }

    func trace(_ line: UnsafeRawBufferPointer) {
        let words: [Substring] = String(decoding: line, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        if words.count == 4, words.starts(with: ["public", "key", "hash:"]) { serverKey = String(words[3]) }
    }
}
