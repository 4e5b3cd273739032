import Diagnostics
import SystemdUnits
import UnitGraphs

extension UnitRule {
  /// What decides whether a finding holds, besides the rule's own check.
  enum Trait: Equatable, Sendable {
    // A value with a placeholder is not judged, but by rules that rest on what a build leaves as it is.
    case restsOnName, restsOnKeptWords, restsOnSecretName

    // Where a build adds or drops lines, these rules need some lines to be there in every build.
    case restsOnContinuedLines, restsOnFileStart, restsOnLineAbove

    /// The rule misses a setting, which for a drop-in may be in a unit file that nobody read.
    case misses(SettingKey)
    /// The same for an entry of a list, to which a drop-in only adds.
    case missesEntry
    /// The rule misses a dependency, which may also be among those that a template fills in.
    case missesDependency
    /// The rule misses a dependency that a template may fill in, but that the unread unit of a drop-in hardly ever has.
    case missesUnlikelyDependency

    /// The mistake makes the rest of its value wrong, which is then no finding of its own.
    case spoilsValue
    /// The rule rejects a value for its form, as it would a placeholder that it does not know.
    case judgesValue
    /// The finding would not hold if the file were installed under another name.
    case restsOnFileName(InstalledName)

    /// systemd starts the unit without a word of its sandbox.
    case dropsWord
  }

  /// Whether the rule finds that something is missing, which a file that was not read may have.
  var missesSomething: Bool {
    traits.contains { trait in
      if case .misses = trait { true } else { trait == .missesEntry || trait == .missesDependency }
    }
  }

  /// Whether the rule needs neither the name of a file nor anything beyond it.
  var judgesOwnLine: Bool {
    check.isOfLines && !missesSomething
      && !traits.contains { if case .restsOnFileName = $0 { true } else { false } }
  }

  /// The rule and those that were split from it.
  var rules: [Rule] { [rule] + splits }
}

/// A name under which an installation may put a file, so that it is right after all.
enum InstalledName: Sendable {
  case mount, dropIn, template

  func name(of unit: LoadedUnit) -> String? {
    switch self {
    case .mount:
      unit.value(unit.name.type == .swap ? .what : .wherePath).flatMap {
        UnitName(path: $0, type: unit.name.type)?.description
      }
    case .dropIn: "\(unit.name).d/override.conf"
    case .template: UnitName(prefix: unit.name.prefix, instance: "", type: unit.name.type)?.description
    }
  }
}
