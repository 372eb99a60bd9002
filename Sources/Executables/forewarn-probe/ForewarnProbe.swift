internal import ArgumentParser
internal import DiskProbe
internal import LinuxAccess
internal import MemoryProbe
internal import NICProbe
internal import ProbeRuntime
internal import SensorProbe
internal import SystemProbe

@main
struct ForewarnProbe: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forewarn-probe", abstract: "Reads one kind of device and reports what it measured.",
        subcommands: [
            BMC.self, Disk.self, Host.self, Extensions.self, Sensors.self, NIC.self, Memory.self, System.self,
            RAID.self, Redfish.self, UPS.self, Kernel.self, Events.self,
        ])

    static func main() async {
        let arguments = CommandLine.arguments.dropFirst()
        guard arguments.first == DeviceIsolation.command else {
            ServiceRuntime.start()
            return await main(nil)
        }
        // Past the parser, which costs more than the read.
        let kinds = SensorSense.reads + NICSense.reads + SystemSense.reads + MemorySense.reads + DiskSense.reads
        exit(withError: ExitCode(DeviceIsolation.serve(Array(arguments.dropFirst()), kinds: kinds)))
    }
}
