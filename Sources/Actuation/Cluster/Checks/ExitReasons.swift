internal import HealthModel
internal import LinuxAccess

extension CIBReading {
    /// What the agent said when the resource last failed on that node; nil if it said nothing. A former primary of
    /// PostgreSQL fails to start until it has been rejoined, and the agent's advice would start a diverged copy.
    func exitReason(of id: String, on node: String) -> String? {
        let isRejoined: Bool = SuccessionRecord(of: id, in: self)?.kind?.engine == .postgreSQL
        let failures: [XMLTree] = operations(of: id, on: node).filter {
            $0["rc-code"] != "0" && $0["exit-reason"]?.isEmpty == false && !(isRejoined && $0["operation"] == "start")
        }
        let last: XMLTree? = failures.max { Int($0["call-id"] ?? "") ?? 0 < Int($1["call-id"] ?? "") ?? 0 }
        return last?["exit-reason"].map { "its agent says \"\(Printable.clean($0, limit: 240))\"" }
    }

    /// The same for several resources on every node, as clauses for a sentence.
    func exitReasons(of ids: [String]) -> [String] {
        ids.flatMap { id in
            memberNames.compactMap { node in
                exitReason(of: id, on: node).map { "\(id) has failed on \(node), and \($0)" }
            }
        }
    }
}
