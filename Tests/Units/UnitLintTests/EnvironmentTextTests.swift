import Host
import Requirements
import Testing

@testable import UnitLint

/// Environment files, read as systemd's own parser reads them.
@Suite struct EnvironmentTextTests {
  static let files: [(text: String, variables: [String])] = [
    ("PORT = 80\nHOST=a\n", ["PORT=80", "HOST=a"]), ("  A=1  \n\tB =\t2\r\nC=\n", ["A=1", "B=2", "C="]),
    ("A=\"x y\" 'z'\nB='\\n'\n", ["A=x yz", "B=\\n"]), ("A=x\"y\" z\n", ["A=x\"y\" z"]),
    ("A=1\\\nB=2\nC=3\n", ["A=1B=2", "C=3"]), ("A=\"1\nB=2\n", ["A=1\nB=2\n"]),
    ("A=\"1\nB=2\"\nC=3\n", ["A=1\nB=2", "C=3"]), ("A=\"a\\\"b\\q\\\nc\"\n", ["A=a\"b\\qc"]),
    ("A=a\\ \nB=b\\\\\n", ["A=a ", "B=b\\"]), ("# A=1\n;B=2\nC=#3\n", ["C=#3"]), ("A=1 # 2\n", ["A=1 # 2"]),
    ("A", []), ("A=", ["A="]), ("A=1\nB\nC=2", ["A=1", "C=2"]),
  ]

  private static func variables(in text: String) throws -> [String] {
    var files = KnownFiles()
    files.environmentFiles = ["/a": Array(text.utf8)]
    return try #require(EnvironmentText("/a", files)).lines.map { "\($0.name)=\($0.value)" }
  }

  @Test(arguments: files) func `values are what systemd sets`(text: String, variables: [String]) throws {
    #expect(try Self.variables(in: text) == variables)
  }

  /// systemd's generator for environment.d(5) has the same parser, and prints what it read for a shell.
  @Test(.requires(.systemd)) func `the cases hold for systemd itself`() throws {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-environment")
    defer { try? HostFile.removeTree(work) }
    try HostFile.makeDirectories(work + "/environment.d", mode: 0o755)
    for (text, variables) in Self.files {
      try HostFile.write(Array(text.utf8), to: work + "/environment.d/a.conf", mode: 0o644)
      let result = try HostProgram.run(["env", "-i", "XDG_CONFIG_HOME=" + work, Self.generator])
      let printed = String(decoding: result.output, as: UTF8.self).split(separator: "\n").map(Self.unquoted)
      let names = Set(variables.map { $0.prefix { $0 != "=" } })
      // It leaves out what is empty.
      #expect(
        printed.filter { names.contains($0.prefix { $0 != "=" }) } == variables.filter { !$0.hasSuffix("=") })
    }
  }

  private static func unquoted(_ line: Substring) -> String {
    var text = ""
    var isEscaped = false
    for character in line {
      if isEscaped {
        text.append(character == "n" ? "\n" : character)
        isEscaped = false
      } else if character == "\\" {
        isEscaped = true
      } else if character != "\"" {
        text.append(character)
      }
    }
    return text
  }

  private static let generator =
    "/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator"
}
