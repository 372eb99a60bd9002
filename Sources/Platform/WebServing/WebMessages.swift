package import LinuxAccess
package import NIOCore
package import NIOHTTP1

package struct WebRequest: Sendable {
    package let head: HTTPRequestHead
    package var body: [UInt8] = []
    /// The sender of a POST on a Unix socket, according to the kernel.
    package var peer: PeerCredentials?
    /// The two ends of its connection.
    package var client: SocketAddress?
    package var server: SocketAddress?
}

package struct WebResponse: Sendable {
    package var status: HTTPResponseStatus
    var type: String
    package var body: [UInt8]
    /// Sent piece by piece instead of `body`.
    package var stream: AsyncStream<[UInt8]>?

    package init(status: HTTPResponseStatus = .ok, type: String, body: [UInt8], stream: AsyncStream<[UInt8]>? = nil) {
        (self.status, self.type, self.body, self.stream) = (status, type, body, stream)
    }

    package static func refusal(_ status: HTTPResponseStatus, _ message: String) -> WebResponse {
        WebResponse(status: status, type: "text/plain; charset=utf-8", body: Array("\(message)\n".utf8))
    }
}
