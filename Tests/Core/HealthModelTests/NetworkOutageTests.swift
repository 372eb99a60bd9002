import HealthModel
import Testing

@Suite struct NetworkOutageTests {
    @Test func theRecordsOfBothNodesAndOfEachAttemptAreOneOutage() {
        let outages = NetworkOutage.list("1000-1050,1043-1051,2000-2040,1001-1049,x,7-,99999999999999-3")
        #expect(NetworkOutage.text(outages) == "1000-1050,2000-2040")
        #expect([999, 1000, 1065, 1066].map(outages[0].covers) == [false, true, true, false])
    }
}
