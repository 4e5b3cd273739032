import Diagnostics
import SystemdUnits
import UnitGraphs

/// MT001
enum MountNames {
  static let rule = Rule(
    "MT001", "mount-name", .error,
    finds: "A mount, automount or swap unit whose name is not its escaped path.",
    why: "systemd refuses the unit.",
    example: "# data.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/data",
    instead: "# srv-data.mount\n[Mount]\nWhat=/dev/vdb1\nWhere=/srv/data")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnFileName(.mount)],
    .unit { item, report in
      let type = item.unit.name.type
      guard type == .mount || type == .automount || type == .swap,
        let index = item.unit.index(of: type == .swap ? .what : .wherePath), !item.unit.name.isTemplate
      else { return }
      // A build names the files that it makes. Whoever renders tags mostly keeps the name.
      if let text = item.unit.fragments.first?.source, text.isTemplate,
        !item.context.settings.tagged.contains(text.source)
      {
        return
      }
      let written = item.unit.settings[index].value
      guard Specifiers.offsets(in: written).isEmpty, let path = Specifiers.sample(of: written),
        type != .swap || path.hasPrefix("/")
      else { return }
      let name = UnitName(path: path, type: type)
      guard name != item.unit.name else { return }
      var finding = item.finding(
        rule, "the \(type.rawValue) unit for \(path) cannot be named \(item.unit.name)", at: index,
        help: name.map { "rename the file to \($0)" }
          ?? "set \(item.unit.settings[index].name)= to an absolute path")
      // Whoever renders a template has to name the result, and may choose another name.
      if item.unit.fragments.first.map(item.context.placeholders.isBuilt) == true {
        finding.severity = .warning
      }
      report.add(finding)
    })
}
