/// Where the cluster's resources keep their data and are reached, as far as their parameters tell.
package struct WorkloadPaths: Codable, Equatable, Sendable {
    /// Absolute paths of files, directories and devices, in order.
    package var named: [String]
    /// Resources that may use more than they name, by id, in order.
    package var untold: [String]
    /// Of the address resources that are meant to run; nil without any.
    package var addresses: [ServiceAddress]?
    /// The bridges and other interfaces that the cluster's guests are attached to, in order; nil without any.
    package var links: [String]?

    package init(
        named: [String] = [], untold: [String] = [], addresses: [ServiceAddress]? = nil, links: [String]? = nil
    ) {
        self.named = named
        self.untold = untold
        self.addresses = addresses
        self.links = links
    }
}

/// An address that a resource of the cluster holds.
package struct ServiceAddress: Codable, Equatable, Sendable {
    /// "10.0.0.5".
    package var name: String
    /// 4 or 16 bytes, in network order.
    package var address: [UInt8]
    /// The interface that the resource puts it on, if it names one.
    package var link: String?

    package init(name: String, address: [UInt8], link: String? = nil) {
        self.name = name
        self.address = address
        self.link = link
    }
}
