internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Reports the settings for a service's process where its `existing-unit` is a timer, a socket or another unit without one.
enum ProcessSettingCheck {
  static let rule: Rule = .init(
    "PR173", "setting-without-process", since: "0.6.0",
    finds:
      "A setting for a process, such as `environment` or `limits`, beside an `existing-unit` that is no service.",
    why: """
      A timer, socket, path or mount does not pass such settings to the service that it starts, and a release changes \
      only the units that it names. It is a warning unless fleet.yaml says `imagegen: 0.6.0` or later.
      """,
    example: "existing-unit: cups.socket\nenvironment: {LANG: C.UTF-8}",
    instead: "existing-unit: cups.service\nenvironment: {LANG: C.UTF-8}")

  private static let processKeys: [[String]] = [
    ["environment"], ["limits"], ["runtime-directory"], ["start", "attempts"], ["start", "stop-timeout"],
    ["unit", "Service"],
  ]

  static func report(on template: ServiceTemplate, compatibility: Compatibility) -> Report {
    guard let unit = template.fixed.existingUnit, !template.fixed.hasProcess else { return Report() }
    return idleEntries(in: template.tree).reduce(into: Report()) { report, idle in
      report.add(
        Diagnostic(
          rule, "\(idle.path) has no effect, because \(unit.value) is not a service", at: idle.entry.keySpan,
          related: unit.span.map { [Label("existing-unit is here", at: $0)] } ?? [],
          help: help(removing: idle.path, beside: unit.value), severity: compatibility.severity(of: rule)))
    }
  }

  private static func idleEntries(in service: YAMLNode) -> [(path: String, entry: YAMLEntry)] {
    var keys = processKeys
    if service["reload"]?.scalarText.flatMap(Grammar.truth) != false { keys.append(["reload"]) }
    // A rollout waits this long for the health checks.
    if service["health"] == nil { keys.append(["start", "timeout"]) }
    // Tasks and `validate` get the directory and the secrets too.
    if service["tasks"] == nil, service["validate"] == nil {
      keys.append(["working-directory"])
      // With a `user` or a path, a secret is a file that the package can read. A value is filled into one.
      let areDelivered = service["user"] != nil || service.hasSecretValue
      for credential in service["credentials"]?.entries ?? []
      where !areDelivered && credential.value["path"] == nil && credential.value["paths"] == nil {
        keys.append(["credentials", credential.key])
      }
    }
    return keys.compactMap { path in
      let parent = path.dropLast().reduce(Optional(service)) { $0?[$1] }
      return parent?.entries.first { $0.key == path.last }.map { (path.joined(separator: "."), $0) }
    }
  }

  private static func help(removing path: String, beside unit: String) -> String {
    if path.hasPrefix("credentials.") {
      return "give it a `path` at which the package reads it, or remove it"
    }
    guard let dot = unit.lastIndex(of: ".") else { return "remove \(path)" }
    return switch unit[dot...] {
    case ".socket": "write `existing-unit: \(unit[..<dot]).service`, or remove \(path)"
    case ".timer":
      "remove \(path), or run the program yourself: write `replaces: [\(unit)]` in place of existing-unit, and a task with a `schedule`"
    default: "remove \(path), and put the setting into the package's own configuration with `files`"
    }
  }
}
