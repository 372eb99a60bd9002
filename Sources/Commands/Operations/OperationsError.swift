/// Why a person's command cannot be carried out.
package struct OperationsError: Error, Equatable, CustomStringConvertible {
    /// A whole sentence: what failed, where, what to do.
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}
