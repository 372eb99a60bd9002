package import HealthModel

/// `ethtool -S LINK`: counters under the driver's own names.
package enum EthtoolStatistics: ForeignFormat {
    package static let name = "ethtool -S"

    package static func recognises(_ document: ForeignDocument) -> Bool {
        guard document.isText, document.tree.isEmpty else { return false }
        return document.head.contains { $0.hasPrefix("NIC statistics") }
    }

    package static func readings(_ document: ForeignDocument) throws(ForeignFormatError) -> [Reading] {
        var link = Measurement(component: Component(.nic, id: linkName(document)))
        var doubts = Doubts(about: link.component)
        var seen: Set<String> = []
        var counters: [(name: String, value: UInt64)] = []
        var rows = 0
        var hasOnes = false
        for line in document.lines {
            guard let cut = line.cutAtLastColon else { continue }
            let name = cut.name.trimmingBlanks().lowercased()
            guard let number = cut.value.leadingNumber else {
                if CounterName.isKnown(name) { doubts.add("its counter \(name) holds no number") }
                continue
            }
            rows += 1
            hasOnes = hasOnes || number >= 0x1p63
            guard seen.insert(name).inserted, CounterName.isKnown(name),
                let value = doubts.counter(in: cut.value.trimmingBlanks(), named: name)
            else { continue }
            counters.append((name, UInt64(value)))
        }
        for (quantity, value) in CounterName.normalise(counters).sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            link.add(quantity, Double(value), kind: .counter)
        }
        guard rows > 0 else { throw ForeignFormatError("\(document.name) holds no counter.") }
        if hasOnes, link.quantities.isEmpty { doubts.add("none of its counters is known, and some read all ones") }
        link.say(.working)
        link.addErrorShares()
        // The counter of a queue has a colon within its name.
        let isCut = document.unfinishedLine != nil
        return [.measurement(link)] + doubts.readings + Doubts.readings(of: document, isCut: isCut)
    }

    private static func linkName(_ document: ForeignDocument) -> String {
        for line in document.head.prefix(3) {
            // "# ethtool -S eth0", "NIC statistics for eth0:".
            let words = line.blankSeparated
            if let index = words.firstIndex(of: "-S"), words.indices.contains(index + 1) { return words[index + 1] }
        }
        return document.name.split(separator: "/").last.map(String.init) ?? document.name
    }
}

extension String {
    /// "[0]: rx_ucast_packets: 5": the value stands after the last colon.
    fileprivate var cutAtLastColon: (name: String, value: String)? {
        guard let colon = lastIndex(of: ":") else { return nil }
        return (String(self[..<colon]), String(self[index(after: colon)...]))
    }
}
