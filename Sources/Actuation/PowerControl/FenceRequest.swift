internal import HealthModel
internal import LinuxAccess

/// What the fence agent can be asked for (Fence Agent API).
enum FenceAction: String, CaseIterable {
    case on, off, reboot, status, monitor, list
    case listStatus = "list-status"
    case metadata
    case manpage
    case validateAll = "validate-all"

    init(_ name: String) throws(FenceUsageError) {
        let lowercased = name.lowercased()
        let known = lowercased == "meta-data" ? FenceAction.metadata : FenceAction(rawValue: lowercased)
        guard let known else {
            let all = FenceAction.allCases.map(\.rawValue).joined(separator: ", ")
            throw FenceUsageError(
                "The action \"\(Printable.clean(name, limit: 64))\" is not known; it is one of \(all).")
        }
        self = known
    }
}

/// Where the password is.
enum PasswordSource {
    case given(Secret)
    case file(String)
    case script(String)
}

/// The judged options.
struct FenceRequest {
    let action: FenceAction
    /// Nil for the actions that need no BMC.
    private(set) var login: Login?
    private(set) var timing = PowerTiming()
    /// Pause before off and reboot.
    private(set) var delay: Duration = .zero
    /// nil without `head_start`.
    private(set) var schedule: TurnSchedule?
    /// The node's name, if it was given.
    private(set) var plug: String?
    private(set) var isVerbose = false
    private(set) var isQuiet = false
    private(set) var debugFile: String?
    let bmc: BMCOptions

    /// What is needed to make a `BMCTarget` once the password is known.
    struct Login {
        var host: String
        var port: UInt16
        var username: String
        var password: PasswordSource
        var key: Secret?
        var privilege: BMCTarget.Privilege
        var cipherSuite: UInt8
        var allowsCipherDowngrade: Bool
        var workarounds: Set<WorkaroundFlag>
        /// The only BMC to talk to; nil for any.
        var pin: BMCPin?
        var redfish: RedfishOptions?

        var kind: TransportKind { redfish == nil ? .ipmi : .redfish }

        func target(password: Secret) -> BMCTarget {
            var target = BMCTarget(host: host, username: username, password: password)
            target.port = port
            target.key = key
            target.privilege = privilege
            target.cipherSuite = cipherSuite
            target.allowsCipherDowngrade = allowsCipherDowngrade
            target.workarounds = workarounds
            target.redfish = redfish
            return target
        }
    }

    init(_ input: FenceInput) throws(FenceUsageError) {
        let values = FenceValues(input)
        bmc = BMCOptions(input)
        if let defect = input.defects["action"] { throw defect }
        // Left out it is "reboot" (Fence Agent API). Given and empty it is a variable that nobody set, and no order.
        guard let name = values.text("action") ?? (input.values["action"] == nil ? "reboot" : nil) else {
            throw FenceUsageError("The action is empty; give one of off, on, reboot, status, monitor.")
        }
        action = try FenceAction(name)
        guard action != .metadata, action != .manpage else { return }
        try input.refuseDefects()
        // What is printed never keeps a node from being fenced: other agents take a level, as verbose=2.
        isVerbose = values.word("verbose")
        isQuiet = values.word("quiet")
        debugFile = values.text("debug_file")
        try values.refuseWhatIsRefused()
        plug = values.text("plug")
        delay = try values.seconds("delay", 0...3600) ?? .zero
        var headStart: HeadStart?
        if let word = values.text("head_start") {
            headStart = HeadStart(rawValue: word.lowercased())
            guard headStart != nil || word.lowercased() == "off" else {
                throw FenceUsageError(
                    "head_start must be off, never or auto, not \"\(Printable.clean(word, limit: 32))\".")
            }
        }
        let kind: TransportKind = try values.transport()
        timing = try values.timing(kind)
        if let headStart { schedule = TurnSchedule(headStart, delay: delay, timing: timing) }
        login = try values.login(kind)
        // Also monitor: a device that can only look would be found to be well until the day on which it has to fence.
        let needsPower: Set<FenceAction> = [.on, .off, .reboot, .monitor, .validateAll]
        guard login?.privilege != .user || !needsPower.contains(action) else {
            throw FenceUsageError("privlvl=user can read the power and not change it: set privlvl=operator.")
        }
    }
}
