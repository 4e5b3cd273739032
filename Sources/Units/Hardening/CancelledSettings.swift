public import Diagnostics
public import FleetModel
public import SystemdUnits

/// Finds the sandbox settings of a service that another setting of its unit cancels.
public struct CancelledSettings {
  /// Why a setting has no effect, and the change to the profile that gives it one.
  private struct Cause {
    let reason: String
    let remedy: String
  }

  /// Directives that systemd enforces with seccomp. Each can imply `NoNewPrivileges=`.
  private static let seccompDirectives: [String] = [
    "LockPersonality", "MemoryDenyWriteExecute", "PrivateDevices", "ProtectClock", "ProtectHostname",
    "ProtectKernelLogs", "ProtectKernelModules", "ProtectKernelTunables", "RestrictAddressFamilies",
    "RestrictNamespaces", "RestrictRealtime", "RestrictSUIDSGID", "SystemCallArchitectures",
    "SystemCallFilter",
  ]
  /// Directives that give a service a mount namespace, as `PrivateMounts=` does.
  private static let mountingDirectives: [String] = [
    "BindPaths", "BindReadOnlyPaths", "DynamicUser", "ExecPaths", "InaccessiblePaths", "NoExecPaths",
    "PrivateDevices", "PrivateTmp", "ProtectControlGroups", "ProtectHome", "ProtectKernelLogs",
    "ProtectKernelModules", "ProtectKernelTunables", "ProtectSystem", "ReadOnlyPaths", "ReadWritePaths",
    "TemporaryFileSystem",
  ]

  private let service: Service
  private let node: Node
  private let lines: SandboxLines

  private var settings: SecuritySettings { lines.settings }

  /// Returns the findings about a service. Most services have nothing that could be cancelled, and cost no parsing.
  ///
  /// - Parameter directives: The whole `[Service]` section of the service's unit.
  public static func report(
    on service: Service, of node: Node, directives: @autoclosure () -> [UnitFile.Directive]
  ) -> Report {
    guard
      !service.sandbox.exceptions.isEmpty || !service.writablePaths.isEmpty
        || service.sandbox.preset.value == Preset.none.name
    else { return Report() }
    let lines = SandboxLines(directives(), isRoot: service.identity.isRoot)
    return CancelledSettings(service: service, node: node, lines: lines).report
  }

  private var report: Report {
    var report = Report()
    if settings.isDynamic, service.sandbox.preset.value == Preset.none.name {
      report.add(
        Diagnostic(
          HardeningRules.restrictedWithoutSandbox,
          "`\(service.name.value)` has no `user`, so it still has a read-only file system and a /tmp of its own",
          at: service.sandbox.preset.span, help: userRemedy))
    }
    for exception in service.sandbox.exceptions {
      guard let cause = cause(for: exception) else { continue }
      report.add(finding(on: "the exception for `\(exception.key)`", at: exception.directive.span, cause))
    }
    for path in service.writablePaths {
      guard let cause = cause(forWritablePath: path.value) else { continue }
      report.add(finding(on: "\(path.value) in `writes`", at: path.span, cause))
    }
    return report
  }

  private func finding(on subject: String, at span: Span?, _ cause: Cause) -> Diagnostic {
    Diagnostic(
      HardeningRules.cancelledSetting, "\(subject) has no effect: \(cause.reason)", at: span,
      help: cause.remedy)
  }

  private var userRemedy: String { "add `user: \(service.name.value)` to the service" }

  /// The beginning of a remedy that works only with a `user`.
  private var userStep: String { settings.isDynamic ? userRemedy + ", and " : "" }

  // MARK: Exceptions

  private func cause(for exception: Sandbox.Exception) -> Cause? {
    let name = exception.directive.value
    if settings.isDynamic, let restriction = DynamicUserRestriction(overruling: exception) {
      let alternative = name == "ProtectHome" ? ", or give this exception the value read-only" : ""
      return Cause(reason: "a service without `user` \(restriction.effect)", remedy: userRemedy + alternative)
    }
    if SandboxDirectives.listKinds[name] == nil {
      if service.rawDirectives.contains(where: { $0.section == "Service" && $0.key == name }) {
        return Cause(reason: "`unit` sets the same directive", remedy: "remove `\(name)` from `unit`")
      }
      if name == "DevicePolicy" { return causeForDevicePolicy }
      return lines.isRestricting(name) ? nil : cause(forDisabled: name)
    }
    guard exception.operation != .remove else { return nil }
    let items = exception.items.map(\.value).filter { !$0.isInverted }.map(\.text)
    switch name {
    case "AmbientCapabilities": return cause(forAmbientCapabilities: items)
    case "DeviceAllow": return cause(forDevices: items)
    case "SystemCallFilter" where exception.operation == .add: return cause(forCalls: items)
    default: return nil
    }
  }

  private func cause(forDisabled name: String) -> Cause? {
    let noSandbox =
      userStep + "set `sandbox: {preset: none}`; other restrictions can then be added as exceptions"
    switch name {
    case "NoNewPrivileges":
      guard !settings.isRoot, let other = Self.seccompDirectives.first(where: lines.isRestricting) else {
        return nil
      }
      if node.target.leastSystemdVersion < 255 {
        return Cause(
          reason: "before systemd 255, \(other)= and all other filters imply it", remedy: noSandbox)
      }
      // A later systemd installs the filters with a capability, which it then has to give up.
      let denied = ["capget", "capset", "prctl"].filter { !settings.allows(systemCalls: $0) }.joined(
        separator: " ")
      guard !denied.isEmpty else { return nil }
      return Cause(
        reason: "a system call filter that denies \(denied) implies it",
        remedy: Self.exception("SystemCallFilter+", value: denied))
    case "PrivateMounts":
      return Self.mountingDirectives.first(where: lines.isRestricting).map {
        Cause(reason: "\($0)= also gives the service mounts of its own", remedy: noSandbox)
      }
    case "ProtectClock":
      guard !settings.allowsAny(of: SystemCallSet(named: "@clock")), settings.isOn("PrivateDevices"),
        settings.capabilities.isDisjoint(with: ["CAP_SYS_TIME", "CAP_WAKE_ALARM"])
      else { return nil }
      return Cause(
        reason: "the system call filter denies the clock's calls too",
        remedy: Self.exception("SystemCallFilter+", value: "adjtimex clock_adjtime")
          + ", or to set the clock `AmbientCapabilities+: {value: CAP_SYS_TIME, reason: …}`")
    case "RestrictRealtime":
      guard !["sched_setattr", "sched_setscheduler"].contains(where: settings.allows(systemCalls:)) else {
        return nil
      }
      return Cause(
        reason: "the system call filter denies sched_setscheduler too",
        remedy: Self.exception("SystemCallFilter+", value: "sched_setscheduler"))
    default: return nil
    }
  }

  private func cause(forAmbientCapabilities names: [String]) -> Cause? {
    // Lint reports a name that is no capability.
    let known = SecuritySettings(directives: []).capabilities
    let missing = names.filter { known.contains($0) && !settings.capabilities.contains($0) }
    guard !missing.isEmpty else { return nil }
    return Cause(
      reason: "the sandbox drops \(missing.abridged()) from the bounding set",
      remedy: "write `AmbientCapabilities+:`, which also extends that set")
  }

  private func cause(forDevices rules: [String]) -> Cause? {
    let boundPaths = ["BindPaths", "BindReadOnlyPaths"].flatMap(paths(in:))
    let hidden = rules.compactMap { TargetPath(String($0.prefix { $0 != " " })) }
      .filter { $0.isRestrictableDevice && !boundPaths.contains(where: $0.isAtOrBelow) }.map(\.description)
    guard settings.isOn("PrivateDevices"), !hidden.isEmpty else { return nil }
    return Cause(
      reason: "PrivateDevices= hides \(hidden.abridged())",
      remedy: Self.exception("PrivateDevices", value: "no"))
  }

  /// With `DevicePolicy=auto`, systemd allows all devices only if the unit names none.
  private var causeForDevicePolicy: Cause? {
    guard ["", "auto"].contains(settings.scalar("DevicePolicy") ?? "") else { return nil }
    if settings.isOn("PrivateDevices") {
      return Cause(
        reason: "PrivateDevices= hides the host's devices",
        remedy: Self.exception("PrivateDevices", value: "no"))
    }
    guard !settings.words("DeviceAllow").isEmpty else { return nil }
    return Cause(
      reason: "DeviceAllow= still denies every device that it does not name",
      remedy: Self.exception("DeviceAllow=", value: "[]")
        + ", or replace this exception with a `DeviceAllow+` that names the device")
  }

  private func cause(forCalls calls: [String]) -> Cause? {
    for protection in Protection.all where settings.isOn(protection.directive) {
      guard let call = calls.first(where: protection.denies) else { continue }
      return Cause(
        reason: "\(protection.directive)= denies \(call) too",
        remedy: Self.exception(protection.directive, value: "no"))
    }
    return nil
  }

  // MARK: Paths

  private func cause(forWritablePath path: TargetPath) -> Cause? {
    if let hidden = paths(in: "InaccessiblePaths").first(where: path.isAtOrBelow) {
      return Cause(
        reason: "InaccessiblePaths= hides \(hidden)", remedy: "take \(hidden) out of InaccessiblePaths")
    }
    if paths(in: "ReadOnlyPaths").contains(path) {
      return Cause(reason: "ReadOnlyPaths= names it too", remedy: "take \(path) out of ReadOnlyPaths")
    }
    for (directory, directive) in SandboxedDirectories.all
    where settings.isDynamic || lines.isRestricting(directive) {
      guard path.description == directory else { continue }
      return Cause(
        reason: "\(directive)= keeps the service out of the host's \(directory)",
        remedy: userStep + Self.exception(directive, value: "no") + ", or name a directory inside it")
    }
    guard settings.isOn("PrivateDevices"), path.isRestrictableDevice else { return nil }
    return Cause(reason: "PrivateDevices= hides it", remedy: Self.exception("PrivateDevices", value: "no"))
  }

  private func paths(in directive: String) -> [TargetPath] {
    lines.values(of: directive).flatMap(UnitWords.plain).compactMap { word in
      TargetPath(String(word.drop { $0 != "/" }.prefix { $0 != ":" }))
    }
  }

  private static func exception(_ key: String, value: String) -> String {
    "add the exception `\(key): {value: \(value), reason: …}`"
  }
}
