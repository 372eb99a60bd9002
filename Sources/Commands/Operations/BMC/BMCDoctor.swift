internal import PowerControl

/// Finds the cipher suite and the workaround flags with which a BMC can be used, from what it answers to each try.
struct BMCDoctor {
    /// A way to log in.
    struct Settings: Hashable {
        var cipherSuite: UInt8
        var workarounds: Set<WorkaroundFlag>

        var options: [String: String] {
            let flags: String = workarounds.map(\.rawValue).sorted().joined(separator: ",")
            return ["cipher": String(cipherSuite), "workaround_flags": flags].filter { !$0.value.isEmpty }
        }
    }

    /// Every login that was tried, with its outcome.
    struct Finding {
        var tries: [(settings: Settings, outcome: PowerError?)] = []
        /// What might work, and was not tried for the account's sake.
        var spared: [Settings] = []

        /// What works; nil if nothing does.
        var settings: Settings? { tries.last { $0.outcome == nil }?.settings }
        /// Why nothing works: how far it got, rather than that the first cipher suite was refused.
        var failure: PowerError? {
            let errors = tries.compactMap(\.outcome)
            return errors.first { $0.code != .cipherRejected } ?? errors.first
        }
    }

    /// These compute the proof of the password in ways of their own; a BMC has one maker.
    private static let proofs: [WorkaroundFlag] = [.supermicro20, .intel20, .sun20]

    /// Flags that may help after an error, the likeliest first (ipmipower(8), WORKAROUNDS).
    private static let remedies: [PowerError.Code: [WorkaroundFlag]] = [
        .privilegeInsufficient: [.opensesspriv],
        .usernameRejected: [.authcap], .protocolUnavailable: [.authcap], .keyRejected: [.authcap],
        .passwordRejected: proofs, .passwordUnverified: proofs,
        .timeout: [.integritycheckvalue, .nochecksumcheck], .bmcError: [.integritycheckvalue, .nochecksumcheck],
    ]

    /// Most passwords that are sent in vain: three are what many BMCs allow before they lock an account.
    private static let rejectionLimit = 2

    /// Examines an IPMI device, starting with its configured settings.
    static func examine(_ device: FenceDevice, risksLockout: Bool = false) -> Finding {
        let start: Settings = Settings(cipherSuite: device.target.cipherSuite, workarounds: device.target.workarounds)
        return examine(start, risksLockout: risksLockout) { (settings: Settings) throws(PowerError) in
            var device: FenceDevice = device
            device.target.cipherSuite = settings.cipherSuite
            device.target.workarounds = settings.workarounds
            device.target.allowsCipherDowngrade = false
            let session: any PowerSession = try device.open()
            defer { session.close() }
            if let pin = device.pin {
                try IdentityLock.prove(try session.readIdentity(), is: pin, device: device.target.address)
            }
            _ = try session.readPower()
        }
    }

    /// - Parameter attempt: logs in and reads the power.
    static func examine(
        _ start: Settings, risksLockout: Bool = false, attempt: (Settings) throws(PowerError) -> Void
    ) -> Finding {
        var finding = Finding()
        var current = start
        var hopeful: [Settings] = []
        var rejections = 0
        while true {
            do throws(PowerError) {
                try attempt(current)
                finding.tries.append((current, nil))
                return finding
            } catch {
                finding.tries.append((current, error))
                if error.code == .passwordRejected || error.code == .passwordUnverified { rejections += 1 }
                let likely = next(after: error.code, current)
                hopeful = likely + hopeful.filter { !likely.contains($0) }
            }
            hopeful.removeAll { settings in finding.tries.contains { $0.settings == settings } }
            guard risksLockout || rejections < rejectionLimit else {
                finding.spared = hopeful
                return finding
            }
            guard !hopeful.isEmpty, finding.tries.count < 12 else { return finding }
            current = hopeful.removeFirst()
        }
    }

    private static func next(after code: PowerError.Code, _ settings: Settings) -> [Settings] {
        if code == .cipherRejected {
            guard settings.cipherSuite != BMCTarget.olderCipherSuite else { return [] }
            return [Settings(cipherSuite: BMCTarget.olderCipherSuite, workarounds: settings.workarounds)]
        }
        return (remedies[code] ?? []).filter { !settings.workarounds.contains($0) }.map { flag in
            let kept = settings.workarounds.subtracting(proofs.contains(flag) ? proofs : [])
            return Settings(cipherSuite: settings.cipherSuite, workarounds: kept.union([flag]))
        }
    }
}
