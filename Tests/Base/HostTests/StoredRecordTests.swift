import Diagnostics
import Encodings
import Host
import Testing

@Suite struct StoredRecordTests {
  private func readNode(at path: String) throws -> String? {
    try StoredRecord(path: path).readJSON(versionKey: "version", supportedVersion: 1) { $0["node"]?.text }
  }

  private func withRecord(_ text: String, _ body: (String) throws -> Void) throws {
    try withFolder { directory in
      try HostFile.write(Array(text.utf8), to: directory + "/record", mode: 0o644)
      try body(directory + "/record")
    }
  }

  @Test func `a whole record is decoded, and a missing one is absent`() throws {
    try withRecord(#"{"version": 1, "node": "a"}"#) { path throws in
      #expect(try readNode(at: path) == "a")
      #expect(try readNode(at: path + "s/missing") == nil)
    }
  }

  @Test(arguments: ["", #"{"version": 1, "no"#, "[]", #"{"version": 1, "node": 7}"#])
  func `a damaged record is not absent`(text: String) throws {
    try withRecord(text) { path in
      #expect(throws: StoredRecord.ReadError.damaged(path: path)) { try readNode(at: path) }
    }
  }

  @Test func `a newer record is not damaged`() throws {
    try withRecord(#"{"version": 2}"#) { path in
      #expect(throws: StoredRecord.ReadError.newerFormat(path: path, version: 2)) { try readNode(at: path) }
    }
  }

  @Test func `a record with its own limits may exceed the standard size`() throws {
    let padding = String(repeating: " ", count: JSONLimits.standard.bytes)
    try withRecord(#"{"version": 1, "node": "a"}"# + padding) { path throws in
      let record = StoredRecord(path: path, limits: JSONLimits(bytes: 64 << 20, depth: 8))
      let node = try record.readJSON(versionKey: "version", supportedVersion: 1) { $0["node"]?.text }
      #expect(node == "a")
    }
  }

  @Test func `an unreadable record is an error of the environment`() throws {
    try withFolder { directory in
      let error = try #require(throws: (any Error).self) { try readNode(at: directory) }
      #expect(CommandFailure(error).status == .environment)
      #expect(CommandFailure(error).message.contains(directory))
    }
  }
}
