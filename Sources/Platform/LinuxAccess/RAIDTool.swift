/// A vendor's RAID command-line tool, identified by its file name.
package struct RAIDTool: Hashable, Sendable {
    /// Tools of one family share their arguments and output format.
    package enum Family: Sendable {
        case storcli, storcli2, ssacli, arcconf
    }

    package static let families: [String: Family] = [
        "storcli": .storcli, "storcli64": .storcli, "perccli": .storcli, "perccli64": .storcli,
        "storcli2": .storcli2, "perccli2": .storcli2, "ssacli": .ssacli, "hpssacli": .ssacli, "arcconf": .arcconf,
    ]

    package let path: String
    package let name: String
    package let family: Family

    /// nil unless the path is absolute and ends in a known name.
    package init?(path: String) {
        let name: String = String(path.split(separator: "/").last ?? "")
        guard path.hasPrefix("/"), let family = Self.families[name] else { return nil }
        self.path = path
        self.name = name
        self.family = family
    }

    /// The kernel drivers of the controllers that it manages.
    package var drivers: Set<String> {
        switch family {
        case .storcli: ["megaraid_sas"]
        case .storcli2: ["mpi3mr"]
        case .ssacli: ["hpsa", "smartpqi"]
        case .arcconf: ["aacraid", "smartpqi"]
        }
    }
}
