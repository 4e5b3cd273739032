import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY017, SY035, SY038
enum FileNames {
  static let rules = [unitRule, unreadRule]

  static let rule = Rule(
    "SY017", "invalid-file-name", .error,
    finds: """
      A file with a unit suffix whose name is not a valid unit name: it is too long or contains an invalid \
      character.
      """,
    why: "systemd never loads the file.",
    example: "# my$app.service\n[Service]\nExecStart=/bin/true",
    instead: "# my-app.service\n[Service]\nExecStart=/bin/true")

  static let unread = Rule(
    "SY035", "unread-file", .warning,
    finds: "A file whose name resembles a unit's, such as web.SERVICE or web.service.txt.",
    why: "systemd reads only names that end in .service, .socket and so on, in lower case.",
    example: "# app.SERVICE\n[Service]\nExecStart=/bin/true",
    instead: "# app.service\n[Service]\nExecStart=/bin/true",
    ignoreWhen: "The file is a template or a copy, and is not meant to be read.")
  static let copy = Rule(
    "SY038", "copy-of-unit", .note,
    finds: "A copy of a unit file, such as web.service.bak.",
    why: "systemd does not read it, so a change to it has no effect.",
    example: "# app.service.bak\n[Service]\nExecStart=/bin/a\n",
    instead: "# app.service\n[Service]\nExecStart=/bin/a\n")

  static let unreadRule = UnitRule(
    unread, splits: [copy],
    .host { context, report in report.merge(unreadFiles(of: context.set, asked: context.asked)) })

  /// Copies and templates are made by programs and on purpose; what an editor added was meant to be a unit.
  static func unreadFiles(of set: UnitSet, asked: Set<SourceID>?) -> Report {
    var report = Report()
    for entry in set.leftOver where asked?.contains(entry.source) ?? true {
      // Files in a directory of drop-ins have DR002.
      guard !entry.path.contains("/"), let unit = UnitName.resembled(by: entry.path) else { continue }
      let isMeant =
        entry.path.utf8.count == unit.description.utf8.count || entry.path.lowercased().hasSuffix(".txt")
      report.add(
        Diagnostic(
          isMeant ? unread : copy, "systemd does not read \(entry.path)",
          at: Span(source: entry.source, start: 0, end: 0),
          help: advice(on: entry, like: unit, in: set), unit: entry.path))
    }
    return report
  }

  private static func advice(on entry: UnitFolderEntry, like unit: UnitName, in set: UnitSet) -> String {
    let bytes = if case .file(let bytes) = entry.content { bytes } else { [UInt8]() }
    let isTaken: Bool = set.index(of: unit.description).map { set.units[$0].hasFile } ?? false
    guard isTaken, !UnreadFileAdvice.isNamedLikeDropIn(entry.path) else {
      return UnreadFileAdvice.advice(on: entry.path, like: unit, containing: bytes)
    }
    return "move what is needed of it into \(unit), and remove it"
  }

  static let unitRule = UnitRule(
    rule,
    .host { context, report in
      for entry in context.set.leftOver where !entry.path.utf8.contains(UInt8(ascii: "/")) {
        if let asked = context.asked, !asked.contains(entry.source) { continue }
        guard looksLikeUnit(entry.path), UnitName(entry.path) == nil else { continue }
        let isLong = entry.path.utf8.count > UnitName.maximumLength
        let stem = entry.path.prefix(upTo: entry.path.lastIndex(of: ".") ?? entry.path.endIndex)
        let help =
          isLong
          ? "shorten it to at most \(UnitName.maximumLength) bytes"
          : stem.isEmpty || stem.hasPrefix("@")
            ? "add a name before the suffix"
            : "write \(UnitEscaping.escape(String(stem)))\(entry.path.dropFirst(stem.count))"
        report.add(
          Diagnostic(
            rule, isLong ? "the unit name is too long" : "'\(entry.path)' is not a valid unit name",
            at: Span(source: entry.source, start: 0, end: 0), help: help, unit: entry.path))
      }
    })

  /// Whether a file's name ends like a unit's.
  static func looksLikeUnit(_ name: String) -> Bool {
    guard let dot = name.lastIndex(of: ".") else { return false }
    return UnitType(rawValue: String(name[name.index(after: dot)...])) != nil
  }
}
