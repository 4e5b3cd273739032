import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY003
enum WrongSection {
  static let rule = Rule(
    "SY003", "wrong-section", .error,
    finds: "A directive in the wrong section, or in a unit type that does not support it.",
    why: "systemd ignores the setting.",
    example: "[Unit]\nDescription=a\n[Service]\nExecStart=/bin/true\nAfter=network.target",
    instead: "[Unit]\nDescription=a\nAfter=network.target\n[Service]\nExecStart=/bin/true")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .setting { item, report in
      // systemd knows these keys in all units with a control group, and rejects them when it reads the value.
      if item.unit.name.type != .service, item.unit.name.type != .scope, item.setting.directive != nil,
        ["Delegate", "DelegateSubgroup"].contains(item.setting.name)
      {
        return report.add(
          item.atName(
            rule, "\(item.setting.name)= has no effect in \(item.unit.name.type.rawValue) units",
            help: "set it in the service that manages the control groups, such as user@.service"))
      }
      guard item.setting.directive == nil, let section = item.setting.section,
        section.isTaken(by: item.unit.name.type)
      else { return }
      let isStartLimit = item.setting.name.hasPrefix("StartLimit")
      // SY004 reports a start limit in [Service].
      if isStartLimit, section == .service { return }
      let homes = DirectiveCatalogue.standard.directives(named: item.setting.name).flatMap(\.sections)
      guard let home = homes.first(where: { $0.isTaken(by: item.unit.name.type) }) ?? homes.first else {
        return
      }
      let fits = home.isTaken(by: item.unit.name.type)
      let finding = item.atName(
        rule,
        "\(item.setting.name)= has no effect in [\(section.rawValue)]; "
          + (fits ? "it belongs in [\(home.rawValue)]" : "only [\(home.rawValue)] supports it"),
        help: fits
          ? "move the line to [\(home.rawValue)]"
          : counterparts[item.setting.name].flatMap {
            item.unit.name.type == $0.type ? "use \($0.name)=" : nil
          }
            ?? "remove the line: \(item.unit.name.type.rawValue) units do not support it",
        fix: fits ? item.move(to: home) : nil)
      report.add(finding)
    })

  /// What people mean who take a directive from another type of unit.
  private static let counterparts: [String: (type: UnitType, name: String)] = [
    "ExecStopPre": (.service, "ExecStop"), "TimeoutStartSec": (.mount, "TimeoutSec"),
  ]
}

extension SettingCase {
  /// Moves the setting's lines to another section of the file, which is made if there is none.
  func move(to section: UnitSection) -> Fix? {
    guard let source = fragment.source, !source.isRefused, let index = setting.assignment,
      let element = source.element(withAssignment: index)
    else { return nil }
    var text = String(decoding: source.bytes[element.range], as: UTF8.self)
    let ending: String = source.lineBreak
    if text.utf8.last != 0x0a { text += ending }
    let removal = Fix.Edit(source.span(element.range), "")
    let lines = source.lastLine(of: section)
    let place = lines ?? source.bytes.count
    let end = source.span(place..<place)
    let isEnded = place == 0 || source.bytes[place - 1] == UInt8(ascii: "\n")
    // A line feed that is missing at the end of the file is made up for.
    let header: String = lines == nil ? "\(ending)[\(section.rawValue)]\(ending)" : ""
    let addition = Fix.Edit(end, (isEnded ? "" : ending) + header + text)
    return Fix(setting.mending, [removal, addition].sorted { $0.span < $1.span })
  }
}

extension UnitSource {
  /// Where the last line of a section's last appearance ends that is no blank or comment.
  func lastLine(of section: UnitSection) -> Int? {
    var current: Int?
    var end: Int?
    for element in elements {
      switch element.kind {
      case .section(let index):
        current = index
        if sections[index].name == section.rawValue { end = element.range.upperBound }
      // A stray line may be the rest of the setting above it.
      case .assignment, .stray:
        if let current, sections[current].name == section.rawValue { end = element.range.upperBound }
      default: break
      }
    }
    return end
  }
}
