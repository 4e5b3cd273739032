internal import SystemdUnits
internal import UnitLint

/// What the catalogue knows of a directive. It has no descriptions, so this names the page of systemd's manual.
struct DirectiveManual {
  let directive: Directive
  private let section: UnitSection

  init(_ directive: Directive, in section: UnitSection) {
    self.directive = directive
    self.section = section
  }

  /// `nil` if all versions have it.
  var versions: String? {
    let isOld = directive.since == DirectiveCatalogue.versionsAsked.first
    let isExact = directive.isSinceFromNotes || directive.since == directive.knownBy
    let since = isOld ? nil : "systemd \(isExact ? directive.since : directive.knownBy) or later"
    let until = directive.until.map { "removed after systemd \($0)" }
    let parts = [since, until].compactMap { $0 }
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }

  func text(asMarkdown: Bool) -> String {
    let code = { (text: String) in asMarkdown ? "`\(text)`" : text }
    var lines = [
      code(directive.name + "=") + " in "
        + directive.sections.map { code("[\($0.rawValue)]") }.joined(separator: ", ")
    ]
    if !directive.choices.isEmpty {
      lines.append("Values: " + directive.choices.map(code).joined(separator: ", "))
    }
    if directive.isList { lines.append("A second line adds to the first.") }
    if let versions { lines.append("Versions: " + versions) }
    let address = "https://www.freedesktop.org/software/systemd/man/latest/\(page).html#\(directive.name)="
    lines.append(asMarkdown ? "[\(page)(5)](\(address))" : "\(page)(5): \(address)")
    return lines.joined(separator: "\n\n")
  }

  /// Directives that several types of unit share have pages of their own.
  private var page: String {
    let sections = Set(directive.sections)
    let running: Set<UnitSection> = [.service, .socket, .mount, .swap]
    if sections == running { return "systemd.exec" }
    if sections == running.union([.scope]) { return "systemd.kill" }
    if sections == running.union([.scope, .slice]) { return "systemd.resource-control" }
    if sections.contains(.unit) || section == .install { return "systemd.unit" }
    return "systemd." + section.rawValue.lowercased()
  }
}
