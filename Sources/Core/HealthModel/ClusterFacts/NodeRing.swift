/// Shares a duty that concerns one node among the others, without an election: it falls to the next name in the alphabet,
/// and from the last name to the first.
package enum NodeRing {
    /// `names` without `node`, in the order in which they take the duty.
    package static func successors(of node: String, among names: [String]) -> [String] {
        names.filter { $0 > node }.sorted() + names.filter { $0 < node }.sorted()
    }
}
