import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations

extension SavedPair {
    private static let editing = [
        "crm_attribute", "crm_standby", "crm_resource --resource", "crm_resource --clear", "cibadmin --create",
        "cibadmin --delete", "cibadmin --modify",
    ]

    /// Follows each piece of doctor's advice that edits the configuration, on a copy: its finding must go away, and nothing
    /// that worked may stop working.
    /// - Returns: the findings whose advice was followed.
    @discardableResult
    func expectSoundAdvice() async throws -> [String] {
        let before = try await doctor().results
        let failures = before.filter { $0.status == .fail }.problems
        var followed: [Check] = []
        for finding in before {
            let commands = finding.commands.filter { Self.editing.contains(where: $0.hasPrefix) }
            guard !commands.isEmpty, !followed.contains(where: { $0.commands == finding.commands }) else { continue }
            followed.append(finding)
            let copy = try SavedPair(document: TextFile.read(path))
            try await copy.shell((commands + ["settle"]).joined(separator: "\n"))
            let after = try await copy.doctor().results
            let same = after.filter { $0.code == finding.code && $0.subject == finding.subject }
            #expect(
                same.problems == [] && same.allSatisfy(\.remedy.settings.isEmpty),
                "\(commands) left \(same.map(\.text))")
            #expect(
                after.filter { $0.status == .fail }.problems.allSatisfy(failures.contains),
                "\(commands): \(after.problems)")
            for good in before where good.isGood && ["crash", "evacuation", "fencing"].contains(good.code) {
                #expect(
                    after.contains { $0.isGood && $0.code == good.code && $0.subject == good.subject },
                    "\(commands) broke: \(good.text)")
            }
        }
        return followed.problems
    }
}
