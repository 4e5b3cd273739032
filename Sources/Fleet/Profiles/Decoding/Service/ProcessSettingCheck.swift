internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reports the settings for a service's process where its `existing-unit` is a timer, a socket or another unit without one.
enum ProcessSettingCheck {
  static let rule: Rule = .init(
    "PR173", "setting-without-process", stopsOnlyReleases: true,
    finds:
      "A setting for a process, such as `environment` or `limits`, beside an `existing-unit` that is no service.",
    why: """
      A timer, socket, path or mount does not pass such settings to the service that it starts, and a release changes \
      only the units that it names.
      """,
    example: "existing-unit: cups.socket\nenvironment: {LANG: C.UTF-8}",
    instead: "existing-unit: cups.service\nenvironment: {LANG: C.UTF-8}")

  /// The key of a setting: its name, and the section that it is in unless it is at the top of the service.
  private struct Setting {
    var section: Field?
    let name: String

    /// The key as messages spell it, such as `start.attempts`.
    var path: String { section.map { "\($0.name).\(name)" } ?? name }

    /// Returns the position of the key in a service, or `nil` if the service does not set it.
    func findKey(in service: YAMLNode) -> Span? {
      (section.map(service.section) ?? service).entries.first { $0.key == name }?.keySpan
    }
  }

  /// The settings that only ever apply to the unit's process.
  private static let processSettings: [Setting] = [
    Setting(name: ServiceKeys.environment.name),
    Setting(name: ServiceKeys.limits.name),
    Setting(name: ServiceKeys.runtimeDirectory.name),
    Setting(section: ServiceKeys.start, name: StartKeys.attempts.name),
    Setting(section: ServiceKeys.start, name: StartKeys.stopTimeout.name),
    Setting(section: ServiceKeys.unit, name: UnitKeys.service.name),
  ]

  /// Returns a finding for each setting that has no effect because the service's existing unit has no process.
  static func report(on template: ServiceTemplate) -> Report {
    var report = Report()
    guard let unit = template.fixed.existingUnit, !template.fixed.hasProcess else { return report }
    for setting in listSettingsThatNeedProcess(in: template.tree) {
      guard let keySpan = setting.findKey(in: template.tree) else { continue }
      report.add(
        Diagnostic(
          rule, "\(setting.path) has no effect, because \(unit.value) is not a service", at: keySpan,
          related: unit.span.map { [Label("existing-unit is here", at: $0)] } ?? [],
          help: makeHelp(for: setting, beside: unit.value)))
    }
    return report
  }

  /// Returns the settings that nothing but a process would use in this service, whether it sets them or not.
  private static func listSettingsThatNeedProcess(in service: YAMLNode) -> [Setting] {
    var settings = processSettings
    if service[ServiceKeys.reload]?.value(as: Grammar.boolean)?.value != false {
      settings.append(Setting(name: ServiceKeys.reload.name))
    }
    // A rollout waits this long for the health checks.
    if !service.contains(ServiceKeys.health) {
      settings.append(Setting(section: ServiceKeys.start, name: StartKeys.timeout.name))
    }
    // Tasks and `validate` get the directory and the secrets too.
    if service.contains(ServiceKeys.tasks) || service.contains(ServiceKeys.validate) { return settings }
    settings.append(Setting(name: ServiceKeys.workingDirectory.name))
    // With a `user` or a path, a secret is a file that the package can read. A secret's value is filled into such a file.
    if service.contains(ServiceKeys.user) || service.hasSecretValue { return settings }
    for credential in service.section(ServiceKeys.credentials).entries
    where !credential.value.contains(CredentialKeys.path) && !credential.value.contains(CredentialKeys.paths)
    {
      settings.append(Setting(section: ServiceKeys.credentials, name: credential.key))
    }
    return settings
  }

  /// Returns what to do about a setting that has no effect beside this unit.
  private static func makeHelp(for setting: Setting, beside unit: String) -> String {
    if setting.section?.name == ServiceKeys.credentials.name {
      return "give it a `path` at which the package reads it, or remove it"
    }
    let path = setting.path
    guard let dot = unit.lastIndex(of: ".") else { return "remove \(path)" }
    return switch unit[dot...] {
    case ".socket": "write `existing-unit: \(unit[..<dot]).service`, or remove \(path)"
    case ".timer":
      "remove \(path), or run the program yourself: write `replaces: [\(unit)]` in place of existing-unit, and a task with a `schedule`"
    default: "remove \(path), and put the setting into the package's own configuration with `files`"
    }
  }
}
