import Diagnostics
import FleetModel
import Host
import Testing

@testable import Profiles

/// A program that comes with the files around it.
@Suite struct PayloadDirectoryTests {
  /// The service's program, and what is wrong with it.
  private func program(_ keys: String, _ files: [String: String]) throws -> (
    program: Program?, messages: [String]
  ) {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-payload")
    defer { try? HostFile.removeTree(work) }
    for (path, text) in files {
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/" + folder, mode: 0o755)
      let mode: UInt16 = text.hasPrefix("#!") ? 0o755 : 0o644
      try HostFile.write(Array(text.utf8), to: work + "/" + path, mode: mode)
    }
    let text = "service: app\nprogram: {server: {payload: app, \(keys)}}\ncommand: [{program: server}]"
    let document = ProfileDocument.parse(Array(text.utf8), kind: .service, source: SourceID(index: 0))
    #expect(document.report.diagnostics.map(\.message) == [])
    var decoder = ServiceDecoder(
      try #require(document.tree), folder: ProfileFolder(path: work, shown: "", prefix: ""))
    let decoded = decoder.decode()
    let checked = PayloadInspection.inspect(try #require(decoded)) { _, _ in }
    return (
      checked.value?.fixed.programs.first,
      checked.report.diagnostics.map { "\($0.message): \($0.help ?? "")" }
    )
  }

  private static let files = ["app/bin/server": "#!/bin/sh\n", "app/lib/a.txt": "a\n", "app/z": "z\n"]
  /// `find * -type f | LC_ALL=C sort | xargs sha256sum | sha256sum`, run in the directory.
  private static let digest = "7f3704b2301d84c3219622d19aa248127e633135c03289a799d2888bc8f134e2"

  @Test func `its files are installed around the program`() throws {
    let (program, messages) = try program("executable: bin/server, sha256: \(Self.digest)", Self.files)
    #expect(messages == [])
    let found = try #require(program)
    #expect(found.path.value.description == "/opt/app/bin/server")
    #expect(found.payload?.path.value == "app/bin/server")
    #expect(
      found.companions.map { found.path(of: $0)?.description } == ["/opt/app/lib/a.txt", "/opt/app/z"])
    #expect(found.companions.map(\.isExecutable) == [false, false])
  }

  @Test func `what is wrong is said with the digest to write`() throws {
    let wrong = String(repeating: "0", count: 64)
    for (keys, message) in [
      (
        "executable: bin/server",
        "payload app has no sha256: if its files are right, set sha256 to \(Self.digest)"
      ),
      (
        "executable: bin/server, sha256: \(wrong)",
        "the digest of payload app does not match: if its files are right, set sha256 to \(Self.digest)"
      ),
      ("sha256: \(wrong)", "payload app is a directory: set `executable` to the path of the program in it"),
      (
        "executable: bin/servre, sha256: \(wrong)",
        "payload app does not contain bin/servre: did you mean bin/server?"
      ),
    ] {
      #expect(try program(keys, Self.files).messages == [message])
    }
  }
}
