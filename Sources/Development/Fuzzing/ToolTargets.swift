internal import HealthModel
internal import ReportFormats

@testable import RAIDProbe
@testable import RedfishProbe
@testable import UPSProbe

/// The output of vendor tools that only the probes read.
enum ToolTargets {
    static let all: [FuzzTarget] = [
        FuzzTarget("ups", seeds: [Array("ups.status: OB LB\nbattery.charge: 40\nbattery.runtime: 60\n".utf8)]) {
            guard let status: UPSStatus = UPSStatus($0) else { return }
            _ = (status.isLow(minimumRuntime: .seconds(60)), status.identity)
            precondition(status.quantities.allSatisfy { $0.value.isFinite }, "a quantity is not a number")
        },
        FuzzTarget("raid-layouts", texts: layouts) {
            let document: ForeignDocument = ForeignDocument(name: "fuzz", bytes: Array($0.utf8))
            _ = (SSACLILayout.groups(in: document), StorcliLayout.groups(in: document))
            _ = ArcconfLayout.groups(in: document, parts: [])
        },
        FuzzTarget("redfish-storage", seeds: [Array(storage.utf8)]) {
            var subsystem: StorageSubsystem = StorageSubsystem(link: "/s")
            for resource in (try? JSONValue($0))?.array ?? [] {
                subsystem.resources[resource["@odata.id"]?.string ?? ""] = resource
            }
            _ = StoragePart.merged(subsystem.parts)
        },
    ]

    private static let storage: String = """
        [{"@odata.id":"/s","@odata.type":"#Storage.v1.Storage","Drives":[{"@odata.id":"/s/d"}]},
        {"@odata.id":"/s/d","@odata.type":"#Drive.v1.Drive","SerialNumber":"ABC123","FailurePredicted":true,
        "PredictedMediaLifeLeftPercent":5,"Status":{"State":"Enabled","Health":"Critical"}},
        {"@odata.id":"/s/v","@odata.type":"#Volume.v1.Volume","RAIDType":"RAID1",
        "Links":{"Drives":[{"@odata.id":"/s/d"}]},"Status":{"State":"Enabled","Health":"Warning"}}]
        """
    private static let layouts: [String] = [
        "Smart Array P420 in Slot 0\n   Array: A\n      Logical Drive: 1\n         Fault Tolerance: 1+0\n"
            + "      physicaldrive 1I:1:1\n         Status: Failed\n",
        #"{"Controllers":[{"Command Status":{"Controller":0},"Response Data":{"VD LIST":[{"DG/VD":"0/0","TYPE":"RAID10"}],"#
            + #""TOPOLOGY":[{"DG":0,"Arr":0,"Type":"DRIVE","EID:Slot":"1:2","State":"Onln"}]}}]}"#,
        "Logical Device number 0\n   RAID level : 10\n   Group 0, Segment 0 : Present (Enclosure:0, Slot:0) A\n",
    ]
}
