internal import Diagnostics
internal import FleetModel
internal import NixEmission
internal import NodeUnits
internal import SystemdUnits
internal import UnitGraphs

/// Names of units, files and accounts that a node's operating system has already.
enum SystemNames {
  /// Services beside systemd's own without which the node cannot be reached or updated.
  private static let debianServices: Set = ["ssh.service", "sshd.service"]
  private static let nixosServices: Set = [
    "firewall.service", "nftables.service", "nix-daemon.service", "nix-gc.service", "nscd.service",
    "sshd.service",
  ]

  private static let nixosAccounts: Set = ["messagebus", "nobody", "nscd", "sshd"]
  /// Accounts of base-passwd and openssh-server, whose shell is nologin.
  private static let debianAccounts: Set = [
    "backup", "bin", "daemon", "games", "irc", "list", "lp", "mail", "man", "news", "nobody", "proxy", "sshd",
    "sync", "sys", "uucp", "www-data",
  ]

  static func report(on node: Node) -> Report {
    var report = unitNames(of: node)
    let name = node.name.value.description
    for service in node.services where node.target.isNixOS {
      for path in service.files.map(\.path) + service.pathEntries.filter({ $0.linkTarget != nil }).map(\.path)
      {
        guard let systemPath = SystemPath.containing(path.value.description), systemPath.kind == .reserved
        else {
          continue
        }
        report.add(
          Diagnostic(
            PipelineRules.takenBySystem, "NixOS writes \(path.value) itself", at: path.span,
            help: systemPath.advice, node: name))
      }
    }
    let users = [node.access.user] + node.access.users.map(\.name)
    for user in users where isSystemAccount(user.value.description, on: node) {
      report.add(
        Diagnostic(
          PipelineRules.takenBySystem, "user \(user.value) is a system account, which cannot log in",
          at: user.span,
          help: "use another name, such as admin", node: name))
    }
    return report
  }

  private static func isSystemAccount(_ user: String, on node: Node) -> Bool {
    if node.target.isNixOS {
      return nixosAccounts.contains(user) || user.hasPrefix("systemd-") || user.hasPrefix("nixbld")
    }
    // On a host that somebody else installs, the account may have a shell.
    return node.outputs.contains(.netboot) && debianAccounts.contains(user)
  }

  /// A unit in /etc/systemd/system takes the place of the one that systemd ships; two services cannot be
  /// one unit.
  static func unitNames(of node: Node) -> Report {
    var report = Report()
    let services = node.target.isNixOS ? nixosServices : debianServices
    var owners: [String: (name: Name, span: Span?)] = [:]
    for service in node.services {
      for task in service.tasks {
        let unit = service.unitName(of: task) + ".service"
        guard let span = task.schedule?.span,
          owners.updateValue((service.name.value, span), forKey: unit) != nil
            || node.services.contains(where: { $0.unit == unit })
        else { continue }
        report.add(
          Diagnostic(
            PipelineRules.unitNameTaken, "\(unit) is already another unit", at: span, help: "rename the task")
        )
      }
    }
    owners = [:]
    for service in node.services where !service.isFilesOnly {
      let unit = service.unitFileName
      let isStock =
        service.existingUnit == nil
        && (UnitName(unit).map(StockKnowledge.standard.has) == true || services.contains(unit))
      let place = (service.existingUnit ?? service.unitName).span
      let owner = owners.updateValue((service.name.value, place), forKey: unit)
      guard isStock || owner != nil else { continue }
      report.add(
        Diagnostic(
          PipelineRules.unitNameTaken,
          owner.map { "\(unit) is already the unit of \($0.name)" } ?? "\(unit) is a system unit",
          at: place ?? service.name.span,
          related: owner?.span.map { [Label("the other one is here", at: $0)] } ?? [],
          help:
            "set a different \(service.existingUnit == nil ? "unit-name" : "existing-unit") for \(service.name.value)",
          node: node.name.value.description))
    }
    return report
  }
}
