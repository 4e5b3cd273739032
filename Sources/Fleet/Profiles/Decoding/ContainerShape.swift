internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Which keys fit a service with `container`.
enum ContainerShape {
  private static let keys: KeySelection = KeySelection(
    "service", "container", "description", "documentation", "unit-name", "parameters", "packages", "replaces",
    "replaces-packages", "command", "start.type", "start.notifies", "start.estimate", "start.timeout",
    "start.stop-timeout", "start.restart", "start.restart-delay", "start.attempts", "requires", "wants",
    "after", "ports.*.tcp",
    "ports.*.udp", "ports.*.network", "ports.*.from", "state", "writes", "has-data", "working-directory",
    "credentials",
    "environment", "limits", "files.*.path", "files.*.mode", "files.*.toml", "files.*.json", "files.*.env",
    "files.*.text", "files.*.source", "files.*.build", "files.*.exclude", "files.*.fill", "validate",
    "health",
    "join", "setup", "tasks", "posture", "unit")

  /// By the last part of a key.
  private static let remedies: [String: String] = [
    "user": "move it into `container`, where it names a user of the image",
    "sandbox": "remove it: Podman confines the container, and `container.capabilities` gives it more rights",
    "reload": "remove it: a container sees changed files only after a restart",
    "environment-file": "move its entries to `environment`",
    "runtime-directory": "remove it: the container has a /run of its own; share a directory with `writes`",
    "try-first": "remove it: `validate` can try the image in a container of its own before the switch",
    "socket": "remove it: the container opens its port itself",
    "instances": "write a service for each instance",
    "owner": "remove it: every user in the container can read the file",
    "keep": "remove it, and let the container copy the file to its `state`",
  ]

  static func report(on service: YAMLNode) -> Report {
    var report: Report = Report()
    guard let container = service["container"] else {
      for case let place? in service.named("state").map({ $0.node["at"] }) {
        report.add(
          Diagnostic(
            ProfileRules.contradiction, "at only works with container", at: place.span,
            help: "remove it: a program finds the directory at {state: NAME}"))
      }
      return report
    }
    var refused: [(path: String, span: Span, help: String)] = keys.split(service).others.map { key in
      (
        key.path, key.span,
        remedies[String(key.path.split(separator: ".").last ?? "")] ?? "remove \(key.path)"
      )
    }
    if let type = service["start"]?["type"], type.scalarText == StartPolicy.Kind.forking.rawValue {
      refused.append(("type: forking", type.span, "remove it, and keep the program in the foreground"))
    }
    for (path, span, help) in refused {
      report.add(
        Diagnostic(
          ProfileRules.exclusiveKeys, "\(path) and container cannot be combined", at: span,
          related: [Label("container is here", at: container.span)], help: help))
    }
    return report
  }
}
