package import HealthModel
internal import LinuxAccess

/// Memory controllers of EDAC: /sys/devices/system/edac/mc, one controller of it, with csrows or DIMMs
/// (Documentation/admin-guide/ras.rst).
package enum MemoryTree: ForeignFormat {
    package static let name = "a sysfs tree of EDAC"

    package static func recognises(_ document: ForeignDocument) -> Bool {
        document.tree.keys.contains { path in
            let file = SysfsPath(path).file
            return file == "ce_count" || file == "ue_count" || file == "dimm_ce_count"
        }
    }

    package static func readings(_ document: ForeignDocument) throws(ForeignFormatError) -> [Reading] {
        // A doubtful counter is reported separately and left out, so that the certain ones still count.
        var doubts: [String: Doubts] = [:]
        var counts: [String: UInt64] = [:]
        var lines: [String: String] = [:]
        var folders: [String: Set<String>] = [:]
        var controllers: Set<String> = []
        for path in Set(document.tree.keys).union(document.unread.paths).sorted() {
            let (controller, part, file): (String, String?, String) = place(of: path, in: document)
            let folder: String = part.map { "\(controller)/\($0)" } ?? controller
            let word: String? = document.tree[path].map(SysfsText.word)
            lines["\(folder)/\(file)"] = word.flatMap { $0.isEmpty ? nil : $0 }
            guard isCounter(file) else { continue }
            controllers.insert(controller)
            if let part { folders[controller, default: []].insert(part) }
            var doubt: Doubts = doubts[folder] ?? Doubts(about: Component(.memory, id: folder))
            let number: Double? = word.flatMap { Double($0) }.flatMap { $0.isFinite ? $0 : nil }
            if document.unread.paths.contains(path) {
                doubt.add(UnreadFiles.words(file))
            } else if number == nil {
                doubt.add("its file \(file) holds no number")
            }
            counts["\(folder)/\(file)"] = doubt.counter(number, named: file).map { UInt64($0) }
            doubts[folder] = doubt
        }
        guard !controllers.isEmpty else {
            throw ForeignFormatError("\(document.name) holds no counter of a controller.")
        }
        let saved: MemoryControllers = MemoryControllers(
            count: { counts[$0].map { .value($0) } ?? .absent }, line: { lines[$0] },
            names: { Array(folders[$0] ?? []) })
        let parts: [Measurement] = controllers.sorted().flatMap { saved.controller($0, at: $0) }
        return parts.filter { !$0.quantities.isEmpty }.map { .measurement($0) }
            + doubts.sorted { $0.key < $1.key }.flatMap(\.value.readings)
    }

    private static func isCounter(_ file: String) -> Bool {
        ["ce_count", "ue_count", "ce_noinfo_count", "ue_noinfo_count"].contains {
            file == $0 || file.hasSuffix("_\($0)")
        }
    }

    /// Where the file stands in the kernel's tree. A copy may lack the folders above a controller, a module or a row.
    private static func place(of path: String, in document: ForeignDocument) -> (String, String?, String) {
        let place: SysfsPath = SysfsPath(path)
        var folders: [String] = place.folder.split(separator: "/").map(String.init)
        func isPart(_ name: String) -> Bool {
            ["dimm", "rank", "csrow"].contains { KernelText.index(of: name, after: $0) != nil }
        }
        let top: String = String(document.name.split(separator: "/").last ?? "")
        var part: String?
        if folders.last.map(isPart) == true {
            part = folders.removeLast()
        } else if folders.isEmpty, isPart(top) {
            part = top
        } else if place.file.hasPrefix("dimm_") {
            part = "dimm0"
        } else if place.file.hasPrefix("ch") || document.tree[place.sibling("ch0_ce_count")] != nil {
            part = "csrow0"
        }
        return (folders.isEmpty ? "mc" : folders.joined(separator: "/"), part, place.file)
    }
}
