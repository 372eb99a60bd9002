import FoundationEssentials
import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// Pacemaker's real commands on the CIB file of a pair whose resources run on node-a.
final class SavedPair: CommandRunner {
    static let root = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    static let service = "<primitive id='svc' class='ocf' provider='pacemaker' type='Dummy'/>"
    static let bundle = """
        <bundle id='bu'><docker image='i'/><network control-port='3122'/>
        <primitive id='inner' class='ocf' provider='pacemaker' type='Dummy'/></bundle>
        """
    let directory = "/tmp/forewarn-pair-\(UUID().uuidString)"
    var path: String { directory + "/cib.xml" }

    /// Configured by the commands of the manual procedure, enrolled, and with a second fencing level.
    static let correct = Task {
        let options = ["pcmk_host_list": "node-a node-b", "pcmk_list_action": "monitor"]
        let pair = try await SavedPair(
            service + "<clone id='pdus'>\(device("pdu", "fence_apc", options, monitored: true))</clone>")
        try await pair.shell(
            blocks("sh", of: "manual-setup") + """
                for n in a b; do
                  crm_resource -r fence-node-$n -p bmc_identity -v none/1/2/3
                  cibadmin -M -c -o configuration -X "<fencing-topology>
                    <fencing-level id='l1$n' target='node-$n' index='1' devices='fence-node-$n'/>
                    <fencing-level id='l2$n' target='node-$n' index='2' devices='pdu'/></fencing-topology>"
                done
                settle
                """)
        return try TextFile.read(pair.path)
    }

    static func blocks(_ language: String, of page: String) throws -> String {
        String(decoding: try TextFile.read("\(root)/docs/reference/\(page).md"), as: UTF8.self).split(separator: "```")
            .filter { $0.hasPrefix(language + "\n") }.map { $0.dropFirst(language.count) }.joined()
    }

    static func device(_ id: String, _ type: String, _ options: [String: String], monitored: Bool = false) -> String {
        "<primitive id='\(id)' class='stonith' type='\(type)'><instance_attributes id='\(id)-i'>"
            + options.map { "<nvpair id='\(id)-\($0)' name='\($0)' value='\($1)'/>" }.joined()
            + "</instance_attributes>"
            + (monitored ? "<operations><op id='\(id)-m' name='monitor' interval='60s'/></operations>" : "")
            + "</primitive>"
    }

    init(document: [UInt8]) throws {
        try PrivateFile.makeDirectory(directory)
        try PrivateFile.replace(path, with: document)
    }

    convenience init(_ resources: String, constraints: String = "") async throws {
        let text = """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
            have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
            <nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
            <nodes><node id="1" uname="node-a"/><node id="2" uname="node-b"/></nodes>
            <resources><!-- a remark -->\(resources)</resources><constraints>\(constraints)
            <rsc_location id="home" rsc="svc" node="node-a" score="5"/></constraints></configuration><status/></cib>
            """
        try self.init(document: Array(text.utf8))
        try await shell("settle -u node-a -u node-b")
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    /// `settle` carries out the pending actions; crm_simulate records a bundle's guest node as a member.
    func shell(_ script: String) async throws {
        let prelude = #"""
            cd \#(directory); export CIB_file=\#(path)
            # For defaults, Pacemaker 2.1.5 looks up this machine among the nodes.
            crm_attribute() { case "$*" in *rsc_defaults*) set -- -N node-a "$@";; esac; command crm_attribute "$@"; }
            node_health() {
              crm_attribute -t rsc_defaults -n resource-stickiness -v 1000
              for o in strategy=progressive base=100000 red=-20000 yellow=-500; do crm_attribute -n node-health-${o%=*} --update=${o#*=}; done
            }
            add() { cibadmin -C -o "$1" -X "$2"; }
            settle() { crm_simulate -QS -x cib.xml -O next "$@"; sed 's/<node id="bu-0" uname/<node type="remote" id="bu-0" uname/' next >cib.xml; }

            """#
        let result = await SystemProgram.runner.run("/bin/sh", ["-ec", prelude + script], input: nil, deadline: nil)
        // Not #require: its failure in the shared task would fail only the first test that waits for it.
        guard result.succeeded else { throw OperationsError(String(decoding: result.errorOutput, as: UTF8.self)) }
    }

    func run(_ command: PacemakerCommand) async -> CommandResult {
        await SystemProgram.runner.run(
            "/usr/bin/env", ["CIB_file=\(path)", command.tool.rawValue] + command.arguments, input: command.input,
            deadline: nil)
    }

    func read() throws -> CIBReading { try CIBReading(XMLTree(parsing: TextFile.read(path))) }
    func configuration() throws -> String { try #require(read().stored.child("configuration")).serialised }

    /// Runs setup on node-a or node-b; `bmcOf` is the server whose BMC answers at the peer's address.
    @discardableResult
    func setUp(
        on letter: String, converts: Bool = true, bmcOf: String? = nil, unproven: Bool = false,
        usesQuorumDevice: Bool = false
    ) async throws -> SetupPlan {
        let (cib, other) = (try read(), letter == "a" ? "b" : "a")
        var device: NodeReport.Device?
        if let task = FenceTask(for: "node-\(other)", in: cib), converts || !task.isConversion {
            var settings = task.adjustments
            settings["bmc_identity"] = "a123456789abcdefa12345677f00000\(bmcOf ?? other)/1/2/3"
            if task.device == nil { settings["ip"] = other == "a" ? "192.0.2.1" : "192.0.2.2" }
            device = NodeReport.Device(basis: task.basis, settings: settings)
        }
        let facts = SetupPlan.Facts(
            local: "node-\(letter)", peers: ["node-\(other)"],
            report: NodeReport(uuid: "a1234567-89ab-cdef-a123-45677f00000\(letter)", peerDevice: device),
            converts: converts, isUnproven: unproven, usesQuorumDevice: usesQuorumDevice
        )
        let plan = try await PairSetup.provenPlan(for: cib, facts: facts, runner: self)
        if !plan.draft.steps.isEmpty {
            try await ClusterAccess(runner: self).change(from: cib, to: plan.draft.tree)
            try await shell("settle")
        }
        return plan
    }

    /// The actuator's planner and writer: previews the request, writes its preferences and lets Pacemaker act.
    @discardableResult
    func carryOut(_ request: PreviewRequest, meanwhile edit: String? = nil, memory: GuestMemory = GuestMemory())
        async throws -> (
            preview: PlacementPreview, status: ActionOutcome.Status
        )
    {
        let writer = PreferenceWriter(runner: self)
        let preview = try await PlacementSimulator(
            runner: self, now: MonotonicClock.now, preferences: writer,
            memory: { _ in memory }
        ).preview(request)
        if let edit { try await shell(edit) }
        let outcome =
            request.isStandby
            ? await writer.writeBeforeStandby(of: request.node, clock: .system)
            : await writer.write(for: request.level, of: request.node, clock: .system)
        if outcome.succeeded, let level = request.level { try set("forewarn-level", "\(level)", on: request.node) }
        try await shell("settle")
        return (preview, outcome.status)
    }

    func set(_ attribute: String, _ value: String, on node: String) throws {
        try PrivateFile.replace(path, with: PreviewEdit.setting(attribute, to: value, on: node, in: read()).document)
    }

    /// The workload after an event, as "resource@node".
    func places(_ event: SchedulerRun.Event = .nothing) async throws -> [String] {
        try await SchedulerRun(event, on: read(), runner: self).after.filter(\.isWorkload).map {
            "\($0.resource)@\($0.node ?? "")"
        }
    }

    func doctor() async throws -> DoctorReport {
        DoctorReport(try await PairDoctor(on: LocalNode(), socket: "", configurationPath: "").offline(path))
    }
}

extension [Check] {
    var problems: [String] {
        filter { [.fail, .warn].contains($0.status) }.map { "\($0.status) \($0.code) \($0.subject)" }
    }
}
