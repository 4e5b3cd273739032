import Diagnostics
import SystemdUnits
import UnitGraphs

/// The rules that miss a setting, which for a drop-in may be in a unit file that nobody read.
enum LoneDropIns {
  /// Rules that rest on the default of one setting.
  static let defaults = [
    "EN013": "User", "EX010": "Type", "EX012": "NotifyAccess", "EX013": "BusName", "EX020": "Type",
    "EX029": "WorkingDirectory", "IN014": "DefaultDependencies", "LC006": "TimeoutStartSec",
    "LC007": "TimeoutStartSec", "LC008": "TimeoutStartSec", "LC018": "NotifyAccess", "LC027": "RestartSec",
  ]

  /// Rules that miss an entry in a list, to which a drop-in only adds.
  static let lists: Set = ["EN002", "EX039", "SE009", "SE012", "SE017", "SE019"]

  /// Whether the unit's own file may have what a rule misses in its drop-ins.
  static func mayBeSettled(_ code: Code, _ unit: LoadedUnit) -> Bool {
    guard let name = defaults[code.description] else { return lists.contains(code.description) }
    return !unit.settings.contains { $0.name == name }
  }
}
