package import HealthModel

/// What drivers call the counters that we know, for the NIC probe and for saved `ethtool -S`.
///
/// Source: the drivers' ethtool strings in drivers/net/ethernet of Linux, and Documentation/networking/statistics.rst.
package enum CounterName {
    /// In lower case. A name also matches with one of the `prefixes` or `suffixes`, unless that has a row of its own.
    static let table: [QuantityName: [String]] = [
        // Frames with a wrong checksum: cable, optic or port.
        .receiveCRCErrors: [
            "rx_crc_errors", "rx_fcs_errors", "rx_crc", "rx_fcs_err", "rx_crc_err", "fcs_errors", "crc_errors",
            "rx_frame_check_sequence_errors", "rx_align_errors", "align_errors", "rx_crc_align_errors",
            "rx_bad_fcs", "rx_fcs_error", "rx_crc_error", "rx_bad", "rx_crc_errors_ieee", "rx_bad_crc",
            "rx_in_range_length_errors_crc", "in_fcs_error", "rx_dot3statsfcserrors", "rx_mac_error_frames",
            "rx_fcs_err_frames", "fcserrors", "mmc_rx_crc_error",
        ],
        // Symbols that the receiver could not decode: the medium.
        .symbolErrors: [
            "rx_symbol_err", "rx_symbol_errors", "symbol_errors", "symbol_error", "rx_symbol_error",
            "rx_pcs_symbol_err",
        ],
        .linkDowned: ["link_down_events", "link_downs", "link_downed", "link_failures"],
        // Frames that came and found no room. The last two are what the ports of i40e and ice drop.
        .receiveMissed: [
            "rx_missed_errors", "rx_missed", "rx_over_errors", "rx_fifo_errors", "rx_nodesc_drops",
            "rx_nodesc_drop_cnt",
            "rx_overflow", "rx_out_of_buffer", "rx_discards", "rx_no_dma_resources", "port.rx_dropped",
            "rx_dropped.nic",
        ],
        // A queue that did not move in time: the driver had to reset the card.
        .transmitTimeouts: ["tx_timeout_count", "tx_timeout", "tx_tx_timeouts", "tx_watchdog_timeout"],
        .receiveErrors: ["rx_errors", "rx_error", "rx_err"],
        .transmitErrors: ["tx_errors", "tx_error", "tx_err", "tx_carrier_errors"],
        .receiveDropped: ["rx_dropped", "rx_drops", "rx_discarded"],
        .transmitDropped: ["tx_dropped", "tx_discards"],
        .receivedPackets: ["rx_packets", "rx_frames", "rx_good", "rx_good_packets", "rx_total_pkts", "rx_good_frames"]
            + packetParts.joined(),
        .transmittedPackets: ["tx_packets", "tx_frames", "tx_good_packets"],
    ]

    /// Unicast, multicast and broadcast, which add up to the received packets.
    private static let packetParts: [[String]] = [
        ["rx_ucast_packets", "rx_ucast_frames", "rx_unicast"], ["rx_mcast_packets", "rx_mcast_frames", "rx_multicast"],
        ["rx_bcast_packets", "rx_bcast_frames", "rx_broadcast"],
    ]
    private static let prefixes: [String] = ["port_", "port.", "mac_", "mac.", "veb.", "eth_", "total_"]
    private static let suffixes: [String] = ["_phy", ".nic", "_total"]
    private static let quantities: [String: QuantityName] = Dictionary(
        table.flatMap { quantity, names in names.map { ($0, quantity) } }, uniquingKeysWith: { first, _ in first })

    package static func isKnown(_ name: String) -> Bool { row(for: name) != nil }

    /// Several names in one driver count the same event at different depths, so each quantity gets the largest of them.
    package static func normalise(_ counters: [(name: String, value: UInt64)]) -> [QuantityName: UInt64] {
        var found: [QuantityName: UInt64] = [:]
        var parts: [Int: UInt64] = [:]
        for counter in counters {
            guard let (name, quantity) = row(for: counter.name) else { continue }
            found[quantity] = max(found[quantity] ?? 0, counter.value)
            if let part: Int = packetParts.firstIndex(where: { $0.contains(name) }) {
                parts[part] = max(parts[part] ?? 0, counter.value)
            }
        }
        found[.receivedPackets] = found[.receivedPackets].map { max($0, parts.values.reduce(0, &+)) }
        return found
    }

    /// Counters that by their name tell of trouble, that no row knows and that are not zero, for a person; largest first.
    package static func troubles(_ counters: [(name: String, value: UInt64)], limit: Int = 12) -> [(
        name: String, value: UInt64
    )] {
        let words = ["err", "crc", "drop", "discard", "fail", "timeout", "miss", "fault"]
        let found = counters.filter { counter in
            counter.value > 0 && counter.name.lowercased().hasAny(words) && !isKnown(counter.name)
        }
        return Array(found.sorted { ($1.value, $0.name) < ($0.value, $1.name) }.prefix(limit))
    }

    private static func row(for counter: String) -> (name: String, quantity: QuantityName)? {
        var name: String = counter.lowercased()
        if let quantity: QuantityName = quantities[name] { return (name, quantity) }
        for prefix in prefixes where name.hasPrefix(prefix) { name.removeFirst(prefix.count) }
        for suffix in suffixes where name.hasSuffix(suffix) { name.removeLast(suffix.count) }
        return quantities[name].map { (name, $0) }
    }
}
