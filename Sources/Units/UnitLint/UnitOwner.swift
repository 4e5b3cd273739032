import SystemdUnits
public import UnitGraphs

/// Whose manager runs a unit. A project may keep a user's unit anywhere, and advice for the system's stops it from starting.
enum UnitOwner {
  case system, user
  /// Nothing in the unit or its place tells.
  case unknown

  /// What to write in WantedBy= of a service.
  var bootTarget: String {
    switch self {
    case .system: "multi-user.target"
    case .user: "default.target"
    case .unknown: "multi-user.target (default.target in a user's unit)"
    }
  }

  /// Advice that only holds for the system's units, with the other for a unit that may be a user's.
  func advice(_ general: String, orInSystem special: String) -> String {
    switch self {
    case .system: "\(general), or \(special)"
    case .user: general
    case .unknown: "\(general), or \(special) unless it is a user's unit"
    }
  }
}

extension UnitCase {
  var runner: UnitOwner {
    if context.isUser { return .user }
    if !context.isOpen || context.settings.isInstalled || unit.isGenerated { return .system }
    return unit.apparentOwner
  }

  /// Whether the unit, its directory or its neighbours show that the system's manager runs it.
  var isOfSystemManager: Bool {
    guard runner == .unknown else { return runner == .system }
    return context.stock.isInSystemDirectory
      || !lists("default.target", in: .wantedBy)
        && context.set.units.prefix(LintChecks.maximum).contains { $0.apparentOwner == .system }
  }
}

extension UnitSet {
  /// Whether some units show that they are a user's, and none that it is the system's.
  public var seemsOfUsers: Bool {
    !units.contains { $0.apparentOwner == .system } && units.contains { $0.apparentOwner == .user }
  }
}

extension LoadedUnit {
  fileprivate var apparentOwner: UnitOwner {
    if has(.user) || has(.dynamicUser) { return .system }
    if signOfUser != nil { return .user }
    let targets: [UnitName] = (indices(of: .wantedBy) + indices(of: .requiredBy)).flatMap { names(at: $0) }
      .compactMap { UnitName($0) }
    return targets.contains(where: StockKnowledge.user.isOfSystemOnly) ? .system : .unknown
  }

  /// A setting that only has a meaning for the manager of a user, and what in it shows that.
  var signOfUser: (setting: Int, word: String)? {
    let targets = [
      "graphical-session.target", "graphical-session-pre.target", "xdg-desktop-autostart.target",
    ]
    for key in [SettingKey.after, .before, .partOf, .bindsTo, .requisite, .requires, .wants, .wantedBy] {
      for index in indices(of: key) {
        if let word = names(at: index).first(where: { targets.contains($0) }) { return (index, word) }
      }
    }
    // For the system's manager this is /root, where nobody installs programs.
    return has(.user)
      ? nil
      : indices(of: .execStart).first { index in
        commands(at: index).contains { $0.program.hasPrefix("%h/") }
      }.map { ($0, "%h") }
  }
}
