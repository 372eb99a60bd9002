internal import ProbeRuntime

/// What is asked of the driver of one link, which may wait for firmware that does not answer.
struct DriverRead: DeviceRead {
    static let kind = "link"
    /// The interface.
    var device: String
    var hasCarrier: Bool
    var isHardware: Bool
    var depth: LinkDetails.Depth
    var readsModule: Bool

    func answer() -> LinkDetails { LinkDetails(of: self, from: SystemNetworkKernel()) }
}
