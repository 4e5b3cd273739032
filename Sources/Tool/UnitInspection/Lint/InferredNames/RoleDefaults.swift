internal import Diagnostics
internal import Host
internal import YAMLSources

/// The variables to which an Ansible role gives a text or a list of texts.
struct RoleDefaults {
  private var values: [String: String] = [:]

  /// Reads the role that has a template. Outside a role, no variable is known.
  init(forTemplateAt path: String) {
    let directory = WorkingFolder.parent(of: WorkingFolder().absolute(path))
    guard let role = WorkingFolder.parent(ofLast: ["templates"], in: directory) else { return }
    for file in ["defaults/main.yml", "defaults/main.yaml", "vars/main.yml", "vars/main.yaml"] {
      for (name, value) in YAMLNode.documents(inForeignFile: role + "/" + file, containing: ":").flatMap(
        \.members)
      {
        values[name] = value.scalarText ?? value.elements.compactMap(\.scalarText).joined(separator: " ")
      }
    }
  }

  /// Returns a value of a Jinja template with these variables filled in, and with the text of all its branches.
  ///
  /// Any other expression becomes a question mark, which no unit name has.
  func filling(_ template: String) -> String {
    var text = ""
    var rest = template[...]
    while let start = ["{{", "{%"].compactMap({ rest.firstRange(of: $0) }).min(by: {
      $0.lowerBound < $1.lowerBound
    }) {
      let isStatement = rest[start] == "{%"
      guard let end = rest[start.upperBound...].firstRange(of: isStatement ? "%}" : "}}") else { break }
      text += rest[..<start.lowerBound]
      text += isStatement ? " " : value(of: rest[start.upperBound..<end.lowerBound]) ?? "?"
      rest = rest[end.upperBound...]
    }
    return text + rest
  }

  /// Returns the value of a variable that has no filters other than `join` and `default`.
  private func value(of expression: Substring) -> String? {
    let parts = expression.filter { $0 != " " }.pieces(at: "|")
    let filters = parts.dropFirst()
    guard let name = parts.first, filters.allSatisfy({ $0.hasPrefix("join(") || $0.hasPrefix("default(") })
    else {
      return nil
    }
    let fallback = expression.firstRange(of: "default(").map { expression[$0.upperBound...] }
    let quoted = fallback.flatMap { $0.first == "'" || $0.first == "\"" ? $0.dropFirst() : nil }
    return values[String(name)] ?? quoted.map { String($0.prefix { $0 != "'" && $0 != "\"" }) }
  }
}
