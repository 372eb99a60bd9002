/// What each planted bug breaks.
extension Mutation {
    /// Invariants that it may be caught by.
    package var breaks: Set<String> {
        switch self {
        case .ignoresQuorum, .actsOnStaleView, .keepsOldView, .trustsStaleReadings, .trustsFutureReports,
            .readsGarbageAsHealthy, .confirmsAtOnce, .believesNonsense, .startsWithoutFullPass, .saysGreen,
            .ignoresPeerSilence:
            ["I2"]
        case .ignoresMaintenance, .ignoresHold, .ignoresPeerHold, .forgetsHoldAtRestart, .liftsForeignStandby,
            .rejoinsOnHold, .restartsOnHold:
            ["I6"]
        case .ignoresTransition, .ignoresInterval, .ignoresBudget, .ignoresUrgentBudget, .forgetsMovesAtRestart,
            .forgetsThatItForgets,
            .skipsDwell, .announcesToNobody, .announcesBlindly:
            ["I3"]
        case .ignoresPeerState, .ignoresPreview, .dropsPermanentMark, .standbyWithoutOthers,
            .fencesWhileSick, .standsAsideBlindly, .staysAside:
            ["I1"]
        case .consolidatesAtOnce, .consolidatesUnasked: ["I2"]
        // What it takes for vacated is often still on its way.
        case .fencesBeforeVacated: ["I1", "I3"]
        case .ignoresPeerHealth: ["I1", "I2"]
        case .ignoresReplica, .takesResyncForSync, .ignoresFencePath: ["I7"]
        case .forgetsLatchAtRestart, .latchLiftedByRestart: ["I1", "I2", "I3", "I6"]
        case .forgetsPowerOffs, .dropsNeededPreferences: ["I3"]
        case .fenceWithoutReadBack, .fenceTrustsFirstRead, .departureCountsAsOff: ["I4"]
        case .drainsWithoutGate: ["I1", "I2", "I3", "I6", "I7"]
        case .cleansUpOnExit, .missesLostAttribute, .keepsPreferences: ["I5"]
        case .tellsTheSecret: ["I8"]
        case .findsNoTarget, .neverTrustsReboot: ["progress"]
        case .raisesNoAdminEpoch, .trustsOldConfiguration, .distrustsRebootLate: ["I10"]
        case .hasNoSuccession: ["I10", "I11"]
        case .hasNoAlert, .takesDivergedForCurrent: ["equal copies", "I10", "I11"]
        case .takesUnmeasuredForCurrent: ["equal copies", "I11"]
        case .reportsOldView, .hidesOutageInTransition: ["I11"]
        case .undecided, .rejoinsInShadow, .restartsInShadow: ["I9"]
        }
    }

    /// Where a hunt begins: near the seed that caught it last, for those that take many seeds. What it proves does not
    /// depend on it; how long it takes does.
    package var firstSeed: UInt64 {
        switch self {
        case .forgetsThatItForgets: 96
        case .standsAsideBlindly: 57
        case .forgetsHoldAtRestart: 38
        case .drainsWithoutGate: 24
        case .ignoresPeerSilence, .ignoresPeerHold: 21
        case .forgetsMovesAtRestart, .fencesBeforeVacated: 20
        case .readsGarbageAsHealthy: 16
        case .forgetsLatchAtRestart: 12
        default: 1
        }
    }
}
