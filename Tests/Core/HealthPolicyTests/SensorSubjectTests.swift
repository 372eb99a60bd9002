import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct SensorSubjectTests {
    @Test(arguments: [
        ("PSU1_TEMP", nil, "power supply 1"), ("41-P/S 2 Zone", "power supply 1", "power supply 2"),
        ("PSU 2 Temp", nil, "power supply 2"), ("PSU_TEMP", nil, "power supply"), ("PS_12V", nil, nil),
        ("Temp 3", "power supply 1", "power supply 1"), ("CPU1 Temp", "processor 1", nil), ("PSI", nil, nil),
    ])
    func aPartOfAPowerSupplyIsKnownByItsName(name: String, entity: String?, supply: String?) {
        #expect(SensorSubject.supply(name: name, entity: entity) == supply)
    }
}
