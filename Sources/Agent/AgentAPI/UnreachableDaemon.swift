internal import Glibc
internal import NIOCore

/// Why the daemon cannot be asked, in words that a person can act on; the transport's own are for its developers.
enum UnreachableDaemon {
    static func sentence(_ error: any Error, at socket: String) -> String {
        if socket.isEmpty { return "--socket needs the path of the daemon's socket." }
        return switch error {
        case let error as IOError where error.errnoCode == ECONNREFUSED && isOther(socket):
            "\(socket) is not a socket. Check --socket; the default is \(AgentDefaults.apiSocket)."
        case let error as IOError where error.errnoCode == ENOENT || error.errnoCode == ECONNREFUSED:
            "forewarnd is not running at \(socket). Start it (systemctl start forewarnd), or check "
                + "--socket. If it stops again, see journalctl -u forewarnd."
        case let error as IOError where error.errnoCode == EACCES || error.errnoCode == EPERM:
            "Permission denied for \(socket). Use sudo, or join the group in "
                + "access.admin_group (default: forewarn-admin). For queries, forewarn-read is enough."
        case SocketAddressError.unixDomainSocketPathTooLong:
            "The path of the daemon's socket is too long (107 bytes at most): \(socket)"
        default:
            "forewarnd does not answer at \(socket): \(cause(of: error)). Check systemctl status forewarnd."
        }
    }

    /// Something stands there that is no socket.
    private static func isOther(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT != S_IFSOCK
    }

    /// What a person has to know beside the error of an order that the daemon may have taken.
    static let orderMayStand = " The command may still have taken effect; see forewarn status."

    /// Connected, and then it went wrong.
    static func brokenOff(_ error: any Error, at socket: String, silent seconds: Int64) -> String {
        guard error is SilenceHandler.Silence else {
            return
                "The connection to forewarnd at \(socket) broke: \(cause(of: error)). Check systemctl status forewarnd."
        }
        return
            "forewarnd at \(socket) has not responded for \(seconds) s. Check systemctl "
            + "status forewarnd and journalctl -u forewarnd."
    }

    /// Half a sentence.
    static func cause(of error: any Error) -> String {
        switch error {
        case let error as IOError where error.errnoCode == ECONNRESET || error.errnoCode == EPIPE:
            "the daemon closed it"
        case let error as IOError: String(cString: strerror(error.errnoCode))
        case ChannelError.connectTimeout: "it did not accept the connection within 5 s"
        default: "\(error)"
        }
    }
}
