import SystemdUnits

/// Which units the manager reads and then refuses to start (`service_verify` and its like).
enum LoadRules {
  /// Whether a unit has a bad setting, so that its load state is `bad-setting`.
  static func refuses(_ unit: LoadedUnit, as name: UnitName) -> Bool {
    if hasUnknownSpecifier(unit) { return true }
    return switch name.type {
    case .service: refusesService(unit)
    case .socket:
      !hasEvent(unit, in: .socket, prefix: "Listen")
        || (unit.flag(.accept, false) && unit.value(.service) != nil)
    case .timer: !hasEvent(unit, in: .timer, prefix: "On")
    case .path:
      !hasEvent(unit, in: .path, prefix: "Path") && !hasEvent(unit, in: .path, prefix: "DirectoryNotEmpty")
    case .mount: unit.value(.what) == nil || !isPlace(unit, of: name)
    case .automount: !isPlace(unit, of: name)
    default: false
    }
  }

  /// In a command whose failure counts. The tags of a template have percent signs of their own.
  private static func hasUnknownSpecifier(_ unit: LoadedUnit) -> Bool {
    unit.settings.indices.contains { index in
      let setting = unit.settings[index]
      return setting.kind == .exec && !Specifiers.unknown(in: setting.value, version: .max).isEmpty
        && unit.fragment(of: index).source?.isTemplate != true
        && unit.commands(at: index).contains { !$0.ignoresFailure }
    }
  }

  private static func hasEvent(_ unit: LoadedUnit, in section: UnitSection, prefix: String) -> Bool {
    unit.hasSetting { $0.section == section && $0.name.hasPrefix(prefix) }
  }

  private static func isPlace(_ unit: LoadedUnit, of name: UnitName) -> Bool {
    guard let place = unit.value(.wherePath) else { return true }
    guard let path = Specifiers.expandNames(place, for: name) else { return true }
    return UnitName(path: path, type: name.type) == name
  }

  private static func refusesService(_ unit: LoadedUnit) -> Bool {
    let starts = unit.values(.execStart)
    let hasAction = unit.value(.successAction).map { $0 != "none" } ?? false
    let type = unit.value(.type) ?? (unit.has(.busName) ? "dbus" : starts.isEmpty ? "oneshot" : "simple")
    if starts.isEmpty {
      guard type == "oneshot" else { return true }
      if unit.values(.execStop).isEmpty, !hasAction { return true }
      if !unit.flag(.remainAfterExit, false), !hasAction { return true }
    }
    if type == "dbus" { return unit.value(.busName) == nil || starts.count > 1 }
    guard type == "oneshot" else { return starts.count > 1 }
    return ["always", "on-success"].contains(unit.value(.restart) ?? "no")
  }
}
