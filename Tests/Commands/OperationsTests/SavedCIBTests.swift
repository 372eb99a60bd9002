import Cluster
import Testing

@testable import Operations

@Suite struct SavedCIBTests {
    private static let configuration = """
        <configuration><crm_config/><nodes><node id="1" uname="a"/></nodes>
        <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
        <constraints/></configuration>
        """
    private static let cib = "<cib epoch='1' admin_epoch='0' num_updates='0'>\(configuration)<status/></cib>"

    @Test(arguments: [
        cib, configuration, "[root@a ~]# cibadmin -Q >&1\n\(cib)\n[root@a ~]# ", "<?xml version='1.0'?>\n\(cib)",
    ])
    func theCIBIsFoundInWhatWasSaved(text: String) throws {
        #expect(try SavedCIB.parse(Array(text.utf8), name: "f").primitives.map { $0.id } == ["web"])
    }

    @Test func anErrorNamesTheLineOfTheFile() {
        let text = "$ cibadmin -Q\n\n" + Self.cib.replacing("<constraints/>", with: "<constraints x=y/>")
        let error = #expect(throws: OperationsError.self) { try SavedCIB.parse(Array(text.utf8), name: "f") }
        #expect(
            error?.description.contains("line 5") == true && error?.description.contains("cibadmin --query") == true)
    }
}
