internal import Cluster
internal import HealthModel

/// An option or meta attribute to store in a fence device. It bypasses the actuator, because only root's commands set one.
struct DeviceAttribute: Sendable {
    let device: String
    let name: String
    let value: String
    var isMeta: Bool = false

    var parameter: ResourceParameter { ResourceParameter(name, of: device, isMeta: isMeta) }

    /// The equivalent shell command.
    var command: String { parameter.advice(setting: value).map(Self.quoted).joined(separator: " ") }

    var deleteCommand: String { parameter.advice(setting: nil).joined(separator: " ") }

    /// A value may come from a BMC.
    static func quoted(_ word: String) -> String {
        word.allSatisfy { $0.isLetter || $0.isNumber || "-_/.:+=,".contains($0) }
            ? word : "'\(word.map { $0 == "'" ? "'\\''" : String($0) }.joined())'"
    }

    func record(in cluster: ClusterAccess) async throws {
        do { try await cluster.set(parameter, to: value) } catch {
            throw OperationsError(
                "\(name) could not be stored in the fence device \(device). \(error) On a node where the cluster is up, run: \(command)"
            )
        }
    }

    func delete(in cluster: ClusterAccess) async throws {
        do { try await cluster.delete(parameter) } catch {
            throw OperationsError("\(name) could not be removed from \(device); repeat this when the cluster is up.")
        }
    }
}
