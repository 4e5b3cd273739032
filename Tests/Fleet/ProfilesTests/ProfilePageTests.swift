import Host
import Repository
import Testing

@testable import Profiles

/// docs/reference/profile-keys.md: an introduction, and every key from the table that the decoder uses.
@Suite struct ProfilePageTests {
  @Test func `the page lists every key`() throws {
    let path = Repository.root + "/docs/reference/profile-keys.md"
    let recorded = String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
    let introduction = try #require(
      recorded.firstRange(of: ProfilePage.mark).map { recorded[..<$0.lowerBound] })
    let page = introduction + ProfilePage.text
    if recorded != page, HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: path, mode: 0o644)
    }
    let isSame = recorded == page
    #expect(
      isSame,
      "docs/reference/profile-keys.md differs from the schema: run this test with IMAGEGEN_RECORD=1 and review the difference"
    )
  }
}

private enum ProfilePage {
  static let mark = "<!-- Generated from the schema"

  static var text: String {
    var lines = ["\(mark) by ProfilePageTests: write above this line only. -->"]
    for (place, title, introduction) in places {
      lines += ["", "## \(title)", "", introduction]
      lines += tables(of: ProfileManual.keys.filter { $0.place == place })
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private static let places: [(ProfileKey.Place, String, String)] = [
    (.fleet, "Keys of fleet.yaml", "`defaults` takes the [keys of nodes](#keys-of-nodes-and-roles)."),
    (
      .node, "Keys of nodes and roles",
      """
      Use them in `nodes/NAME.yaml`, in `roles/NAME.yaml` and below `defaults` in `fleet.yaml`. `override` takes the \
      [keys of services](#keys-of-services).
      """
    ),
    (
      .service, "Keys of services",
      "Use them in `services/NAME.yaml` and below `override.SERVICE` in a node or role."
    ),
    (
      .reference, "All references",
      "A service can use a reference wherever the tables above allow one, and anywhere in the content of a file."
    ),
    (
      .settings, "Keys of .imagegen.yaml",
      "These are settings of [`imagegen lint`](../lint/linting.md), not of a fleet."
    ),
  ]

  /// A table for each mapping, the outermost first. Mappings with the same keys have one table.
  private static func tables(of keys: [ProfileKey]) -> [String] {
    var lines: [String] = []
    var known: [(parent: String, rows: [String])] = []
    var same: [[String]] = []
    var parents: [[String]] = []
    for key in keys where !parents.contains(Array(key.path.dropLast())) {
      parents.append(Array(key.path.dropLast()))
    }
    for parent in parents.sorted(by: { $0.isEmpty && !$1.isEmpty })
    where !same.contains(where: parent.starts(with:)) {
      let members = keys.filter { $0.path.dropLast() == parent[...] }
      let name = parent.joined(separator: ".")
      let rows = members.map { row($0, prefix: "") }
      if !name.isEmpty { lines += ["", "### \(name)"] }
      if let other = known.first(where: { $0.rows == rows }) {
        lines += ["", "The same keys as [`\(other.parent)`](#\(anchor(other.parent)))."]
        same.append(parent)
        continue
      }
      // Many keys that another mapping has as well are one sentence.
      let other = known.max { shared($0.rows, rows) < shared($1.rows, rows) }
      let isLong = other.map { shared($0.rows, rows) > 7 } ?? false
      let repeated = isLong ? Set(other?.rows ?? []) : []
      known.append((name, rows))
      let prefix = name.isEmpty ? "" : name + "."
      lines += ["", "| key | sets | value | default | example |", "|---|---|---|---|---|"]
      lines += members.filter { !repeated.contains(row($0, prefix: "")) }.map { row($0, prefix: prefix) }
      guard isLong, let other else { continue }
      let names = members.filter { repeated.contains(row($0, prefix: "")) }.compactMap(\.path.last)
      let words = names.map { "`\($0)`" }.joined(separator: ", ")
      lines += ["", "Also \(words), as in [`\(other.parent)`](#\(anchor(other.parent)))."]
      same += names.map { parent + [$0] }
    }
    return lines
  }

  private static func shared(_ rows: [String], _ others: [String]) -> Int {
    Set(rows).intersection(others).count
  }

  private static func row(_ key: ProfileKey, prefix: String) -> String {
    let standard = key.isRequired ? "required" : key.standard ?? ""
    let name = prefix + (key.path.last ?? "")
    let cells = [
      "`\(name)`", key.summary + (key.field.effect.map { " Effect: " + $0.manual } ?? ""), key.shortValue,
      standard, "`\(key.example)`",
    ]
    return "| " + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ") + " |"
  }

  /// How GitHub names a heading.
  private static func anchor(_ heading: String) -> String {
    heading.lowercased().filter { $0.isLetter || $0.isNumber || $0 == "-" }
  }
}
