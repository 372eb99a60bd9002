extension String {
    /// Quoted where a shell would interpret it. A shell sees a quotation mark even under a combining accent.
    package var shellWord: String {
        let isPlain: Bool = unicodeScalars.allSatisfy {
            $0.properties.isAlphabetic || "0123456789-_./:=,".unicodeScalars.contains($0)
        }
        return isPlain && !isEmpty ? self : "'\(unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined())'"
    }
}
