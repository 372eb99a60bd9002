/// Where the cluster's resources keep their data, as far as their parameters tell.
package struct WorkloadPaths: Codable, Equatable, Sendable {
    /// Absolute paths of files, directories and devices, in order.
    package var named: [String]
    /// Resources that may use more than they name, by id, in order.
    package var untold: [String]

    package init(named: [String] = [], untold: [String] = []) {
        self.named = named
        self.untold = untold
    }
}
