/// Where the keys of a TOML document stand. The elements of an array have their index as a key.
struct SourceMap {
    var positions: [[String]: SourcePosition] = [:]

    /// The place of a key; that of the nearest table around it, or of the beginning, if it does not stand there.
    func position(of path: [String]) -> SourcePosition {
        path.indices.reversed().lazy.compactMap { positions[Array(path[...$0])] }.first ?? .start
    }
}
