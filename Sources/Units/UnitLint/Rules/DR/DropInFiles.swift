import Diagnostics
import SystemdUnits
import UnitGraphs

/// DR001, DR002, DR003, DR005, DR008, DR010
enum DropInFiles {
  static let orphan = Rule(
    "DR001", "drop-in-for-no-unit", .warning,
    finds: "A drop-in directory whose name matches no unit, template, prefix or unit type.",
    why: "systemd never reads its files. Usually the name has a typo, or a template's @ is missing.",
    example: "# getty.service\n[Service]\nExecStart=/bin/a\n# gety.service.d/x.conf\n[Service]\nNice=5",
    instead: "# getty.service\n[Service]\nExecStart=/bin/a\n# getty.service.d/x.conf\n[Service]\nNice=5",
    ignoreWhen: "The unit comes from a package that is not installed here.")
  static let absent = Rule(
    "DR010", "drop-in-for-absent-unit", .note,
    finds: "A drop-in directory for a unit that the system lacks, and that resembles none of its units.",
    why: "systemd reads the files only once the unit is installed.",
    example: "# web.service.d/x.conf\n[Service]\nNice=5",
    instead: "# web.service\n[Service]\nExecStart=/bin/a\n# web.service.d/x.conf\n[Service]\nNice=5",
    ignoreWhen: "The unit comes from a package that is not installed here.")

  static let suffix = Rule(
    "DR002", "drop-in-without-conf", .warning,
    finds:
      "A file with settings in a drop-in directory, whose name does not end in .conf and that no unit names.",
    why: "systemd reads only *.conf files.",
    example: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/override\n[Service]\nNice=5",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/override.conf\n[Service]\nNice=5")

  static let hidden = Rule(
    "DR003", "drop-in-hidden", .note,
    finds: "A drop-in that is hidden by one with the same file name in a higher-priority directory.",
    why: "systemd reads only one of the files. Whatever the hidden one sets, such as a sandbox, is lost.",
    example: "# a.service\n[Service]\nExecStart=/bin/a\n# service.d/10-limits.conf\n[Service]\nTasksMax=100\n"
      + "# a.service.d/10-limits.conf\n[Service]\nNice=5",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# service.d/10-limits.conf\n[Service]\nTasksMax=100\n"
      + "# a.service.d/20-nice.conf\n[Service]\nNice=5",
    ignoreWhen: "The replacement is intended.")

  static let shadow = Rule(
    "DR005", "unit-file-shadowed", .note,
    finds: "A full unit file that hides another one of the same name in a lower-priority directory.",
    why: "Package updates change the hidden file, so they never take effect.",
    example: "# /etc/systemd/system/a.service\n[Service]\nExecStart=/bin/a\nNice=5\n"
      + "# /usr/lib/systemd/system/a.service\n[Service]\nExecStart=/bin/a --new",
    instead: "# /etc/systemd/system/a.service.d/nice.conf\n[Service]\nNice=5\n"
      + "# /usr/lib/systemd/system/a.service\n[Service]\nExecStart=/bin/a --new",
    ignoreWhen: "You want to replace the whole file.")

  static let number = Rule(
    "DR008", "drop-in-order", .note,
    finds: "Drop-ins of one unit whose numbers have different lengths, so that 9 sorts after 10.",
    why: "systemd sorts file names as text, so the drop-in that should apply last is read too early.",
    example: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/9-base.conf\n[Service]\nNice=5\n"
      + "# a.service.d/10-site.conf\n[Service]\nNice=1",
    instead: "# a.service\n[Service]\nExecStart=/bin/a\n# a.service.d/09-base.conf\n[Service]\nNice=5\n"
      + "# a.service.d/10-site.conf\n[Service]\nNice=1")

  static let rules = [
    UnitRule(
      orphan, splits: [absent], .host(checkOrphans)),
    UnitRule(
      suffix,
      .host { context, report in
        for entry in context.set.leftOver where context.isAsked(entry.source) {
          let parts = entry.path.split(separator: "/").map(String.init)
          guard parts.count == 2, parts[0].hasSuffix(".d"), UnitName(String(parts[0].dropLast(2))) != nil,
            !parts[1].hasSuffix(".conf"), !parts[1].hasPrefix("."), case .file(let bytes) = entry.content,
            hasSettings(UnitSource(bytes, source: entry.source)), !context.namesFile(parts[1])
          else { continue }
          report.add(
            context.finding(
              suffix, "systemd does not read \(entry.path)", at: entry.source,
              unit: String(parts[0].dropLast(2)),
              help: "rename it to \(parts[1]).conf"))
        }
      }),
    UnitRule(
      hidden,
      .host { context, report in
        for file in context.set.hidden where file.path.contains("/") && context.isAsked(file.winner) {
          let folder = file.winnerPath.split(separator: "/").first.map(String.init) ?? file.winnerPath
          report.add(
            context.finding(
              hidden, "\(file.winnerPath) hides \(file.path), which systemd does not read", at: file.winner,
              unit: folder.hasSuffix(".d") ? String(folder.dropLast(2)) : folder,
              related: [Label("hidden", at: Span(source: file.source, start: 0, end: 0))],
              help: "rename one of them, unless the first is meant to replace the other"))
        }
      }),
    UnitRule(
      shadow,
      .host { context, report in
        for file in context.set.hidden where !file.path.contains("/") && context.isAsked(file.winner) {
          report.add(
            context.finding(
              shadow, "this file hides another unit file of the same name", at: file.winner,
              unit: file.winnerPath,
              related: [Label("hidden", at: Span(source: file.source, start: 0, end: 0))],
              help: "move your changes to \(file.winnerPath).d/local.conf, and delete this file"))
        }
      }),
    UnitRule(
      number,
      .unit { item, report in
        var last: (value: Int, width: Int)?
        for fragment in item.unit.fragments where fragment.path.contains("/") {
          let file = fragment.path.split(separator: "/").last ?? ""
          let digits = file.prefix { $0.isASCII && $0.isNumber }
          guard let value = Int(digits) else { continue }
          defer { last = (value, digits.utf8.count) }
          guard let before = last, before.value > value, before.width != digits.utf8.count,
            item.context.isAsked(fragment)
          else { continue }
          report.add(
            Diagnostic(
              number, "systemd reads \(file) after the drop-in with number \(before.value)",
              at: fragment.span,
              help: "pad all numbers to the same length", unit: item.unit.name.description))
        }
      }),
  ]

  /// Returns whether a text has a section or a directive of units, unlike a script or a file of variables.
  private static func hasSettings(_ source: UnitSource) -> Bool {
    source.sections.contains { UnitSection(rawValue: $0.name) != nil }
      || source.assignments.contains { !DirectiveCatalogue.standard.directives(named: $0.key).isEmpty }
  }

  @Sendable private static func checkOrphans(_ context: LintContext, _ report: inout Report) {
    for folder in context.set.dropInFolders {
      guard let fragment = folder.fragments.first(where: { context.isAsked($0) }),
        let name = UnitName(folder.owner),
        !name.prefix.hasSuffix("-")
      else { continue }
      if let index = context.set.index(providing: name), context.set.units[index].hasFile { continue }
      guard !context.isElsewhere(name) else { continue }
      if context.isOpen, context.stock.meant(by: name, in: context.set) == nil,
        !context.isTemplateOnly(name)
      {
        continue
      }
      let template = UnitName(prefix: name.prefix, instance: "", type: name.type)?.description ?? ""
      let meant =
        context.set.index(of: template) != nil || UnitName(template).map(context.stock.has) == true
        ? template : context.nearestUnit(to: name)
      report.add(
        Diagnostic(
          meant == nil ? absent : orphan, "\(folder.owner).d is for a unit that does not exist",
          at: fragment.span,
          help: meant.map { "did you mean \($0).d?" } ?? "rename the directory, or add the unit",
          unit: folder.owner))
    }
  }
}

extension LintContext {
  /// Returns whether a setting names a file of a drop-in directory, as `EnvironmentFile=` may.
  fileprivate func namesFile(_ name: String) -> Bool {
    set.units.contains {
      $0.settings.contains { $0.value.spaceSeparatedWords.contains { $0.hasSuffix(".d/" + name) } }
    }
  }

  /// Whether a unit is shipped with systemd, or made by the manager or the kernel.
  fileprivate func isElsewhere(_ name: UnitName) -> Bool {
    if stock.has(name) { return true }
    switch name.type {
    case .device, .slice, .scope: return true
    case .mount, .swap: return !stock.isClosed
    default: return false
    }
  }

  /// Whether a plain unit's name is that of a template without its `@`.
  fileprivate func isTemplateOnly(_ name: UnitName) -> Bool {
    guard !name.isTemplate, let template = UnitName(prefix: name.prefix, instance: "", type: name.type) else {
      return false
    }
    return set.index(of: template.description) != nil || stock.has(template)
  }

  /// Whether findings about a file are wanted.
  func isAsked(_ source: SourceID) -> Bool { asked?.contains(source) ?? true }

  /// A finding about a whole file.
  func finding(
    _ rule: Rule, _ message: String, at source: SourceID, unit: String, related: [Label] = [], help: String
  ) -> Diagnostic {
    Diagnostic(
      rule, message, at: Span(source: source, start: 0, end: 0), related: related, help: help,
      unit: unit)
  }
}
