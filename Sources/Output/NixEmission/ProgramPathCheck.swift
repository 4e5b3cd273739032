internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// Commands that name a program where other distributions have it. NixOS has only /bin/sh and /usr/bin/env there.
enum ProgramPathCheck {
  static func report(on node: Node, units: [UnitFile]) -> Report {
    var report = Report()
    func check(_ path: String, at span: Span?) {
      guard isAbsent(path), !node.services.contains(where: { provides($0, path) }) else { return }
      let name = path.split(separator: "/").last ?? ""
      report.add(
        Diagnostic(
          .programOutsideStore, "NixOS has no \(path)", at: span ?? node.name.span,
          help: "write \(Programs.profilePath(String(name))), and add its package to `packages`",
          node: node.name.value.description))
    }
    for section in units.lazy.flatMap(\.sections) {
      for directive in section.directives where isCommand(directive.key) {
        for command in ExecCommand.parse(directive.value).commands {
          check(command.program, at: directive.origin.span)
        }
      }
    }
    for service in node.services {
      for case .command(let words)? in [service.health.live?.kind, service.health.ready?.kind] {
        if let program = words.first { check(program.value, at: program.span) }
      }
    }
    return report
  }

  private static func isCommand(_ key: String) -> Bool {
    key.utf8.starts(with: "Exec".utf8) && key != "ExecPaths" && key != "ExecSearchPath"
  }

  private static func isAbsent(_ path: String) -> Bool {
    ["/bin/", "/sbin/", "/usr/"].contains { path.utf8.starts(with: $0.utf8) } && path != "/bin/sh"
      && path != "/usr/bin/env"
  }

  /// A program without a package has a finding of its own, NX006.
  private static func provides(_ service: Service, _ path: String) -> Bool {
    service.files.contains { $0.path.value.description == path }
      || service.programs.contains { $0.nix == nil && $0.path.value.description == path }
  }
}
