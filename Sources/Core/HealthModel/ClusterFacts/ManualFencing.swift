/// How an operator recovers the services of a node that cannot be fenced.
package enum ManualFencing {
    package static func steps(for node: String) -> String {
        "(1) make sure that \(node) is off, for example by unplugging it; (2) on another node, run stonith_admin --confirm "
            + "\(node.shellWord). Confirming a node that still runs can corrupt data"
    }
}
