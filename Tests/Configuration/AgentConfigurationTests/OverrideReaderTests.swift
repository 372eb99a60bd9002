import AgentConfiguration
import HealthModel
import Testing

@Suite struct OverrideReaderTests {
    static let first = "[[override]]\ncomponent = 'FAN4  '\nignore = true\nreason = '''\nLüfter\nfehlt\n'''\n"

    @Test func anOverrideOfARetiredRuleLoadsWithAWarning() throws {
        let text: String = "[[override]]\nrule = 'drive.forecast'\nignore = true\nreason = 'noisy'\n"
        let warnings: [String] = try Configuration.parse(Self.first + text, file: "f").warnings
        #expect(warnings.count == 1 && warnings.allSatisfy { $0.contains("drive.forecast") && $0.contains("remove") })
    }

    @Test func everyEffectIsRead() throws {
        let text =
            Self.first + "[[override]]\nrule = 'fan.*'\nmax_severity = 'advisory'\nreason = 'b'\n"
            + "[[override]]\ncomponent = '12V'\nlower_critical = 10.5\nupper_critical = 14\nreason = 'c'\n"
        #expect(
            try Configuration.parse(text, file: "f").overrides == [
                HealthOverride(component: "FAN4", effect: .ignore, reason: "Lüfter fehlt"),
                HealthOverride(rule: "fan.*", effect: .cap(severity: .advisory), reason: "b"),
                HealthOverride(
                    component: "12V", effect: .thresholds(values: ["lower_critical": 10.5, "upper_critical": 14]),
                    reason: "c"),
            ])
    }

    @Test(arguments: [
        ("rule='a';ignore=true", "8:1: This override has no `reason`"),
        ("reason=' ';rule='a';ignore=true", "9:1: `reason` must have 1 to"),
        ("reason='r';ignore=true", "8:1: This override would apply to everything"),
        ("reason='r';component='*';ignore=true", "8:1: This override would apply to everything"),
        ("reason='r';component=['a'];ignore=true", "10:1: `component` must be a string"),
        ("reason='r';rule='a/b';ignore=true", "10:1: `rule` is the part"),
        ("reason='r';rule='a'", "8:1: An override needs exactly one"),
        ("reason='r';rule='a';ignore=true;max_severity='degraded'", "8:1: An override needs exactly one"),
        ("reason='r';rule='a';ignore=false", "11:1: `ignore` must be true"),
        ("reason='r';rule='a';max_severity='yellow'", "11:1: `max_severity` must be"),
        ("reason='r';rule='a';upper_critical=3", "10:1: Thresholds belong to a sensor"),
        ("reason='r';component='a';upper_critical=nan", "11:1: `upper_critical` must be a finite"),
        ("reason='r';component='a';upper_critical=1;lower_critical=2", "11:1: `upper_critical` must be greater"),
        ("reason='r';rule='a';ignore=true;componet='b'", "12:1: Unknown key `componet` in [[override]]: did you"),
    ])
    func aMistakeIsReportedAtItsLine(keys: String, message: String) {
        let found = problems(Self.first + "[[override]]\n" + keys.split(separator: ";").joined(separator: "\n"))
        #expect(found.map { String($0.prefix(message.count)) } == [message])
    }

    @Test(arguments: ["[override]", "[[overrides]]", "override = ['FAN4']"]) func theFormIsExplained(text: String) {
        #expect(problems(text).first?.contains("[[override]]") == true)
    }

    @Test func theirNumberIsLimited() {
        #expect(problems(String(repeating: Self.first, count: 128)).isEmpty)
        #expect(problems(String(repeating: Self.first, count: 129)).first?.contains("more than 128") == true)
    }
}
