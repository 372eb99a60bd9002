import HealthModel
import LinuxAccess
import Migrations
import Testing

@Suite struct StoredFileTests {
    private struct Note: Codable, Equatable {
        var text: String
        var duration: Duration = .zero
    }

    private let disk: TemporaryDirectory
    private let run: TemporaryDirectory
    private let note: Note = Note(text: "held")

    init() throws {
        (disk, run) = (try TemporaryDirectory(), try TemporaryDirectory())
    }

    private func file(_ format: StoredFormat = .problems) -> StoredFile<Note> {
        StoredFile(format, path: disk.file("note"), runtimeDirectory: run.path)
    }

    @Test(arguments: StoredFormat.allCases) func whatIsSavedNeedsNoMigration(format: StoredFormat) async throws {
        #expect(try file(format).read() == nil)
        #expect(await file(format).saveInBackground(note) == nil)
        let bytes: [UInt8] = try TextFile.read(disk.file("note"))
        #expect(try format.migrated(bytes) == bytes && file(format).read() == note)
    }

    /// Most durations have a half that fits neither `Int64` nor `Double`.
    @Test func aMigrationKeepsEveryNumberAndCharacter() throws {
        for hours in 0..<500 {
            let old: Note = Note(text: "\u{8}\u{1F525}/\"é", duration: .seconds(hours * 3600) + .nanoseconds(hours))
            #expect(try StoredFormat.problems.decode(Note.self, from: StoredFormat.powerOffs.encode(old)) == old)
        }
    }

    @Test(arguments: ["", "{", "[]", #"{"format":"x"}"#, #"{"format":-1}"#, #"{"text":1}"#])
    func aDamagedFileIsSetAsideOnlyByALoad(content: String) throws {
        let path: String = disk.file("note")
        try disk.write(Array(content.utf8), to: "note")
        #expect(throws: StoredFileError.damaged(path: path, isSetAside: false)) { try file().read() }
        #expect(file().load() == (nil, .damaged(path: path, isSetAside: true)))
        #expect(try disk.names == ["note.damaged"] && TextFile.read(path + ".damaged") == Array(content.utf8))
    }

    @Test(arguments: StoredFormat.allCases) func aNewerFileIsLeftAloneUntilItIsMovedAway(format: StoredFormat) throws {
        let newer: [UInt8] = Array(#"{"format":\#(format.current + 1),"text":"later"}"#.utf8)
        try disk.write(newer, to: "note")
        let file: StoredFile<Note> = file(format)
        let refusal: StoredFileError = .newer(
            path: disk.file("note"), format: format.current + 1, known: format.current)
        #expect(throws: refusal) { try file.save(note) }
        #expect(file.load() == (nil, refusal))
        file.remove()
        #expect(try disk.names == ["note"] && TextFile.read(disk.file("note")) == newer)
        try FileName.remove(disk.file("note"))
        try file.save(note)
        #expect(file.load() == (note, nil))
    }

    @Test func whatTheDiskRefusesIsKeptUntilItTakesIt() throws {
        let away: StoredFile<Note> = StoredFile(.problems, path: disk.file("gone/note"), runtimeDirectory: run.path)
        #expect(#expect(throws: StoredFileError.self) { try away.save(note) }?.isKeptUntilReboot == true)
        #expect(away.load() == (note, nil))
        #expect(file().load() == (note, nil))
        #expect(try run.names.isEmpty && file().read() == note)
    }

    @Test func aDamagedRuntimeCopyIsReportedBesideTheOlderContent() throws {
        try file().save(note)
        try run.write([0x7B], to: "note.unsaved")
        #expect(file().load() == (note, .damaged(path: run.file("note.unsaved"), isSetAside: true)))
    }

    @Test func theNewestOfManySavesIsStored() throws {
        let file: StoredFile<Note> = file()
        for number in 1...200 { file.saveInBackground(Note(text: "\(number)")) { #expect($0 == nil) } }
        file.flush()
        #expect(try file.read()?.text == "200")
    }
}
