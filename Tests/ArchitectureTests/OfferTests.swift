import Testing

@Suite struct OfferTests {
  /// Manuals, generated files and what another machine says are the same wherever the operator is.
  private static let unplaced = [
    "Rules.swift", "Table.swift", "/AllRules/", "/LegacyDeploySpelling.swift", "/Profiles/Keys/",
    "/Profiles/Schema/",
    "/Output/Reports/", "/Output/NodeFiles/", "Sources/Node/",
  ]
  /// The commands that help texts name. Help is the same wherever it is shown.
  private static let namedInHelp = [
    "/InitCommand.swift: imagegen secrets set", "/LabExecCommand.swift: imagegen exec",
  ]

  @Test func `no message has a command as plain text that works on nodes or secrets`() throws {
    let verbs = "build deploy eject exec install operators remove restart rollback run secrets ssh upgrade"
      .split(separator: " ")
    var plain: [String] = []
    for file in try Checkout.files(below: "Sources", ending: [".swift"])
    where !Self.unplaced.contains(where: { file.contains($0) }) {
      for bytes in try Checkout.text(file).utf8.split(separator: 10) where bytes.contains(96) {
        let line = String(decoding: bytes.drop { $0 == 32 }, as: UTF8.self)
        guard !["//", "#", "\"#", "comment:"].contains(where: line.hasPrefix) else { continue }
        for quoted in line.split(separator: "`") where quoted.hasPrefix("imagegen ") {
          let words = quoted.split(separator: " ")
          if verbs.contains(words[1]), words.last != "--help" { plain.append("\(file): \(quoted)") }
        }
      }
    }
    plain.removeAll { Self.namedInHelp.contains(where: $0.hasSuffix) }
    #expect(plain == [], "write them with OfferedCommand")
  }
}
