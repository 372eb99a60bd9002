extension String {
    /// Quoted where a shell would interpret it.
    package var shellWord: String {
        let isPlain: Bool = !isEmpty && allSatisfy { $0.isLetter || $0.isNumber || "-_./:=,".contains($0) }
        return isPlain ? self : "'\(map { $0 == "'" ? #"'\''"# : String($0) }.joined())'"
    }
}
