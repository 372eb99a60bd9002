internal import HealthModel

extension GateKeeper {
    /// What the other node suffers from as well is no reason to go there. A node that is about to stop goes all the same.
    ///
    /// Two nodes do not read their sensors at the same moment: that the peer does not say it counts only once it has had the time to.
    func notEnvironment(_ causes: [Finding], own: Assessment) -> GateAnswer {
        /// Those of `shared` that explain something, if together they explain all.
        func explaining(_ shared: [SharedCause]) -> [SharedCause] {
            let isAll = causes.allSatisfy { finding in shared.contains { $0.explains(finding) } }
            return isAll ? shared.filter { causes.contains(where: $0.explains) } : []
        }
        func words(_ shared: [SharedCause]) -> String { shared.map(\.words).joined(separator: " and ") }
        let neighbours: [Target] = others.filter { view.node(named: $0.node)?.standby != true }.nilIfEmpty ?? others
        let said = own.sharedCauses.filter { cause in
            !areTargetsUnaffected && neighbours.contains { $0.environment.contains(cause) }
        }
        let shared = explaining(said)
        if !shared.isEmpty {
            let others = neighbours.filter { $0.environment.contains(where: shared.contains) }
            let names = others.map(\.node).joined(separator: ", ")
            return GateAnswer(
                .notEnvironment, .no, "\(words(shared)) on \(names) as well, and \(source) has no other fault",
                ageMilliseconds: others.compactMap(\.ageMilliseconds).max())
        }
        func age(of cause: SharedCause) -> Duration? {
            // Also what is only suspected: it is a reading behind the finding that it explains.
            own.findings(of: cause).map { $0.firstSeen.age(at: now) }.max()
        }
        let delay: Duration = configuration.sharedCauseDelay(critical: own.criticalCauses)
        let young = SharedCause.allCases.filter { cause in
            !said.contains(cause) && age(of: cause).map { $0 < delay } == true
        }
        let awaited = explaining(said + young).filter(young.contains)
        if !awaited.isEmpty {
            return GateAnswer(
                .notEnvironment, .unknown,
                "\(words(awaited)), and the peer has \(delay.wholeMilliseconds / 1000) s to report the same",
                ageMilliseconds: awaited.compactMap(age).max()?.wholeMilliseconds)
        }
        if let age = cooledFor, age < SharedCause.coolingDown, !areTargetsUnaffected,
            explaining(said + young + [.heat]).contains(.heat)
        {
            return GateAnswer(
                .notEnvironment, .unknown,
                "the inlet temperature was too high on the peer as well, and \(source) has "
                    + "\(SharedCause.coolingDown.wholeMilliseconds / 1000) s to cool down",
                ageMilliseconds: age.wholeMilliseconds)
        }
        return GateAnswer(.notEnvironment, .yes, "the fault is specific to \(source)")
    }
}
