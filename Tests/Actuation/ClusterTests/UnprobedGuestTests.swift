import HealthModel
import Testing

@testable import Cluster

struct UnprobedGuestTests {
    @Test(arguments: [TransitionState.active, .idle], [true, false])
    func onlyAGuestThatAwaitsItsProbeStaysOnItsNode(transition: TransitionState, isCleanedUp: Bool) async throws {
        let cluster = try await FileCluster(FileCluster.guest())
        var guests = UnprobedGuests()
        func hosts() async throws -> [String]? {
            var view = try await cluster.reader.observe()
            view.transition = transition
            guests.restore(in: &view, from: try CIBReading(try await cluster.document(CIBReading.command)))
            return view.resources.first { $0.id == "vm" }?.nodes
        }
        #expect(try await hosts() == ["a"])
        if isCleanedUp {
            try await cluster.shell("cibadmin --delete-all --force --xpath //lrm_resource")
        } else {
            try await cluster.shell("crm_resource -r vm --meta -p target-role -v Stopped")
            try await cluster.settle()
        }
        #expect(try await hosts() == (isCleanedUp && transition == .active ? ["a"] : []))
    }
}
