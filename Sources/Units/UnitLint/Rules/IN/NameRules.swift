import Diagnostics
import SystemdUnits
import UnitGraphs

/// IN009 to IN012
enum NameRules {
  static let preset = Rule(
    "IN009", "preset-for-missing-unit", .warning,
    finds: "A line in a preset file for a unit that does not exist.",
    why: "The line has no effect. Usually the name has a typo or lacks its suffix.",
    example: "# 90-site.preset\nenable web.servce\n# web.service\n[Service]\nExecStart=/bin/web",
    instead: "# 90-site.preset\nenable web.service\n# web.service\n[Service]\nExecStart=/bin/web",
    ignoreWhen: "The unit comes from a package that is not installed here.")

  static let also = Rule(
    "IN010", "also-names-missing-unit", .warning,
    finds: "A unit in Also= that does not exist.",
    why: "systemctl enable fails: \"Unit file does not exist\".",
    example: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target\nAlso=a-helper.socket",
    instead: "[Service]\nExecStart=/bin/a\n[Install]\nWantedBy=multi-user.target")

  static let taken = Rule(
    "IN011", "alias-is-taken", .warning,
    finds: "An Alias= that is the name of an existing unit.",
    why: "systemctl enable creates a link that hides the other unit, or fails.",
    example: "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=b.service\n# b.service\n[Service]\n"
      + "ExecStart=/bin/b",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=c.service\n# b.service\n[Service]\n"
      + "ExecStart=/bin/b")

  static let shared = Rule(
    "IN012", "alias-of-two-units", .note,
    finds: "Two units with the same Alias=.",
    why: "You can only enable one of them.",
    example:
      "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=web.service\n# b.service\n[Service]\n"
      + "ExecStart=/bin/b\n[Install]\nAlias=web.service",
    instead:
      "# a.service\n[Service]\nExecStart=/bin/a\n[Install]\nAlias=web.service\n# b.service\n[Service]\n"
      + "ExecStart=/bin/b",
    ignoreWhen: "They are alternatives, such as display managers.")

  static let rules = [
    UnitRule(
      preset, .host(checkPresets)),
    UnitRule(
      also, traits: [.judgesValue],
      .settings(of: [.also]) { item, report in
        for text in item.names {
          guard let name = UnitName(text), !item.context.mayExist(name) else { continue }
          report.add(
            item.atWord(text, also, "\(name) does not exist", help: "add the unit, or remove the name"))
        }
      }),
    UnitRule(
      taken,
      .settings(of: [.alias]) { item, report in
        for text in item.names {
          guard let index = item.context.set.index(of: text), text != item.unit.name.description else {
            continue
          }
          let other = item.context.set.units[index]
          guard other.name.description == text, other.hasFile, !other.isMasked,
            !item.context.areShipped(item.unit, other)
          else { continue }
          report.add(
            item.atWord(text, taken, "a unit named \(text) already exists", help: "choose a different name"))
        }
      }),
    UnitRule(
      shared,
      .host { context, report in
        var owners: [String: (item: UnitCase, setting: Int)] = [:]
        for unit in context.set.units where unit.has(.alias) && !unit.isMasked {
          let item = UnitCase(context, unit)
          for index in unit.indices(of: .alias) {
            for name in unit.names(at: index) {
              guard let first = owners[name] else {
                owners[name] = (item, index)
                continue
              }
              guard first.item.unit.name != unit.name, context.isAsked(unit),
                !context.areShipped(first.item.unit, unit)
              else { continue }
              report.add(
                item.finding(
                  shared, "\(name) is already an alias of \(first.item.unit.name)", at: index,
                  related: first.item.label("set here", at: first.setting),
                  help: "use different aliases, unless the two are alternatives"))
            }
          }
        }
      }),
  ]

  /// Lines `enable NAME` and `disable NAME` of systemd.preset(5); NAME may be a pattern.
  @Sendable private static func checkPresets(_ context: LintContext, _ report: inout Report) {
    for entry in context.set.leftOver where entry.path.hasSuffix(".preset") && context.isAsked(entry.source) {
      guard case .file(let bytes) = entry.content else { continue }
      var start = 0
      for line in bytes.split(separator: 0x0a, omittingEmptySubsequences: false) {
        defer { start += line.count + 1 }
        let words = String(decoding: line, as: UTF8.self).split { $0 == " " || $0 == "\t" }.map(String.init)
        guard words.count >= 2, words[0] == "enable" || words[0] == "disable",
          !words[1].utf8.contains(where: { Array("*?[".utf8).contains($0) })
        else { continue }
        let name = UnitName(words[1])
        if let name, context.mayExist(name) { continue }
        let meant = name.flatMap { context.nearestUnit(to: $0) }
        report.add(
          Diagnostic(
            preset, "\(words[1]) \(name == nil ? "is not a unit name" : "does not exist")",
            at: Span(source: entry.source, start: start, end: start + line.count),
            help: meant.map { "did you mean \($0)?" } ?? "correct the name, or remove the line",
            unit: words[1]))
      }
    }
  }
}
