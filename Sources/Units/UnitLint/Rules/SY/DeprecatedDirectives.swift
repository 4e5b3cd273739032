import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY020
enum DeprecatedDirectives {
  static let rule = Rule(
    "SY020", "deprecated-directive", .note,
    finds: "A deprecated directive or value.",
    why: """
      Later versions of systemd ignore the setting, and some versions log a warning or interpret the value \
      differently.
      """,
    example: "[Service]\nExecStart=/bin/true\nMemoryLimit=1G",
    instead: "[Service]\nExecStart=/bin/true\nMemoryMax=1G",
    ignoreWhen: "The unit must also work with older versions of systemd that lack the replacement.")

  static let unitRule = UnitRule(
    rule, traits: [.restsOnName],
    .setting { item, report in
      guard let kind = item.setting.kind else { return }
      if kind == .output {
        guard let new = outputs[item.setting.value] else { return }
        report.add(
          item.atValue(
            rule, "'\(item.setting.value)' is deprecated; the new name is \(new)",
            help: "write \(new), or remove the line",
            fix: item.replacing(0..<item.setting.value.utf8.count, by: new, .safe)))
        return
      }
      guard let row = item.setting.directive, isDeprecated[Int(row.index)],
        let new = replacements[item.setting.name]
      else { return }
      let isOldHome = item.setting.section == .service && moved.contains(item.setting.name)
      if moved.contains(item.setting.name), !isOldHome { return }
      // SY004 tells of those.
      if item.setting.section == .service, item.setting.name.hasPrefix("StartLimit") { return }
      let gone = item.directive?.removal.map { ", and systemd \($0) ignores it" } ?? ""
      report.add(
        item.atName(
          rule,
          isOldHome
            ? "\(item.setting.name)= belongs in [Unit]"
            : "\(item.setting.name)= is deprecated" + gone,
          help: isOldHome ? "move the line to [Unit]" : new.advice,
          fix: isOldHome
            ? item.move(to: .unit)
            : new.name.flatMap {
              item.renaming(to: $0, synonym(of: item.setting.name) == nil ? .unsafe : .safe)
            }))
    })

  /// The current name of a directive that systemd reads in the same way under both.
  static func synonym(of name: String) -> String? { told.contains(name) ? nil : replacements[name]?.name }

  /// Whether systemd may log a request to update the line.
  static func isOutdated(_ setting: UnitSetting) -> Bool {
    told.contains(setting.name) || setting.value.hasPrefix("/var/run/")
      || setting.kind == .output && outputs[setting.value] != nil
  }

  /// What to write instead; the name alone where nothing but the name has changed.
  private struct Replacement: Sendable {
    let name: String?
    let advice: String

    static func renamed(_ name: String) -> Replacement { .init(name: name, advice: "write \(name)=") }
    static func rewritten(_ advice: String) -> Replacement { .init(name: nil, advice: advice) }
  }

  /// Settings for the first version of control groups, which later versions of systemd drop.
  private static let told: Set<String> = [
    "MemoryLimit", "CPUShares", "StartupCPUShares", "BlockIOWeight", "StartupBlockIOWeight",
    "BlockIOAccounting",
    "BlockIODeviceWeight", "BlockIOReadBandwidth", "BlockIOWriteBandwidth",
  ]

  private static let moved: Set<String> = ["FailureAction", "RebootArgument"]

  /// systemd.exec(5), systemd.resource-control(5) "DEPRECATED OPTIONS", and the NEWS of systemd.
  private static let replacements: [String: Replacement] = [
    "MemoryLimit": .renamed("MemoryMax"), "BlockIOAccounting": .renamed("IOAccounting"),
    "CPUShares": .rewritten("use CPUWeight=, with values from 1 to 10000 and 100 as the default"),
    "StartupCPUShares": .rewritten("use StartupCPUWeight=, whose default is 100"),
    "BlockIOWeight": .rewritten("use IOWeight=, whose default is 100"),
    "StartupBlockIOWeight": .rewritten("use StartupIOWeight=, whose default is 100"),
    "BlockIODeviceWeight": .rewritten("use IODeviceWeight=, whose default is 100"),
    "BlockIOReadBandwidth": .renamed("IOReadBandwidthMax"),
    "BlockIOWriteBandwidth": .renamed("IOWriteBandwidthMax"),
    "PermissionsStartOnly": .rewritten("put + before the commands that need root"),
    "InaccessibleDirectories": .renamed("InaccessiblePaths"),
    "ReadOnlyDirectories": .renamed("ReadOnlyPaths"),
    "ReadWriteDirectories": .renamed("ReadWritePaths"), "BindTo": .renamed("BindsTo"),
    "PropagateReloadTo": .renamed("PropagatesReloadTo"),
    "PropagateReloadFrom": .renamed("ReloadPropagatedFrom"),
    "RequiresOverridable": .rewritten("use Requires="), "RequisiteOverridable": .rewritten("use Requisite="),
    "StartLimitInterval": .renamed("StartLimitIntervalSec"),
    "OnFailureIsolate": .rewritten("use OnFailureJobMode=isolate"), "FailureAction": .rewritten(""),
    "RebootArgument": .rewritten(""),
  ]

  /// By directive of the catalogue.
  private static let isDeprecated: [Bool] = DirectiveCatalogue.standard.directives.map {
    replacements[$0.name] != nil
  }

  static let outputs = [
    "syslog": "journal", "syslog+console": "journal+console",
  ]
}
