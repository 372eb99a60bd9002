internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// One switched outlet of a node, operated through its stock fence agent.
struct Outlet: Equatable, Sendable, CustomStringConvertible {
    let node: String
    let agent: String
    /// The agent's options, with `ip` and one `plug`. They may hold secrets.
    let options: [String: String]
    /// The fence device, if it is configured.
    var device: String = ""

    var plug: String { options["plug"] ?? "" }
    var description: String { "outlet \(plug) of \(options["ip"] ?? device)" }

    /// Those that Pacemaker would switch for `node`, by level. Without levels each device stands alone.
    static func levels(of node: String, in fencing: FencingConfiguration) -> [[Outlet]] {
        let ways: [FencingConfiguration.Way] = fencing.attempts(on: node)
        return ways.map { way in
            (way.level == nil ? [way] : ways.filter { $0.level == way.level }).compactMap(\.device).flatMap {
                all(of: $0, for: node)
            }
        }.filter { !$0.isEmpty }.removingDuplicates
    }

    static func all(of node: String, in fencing: FencingConfiguration) -> [Outlet] {
        levels(of: node, in: fencing).flatMap { $0 }.removingDuplicates
    }

    static func all(of device: ConfiguredDevice, for node: String) -> [Outlet] {
        guard FenceAgentKind.outletAgents.contains(device.type), device.isEnabled, device.mayTarget(node) else {
            return []
        }
        let options: [String: String] = device.options(for: node).filter {
            !$0.key.hasPrefix("pcmk_") && !["action", "delay"].contains($0.key)
        }
        .mapValues { String(decoding: $0, as: UTF8.self) }
        let plugs: String = options["plug"].flatMap { $0 == "dynamic" ? nil : $0 } ?? node
        return plugs.split(separator: options["plug_separator"]?.first ?? ",").map {
            Outlet(
                node: node, agent: device.type, options: options.merging(["plug": String($0)]) { $1 }, device: device.id
            )
        }
    }

    /// The same for one power strip, whatever the login and the protocol.
    func strip(resolving: Bool) -> String {
        let host: String = options["ip"]?.lowercased() ?? device
        let address: String? =
            resolving ? InternetAddress.find(host) : InternetAddress.parse(host).flatMap { InternetAddress.text($0) }
        // Another port than a standard one may be forwarded to another strip.
        let port: Int =
            options["ipport"].flatMap { Int($0) }.flatMap { [22, 23, 80, 161, 443].contains($0) ? nil : $0 } ?? 0
        return "\(address ?? host) \(port) \(options["switch"] ?? "1")"
    }

    func identity(resolving: Bool = false) -> String {
        "\(strip(resolving: resolving)) \(Int(plug).map { String($0) } ?? plug)"
    }

    func isOn() async throws(OperationsError) -> Bool {
        let result: CommandResult = try await run("status")
        if result.succeeded { return true }
        // The agents also exit with 2 for a usage error.
        guard result.ending == .exited(code: 2), String(decoding: result.output, as: UTF8.self).contains("OFF") else {
            throw failure("read", result)
        }
        return false
    }

    /// The agent reads the state back.
    func turn(on: Bool) async throws(OperationsError) {
        let result: CommandResult = try await run(on ? "on" : "off")
        guard result.succeeded else { throw failure(on ? "switch on" : "switch off", result) }
    }

    /// All at once, since each silent strip takes a timeout.
    static func states(of outlets: [Outlet]) async -> [Result<Bool, OperationsError>] {
        var tasks: [Task<Result<Bool, OperationsError>, Never>] = []
        for (index, outlet) in outlets.enumerated() {
            // Many strips allow only one session.
            let previous: Task<Result<Bool, OperationsError>, Never>? = outlets[..<index].lastIndex {
                $0.options["ip"] == outlet.options["ip"]
            }.map { tasks[$0] }
            tasks.append(
                Task {
                    _ = await previous?.value
                    do throws(OperationsError) { return .success(try await outlet.isOn()) } catch {
                        return .failure(error)
                    }
                })
        }
        var states: [Result<Bool, OperationsError>] = []
        for task in tasks { states.append(await task.value) }
        return states
    }

    /// Options go to standard input (I8). In its own session the agent is not cut short by Ctrl-C.
    func run(_ action: String) async throws(OperationsError) -> CommandResult {
        guard let path = SystemProgram.path(of: agent) else {
            throw OperationsError("\(agent) is not installed. Install fence-agents on every node.")
        }
        var input: [UInt8] = []
        for (name, value) in options {
            input += "\(name)=".utf8
            input += value == "lrm://" ? try storedSecret(name) : value.utf8.filter { $0 != 0x0A }
            input.append(0x0A)
        }
        return await SystemProgram.run(
            ["setsid", "--wait", path], input: input + Array("action=\(action)\n".utf8), deadline: .seconds(60))
    }

    private func storedSecret(_ name: String) throws(OperationsError) -> [UInt8] {
        for written in [name] + ConfiguredDevice.renamedOptions.filter({ $0.value == name }).keys {
            if let secret = try? SecretFile.read("\(BMCChoice(node: node).secrets)/\(device)/\(written)") {
                return secret.withUnsafeBytes { Array($0) }
            }
        }
        throw OperationsError(
            "The \(name) of \(device) is missing on this node. Run cibsecret sync on a node that has it.")
    }

    private func failure(_ verb: String, _ result: CommandResult) -> OperationsError {
        let lines: [Substring] = String(decoding: result.errorOutput, as: UTF8.self).split(whereSeparator: \.isNewline)
        var cause: String = String(
            lines.first { $0.contains("ERROR: ") }?.split(separator: "ERROR: ").last ?? lines.last ?? "no answer")
        // This message quotes the whole command line, with its passwords.
        if cause.contains("Cannot run command") {
            cause = "its client program is missing; for SNMP, install the package snmp"
        }
        for name in OutletRequest.secretOptions {
            if let secret = options[name], !secret.isEmpty { cause.replace(secret, with: "***") }
        }
        return OperationsError(
            "\(agent) cannot \(verb) \(self) (\(Printable.clean(cause, limit: 200))). Check the address, the outlet's number and the login's rights."
        )
    }
}
