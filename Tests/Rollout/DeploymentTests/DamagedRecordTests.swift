import Diagnostics
import FleetAccess
import FleetModel
import Host
import Testing

@testable import Deployment

struct DamagedRecordTests {
  private func withRecords(_ files: [String: String], _ body: (String) throws -> Void) throws {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-records")
    defer { try? HostFile.removeTree(directory) }
    for (name, text) in files {
      try HostFile.write(Array(text.utf8), to: "\(directory)/\(name)", mode: 0o644)
    }
    try body(directory)
  }

  private func readRollout(in directory: String, isResuming: Bool = false) throws -> PreviousRollout {
    try PreviousRollout(
      readingFrom: directory, isResuming: isResuming,
      suggestions: CommandSuggestions(fleet: "shop", verb: "deploy", arguments: []))
  }

  private func isOneWarning(_ report: Report, about path: String) -> Bool {
    report.diagnostics.map(\.severity) == [.warning]
      && report.diagnostics[0].message.hasPrefix("\(path) is damaged, so ")
  }

  @Test func `absent records cause no warning`() throws {
    try withRecords([:]) { directory in
      let previous = try readRollout(in: directory)
      #expect(previous.record == nil && previous.warnings.diagnostics.isEmpty)
      #expect(RemovalRecord(readingFrom: directory, currentSequence: 1).warnings.diagnostics.isEmpty)
    }
  }

  @Test(arguments: ["", #"{"version":1,"no"#, "{}"])
  func `a damaged record of a rollout is a warning, and cannot be resumed`(text: String) throws {
    try withRecords(["last.json": text]) { directory in
      let previous = try readRollout(in: directory)
      #expect(previous.record == nil)
      #expect(isOneWarning(previous.warnings, about: directory + "/last.json"))
      let failure = #expect(throws: CommandFailure.self) { try readRollout(in: directory, isResuming: true) }
      #expect(failure?.message == "\(directory)/last.json is damaged, so the last rollout cannot be resumed")
    }
  }

  @Test func `the intact entries of a rollout are still used`() throws {
    try withRecords(["last.json": #"{"nodes":[{"node":"a","release":"1"},{"node":"b"}]}"#]) { directory in
      let previous = try readRollout(in: directory, isResuming: true)
      #expect(previous.record?.nodes.map(\.name) == ["a"])
      #expect(isOneWarning(previous.warnings, about: directory + "/last.json"))
    }
  }

  @Test func `a newer record is not taken for a damaged one`() throws {
    try withRecords(["last.json": #"{"version":2}"#]) { directory in
      let expected = StoredRecord.ReadError.newerFormat(path: directory + "/last.json", version: 2)
      #expect(throws: expected) { try readRollout(in: directory) }
    }
  }

  @Test(arguments: ["removed", "removed-at"])
  func `a damaged record of removals is a warning, and keeps its intact lines`(file: String) throws {
    var files = ["removed": "node04 etcd\n", "removed-at": "1"]
    files[file]?.append("\0\0")
    try withRecords(files) { directory in
      let record = RemovalRecord(readingFrom: directory, currentSequence: 1)
      #expect(record.groups.keys.map(\.description) == ["node04"])
      #expect(isOneWarning(record.warnings, about: "\(directory)/\(file)"))
    }
  }
}
