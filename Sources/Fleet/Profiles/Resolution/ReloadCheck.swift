internal import Diagnostics
internal import FleetModel

/// Finds the services that reload files which nothing has validated.
enum ReloadCheck {
  static let rule: Rule = .init(
    "PR161", "reload-without-validate", .note,
    finds: "A service with `reload` and without `validate`, on a node without NixOS.",
    why: """
      Many daemons report a successful reload after they have rejected a file, and keep their old settings. The \
      rollout then succeeds on all nodes, and the service fails at its next restart.
      """,
    example: "reload: true",
    instead: "validate: [/usr/sbin/nginx, -t]\nreload: true",
    ignoreWhen: "The reload itself fails for a bad file.")

  /// Returns a note for each such service of a node. NixOS cannot run `validate`, so its nodes get none.
  static func report(on node: Node) -> Report {
    var report = Report()
    guard !node.target.isNixOS else { return report }
    for service in node.services where service.validation.isEmpty {
      let reloadsFiles =
        service.files.contains { !$0.restarts } || service.directories.contains { !$0.restarts }
      guard let reload = service.reload, reloadsFiles else { continue }
      report.add(
        Diagnostic(
          rule,
          "\(service.name.value) reloads without `validate`, so a bad file may show only at its next restart",
          at: reload.span,
          help:
            "add `validate` with a command that checks the files, or remove `reload` to restart for each change"
        ))
    }
    return report
  }
}
