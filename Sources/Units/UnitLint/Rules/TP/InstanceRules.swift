import Diagnostics
import SystemdUnits
import UnitGraphs

/// TP001 to TP005, GR042
enum InstanceRules {
  static let plain = Rule(
    "TP001", "instance-of-plain-unit", .warning,
    finds: "%i or %I in a unit that is not a template.",
    why: "systemd replaces it with an empty string.",
    example: "# a.service\n[Service]\nExecStart=/bin/a --name %i",
    instead: "# a@.service\n[Service]\nExecStart=/bin/a --name %i")

  static let dashes = Rule(
    "TP002", "unescaped-instance-with-dash", .warning,
    finds: "%I in a template with an instance whose name contains a dash.",
    why: "%I unescapes the name, which turns dashes into slashes: web-1 becomes web/1.",
    example: template("%I") + user("web-1"), instead: template("%i") + user("web-1"),
    ignoreWhen: "Instances are named after paths with systemd-escape.")

  static let broken = Rule(
    "TP003", "instance-not-unescapable", .error,
    finds:
      "An instance name with a backslash that does not start a \\xNN escape, for a template that uses %I.",
    why: "systemd cannot unescape the name and refuses the unit.",
    example: template("%I") + user("a\\z"), instead: template("%I") + user("a\\x5cz"))

  static let itself = Rule(
    "TP004", "template-depends-on-itself", .warning,
    finds: "A template with a dependency on its own instance.",
    why: "systemd ignores the dependency.",
    example: "# a@.service\n[Unit]\nAfter=a@%i.service\n[Service]\nExecStart=/bin/a %i",
    instead: "# a@.service\n[Unit]\nAfter=b@%i.service\n[Service]\nExecStart=/bin/a %i")

  static let same = Rule(
    "TP005", "instances-all-alike", .note,
    finds: "A template that never uses its instance name.",
    why: "All instances do the same thing, with the same files and ports.",
    example: "# a@.service\n[Service]\nExecStart=/bin/a --port 80",
    instead: "# a@.service\n[Service]\nExecStart=/bin/a --port %i",
    ignoreWhen: "You want several identical instances.")

  static let bare = Rule(
    "GR042", "dependency-on-template", .warning,
    finds: "A dependency on a template without an instance, in a unit that is not a template.",
    why: "systemd uses an instance named after the unit itself, which is rarely the intended one.",
    example: "# a.service\n[Unit]\nWants=b@.service\n[Service]\nExecStart=/bin/a\n# b@.service\n[Service]\n"
      + "ExecStart=/bin/b %i",
    instead:
      "# a.service\n[Unit]\nWants=b@main.service\n[Service]\nExecStart=/bin/a\n# b@.service\n[Service]\n"
      + "ExecStart=/bin/b %i")

  private static func template(_ specifier: String) -> String {
    "# app@.service\n[Service]\nExecStart=/bin/app --name \(specifier)\n"
  }

  private static func user(_ instance: String) -> String {
    "# main.target\n[Unit]\nWants=app@\(instance).service\n"
  }

  static let rules = [
    UnitRule(
      plain, traits: [.restsOnFileName(.template)], .setting(checkPlain)),
    UnitRule(
      dashes,
      .unit { item, report in
        guard item.unit.name.isTemplate, let (index, offset) = item.specifier("I") else { return }
        let instance = item.instances.first { !$0.hasPrefix("-") && $0.utf8.contains(UInt8(ascii: "-")) }
        // An instance that holds an escape was named by systemd-escape: a slash is meant.
        guard let instance, !item.instances.contains(where: { $0.utf8.contains(UInt8(ascii: "\\")) }) else {
          return
        }
        let setting = SettingCase(owner: item, index: index, setting: item.unit.settings[index])
        // A path that begins with the instance is what the instance is named after.
        let before: Substring.UTF8View = setting.setting.value.utf8.prefix(offset)
        if before.last == UInt8(ascii: "/"),
          before.dropLast().last.map({ " =|!-\"'".utf8.contains($0) }) ?? true
        {
          return
        }
        report.add(
          setting.atValue(
            dashes, "%I of \(instance) is \(instance.replacing("-", with: "/"))", offset..<(offset + 2),
            help: "use %i", fix: setting.replacing(offset..<(offset + 2), by: "%i", .unsafe)))
      }),
    UnitRule(
      broken,
      .unit { item, report in
        guard item.unit.name.isTemplate, let (index, _) = item.specifier("I"),
          let instance = item.instances.first(where: { UnitEscaping.unescape($0) == nil })
        else { return }
        report.add(
          item.finding(
            broken, "systemd cannot unescape the instance name \(instance) for %I", at: index,
            help: "create the name with `systemd-escape`, or use %i"))
      }),
    UnitRule(
      itself,
      .settings(of: SettingKey.dependencies) { item, report in
        guard item.unit.name.isTemplate, item.setting.value.utf8.contains(UInt8(ascii: "%")),
          let own = item.unit.name.instantiated("x")
        else { return }
        for name in item.names where Specifiers.expandNames(name, for: own) == own.description {
          report.add(item.atWord(name, itself, "\(name) is this instance itself", help: "remove it"))
        }
      }),
    UnitRule(
      same,
      .unit { item, report in
        guard item.unit.name.isTemplate, item.unit.name.type == .service, item.isKnown,
          !item.unit.settings.contains(where: { namesInstance($0.value) }),
          item.context.set.index(of: item.unit.name.prefix + ".socket") == nil,
          !item.unit.settings.contains(where: { $0.name == "StandardInput" && $0.value == "socket" }),
          let index = item.unit.indices(of: .execStart).first
        else { return }
        report.add(
          item.finding(
            same, "all instances of \(item.unit.name) are identical", at: index,
            help: "use %i where they should differ, or turn it into a normal unit"))
      }),
    UnitRule(
      bare,
      .settings(of: SettingKey.dependencies) { item, report in
        guard item.unit.name.instance == nil else { return }
        for name in item.names where name.utf8.contains(UInt8(ascii: "@")) {
          guard let other = UnitName(name), other.isTemplate,
            let made = other.instantiated(item.unit.name.prefix),
            // One handler for many units gets the name of each this way.
            !["OnFailure", "OnSuccess"].contains(item.setting.name), !isOrderedByTemplate(other, item)
          else { continue }
          report.add(
            item.atWord(
              name, bare, "\(name) has no instance, so systemd uses \(made)",
              help: "add the name of the instance that you mean"))
        }
      }),
  ]

  /// Whether the template has the same order, which then holds for every instance.
  private static func isOrderedByTemplate(_ template: UnitName, _ item: SettingCase) -> Bool {
    guard item.setting.key?.dependency?.isOrdering == true,
      let index = item.context.set.index(of: template.description)
    else { return false }
    return UnitCase(item.context, item.context.set.units[index]).words(
      item.setting.key == .before ? .after : .before
    )
    .contains { $0.word == item.unit.name.description }
  }

  @Sendable private static func checkPlain(_ item: SettingCase, _ report: inout Report) {
    guard item.setting.value.utf8.contains(UInt8(ascii: "%")), item.unit.name.instance == nil,
      item.setting.directive != nil
    else { return }
    // A drop-in for all units of a type, or of a prefix, is for instances as well.
    let path = item.fragment.path
    if let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")),
      path[..<slash] != item.unit.name.description + ".d"
    {
      return
    }
    let bytes = Array(item.setting.value.utf8)
    for offset in Specifiers.offsets(in: item.setting.value)
    where bytes[offset + 1] | 0x20 == UInt8(ascii: "i") {
      report.add(
        item.atValue(
          plain, "\(item.unit.name) is not a template, so this expands to nothing", offset..<(offset + 2),
          help:
            "turn the unit into a template, or write the name itself; this assumes that the file keeps its name when it is installed"
        ))
    }
  }

  private static func namesInstance(_ value: String) -> Bool {
    guard value.utf8.contains(UInt8(ascii: "%")) else { return false }
    let bytes = Array(value.utf8)
    let letters = Array("iIjJnNfpP".utf8)
    return Specifiers.offsets(in: value).contains { letters.contains(bytes[$0 + 1]) }
  }
}

extension UnitCase {
  /// The names of a template's instances, in the set's dependencies and links, in order.
  fileprivate var instances: [String] {
    // The manager makes up those that have the name of the template, or of a unit that depends on it.
    context.instances[unit.name.description, default: []].filter {
      $0 != unit.name.prefix && context.set.index(of: $0 + ".service") == nil
    }
  }

  /// The first place of a specifier outside of comments: the setting, and the offset in its value.
  fileprivate func specifier(_ letter: Character) -> (setting: Int, offset: Int)? {
    for index in unit.settings.indices where unit.settings[index].value.utf8.contains(UInt8(ascii: "%")) {
      let bytes = Array(unit.settings[index].value.utf8)
      let offset = Specifiers.offsets(in: unit.settings[index].value).first {
        bytes[$0 + 1] == letter.asciiValue
      }
      // What people read may well have the slashes.
      if let offset, unit.settings[index].key != .description { return (index, offset) }
    }
    return nil
  }
}
