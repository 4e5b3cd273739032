internal import Diagnostics
internal import FleetModel

/// Checks what a node's containers need of it.
enum ContainerCheck {
  static let storedSecret: Rule = Rule(
    "FL113", "secret-in-podman-store", .warning,
    finds:
      "A secret in a container's variable, on a node whose Podman may be older than 4.4, such as that of Debian 12.",
    why:
      "That Podman writes the variables of a container to /var/lib/containers, where a backup of the disk finds them.",
    example: "environment: {POSTGRES_PASSWORD: {secret-value: password}}",
    instead: "environment: {POSTGRES_PASSWORD_FILE: {secret: password}}",
    ignoreWhen:
      "The image cannot read a file, and /var/lib/containers is as well protected as the node's other secrets."
  )

  static func report(on node: Node) -> Report {
    var report: Report = Report()
    for service in node.services {
      guard let container = service.container else { continue }
      let name: Name = service.name.value
      if node.target.known == .ubuntu2204 {
        report.add(
          Diagnostic(
            FleetRules.unfitForDistribution, "container needs Podman 4.3, and Ubuntu 22.04 has 3.4",
            at: container.origin.span, help: "run \(name) on Ubuntu 24.04, or on Debian 12 or later"))
      }
      let mounted: [Sourced<String>] =
        service.state.flatMap { state in
          [state.path] + (state.mountPoint.map { [$0.map(\.description)] } ?? [])
        }
        + (service.writablePaths + service.files.map(\.path) + service.directories.map(\.path)).map {
          $0.map(\.description)
        }
      for path in mounted where path.value.contains(":") {
        report.add(
          Diagnostic(
            FleetRules.unfitForDistribution, "Podman cannot mount \(path.value), as it has a colon",
            at: path.span,
            help: "choose another path"))
      }
      if !node.target.hasTransientContainers, let first = service.allSecretVariables.first {
        report.add(
          Diagnostic(
            storedSecret,
            "the Podman of \(node.target.known?.title ?? "this system") may write the secret in \(first.name) to its store on the disk",
            at: container.origin.span,
            help:
              "pass its file with {secret: NAME}, as in \(first.name)_FILE; or use Debian 13 or Ubuntu 24.04")
        )
      }
    }
    return report
  }
}
