public import Diagnostics
internal import FleetModel
internal import NodeDescriptions
internal import SystemdUnits

extension NodeModules {
  /// All findings about the node's modules. They are printed only if that is needed to find something.
  public var findings: Report {
    var report = loginFindings
    report.merge(HardwareCheck.report(on: node))
    report.merge(InstallCheck.report(on: node))
    report.merge(KexecCheck.report(on: node))
    report.merge(OwnDiskCheck.report(on: node, plan: plan))
    report.merge(InterpreterCheck.report(on: node))
    report.merge(ProgramPathCheck.report(on: node, units: units))
    report.merge(SystemPathCheck(node: node, units: units, contents: contents).report)
    report.merge(OwnModuleCheck(self).report)
    report.merge(network.findings)
    report.merge(nodeServices.programFindings)
    for unit in units where !UnitOptions.canExpress(unit) {
      report.add(
        Diagnostic(
          .unitNotForNixOS, "\(unit.name) cannot be expressed as a NixOS option", at: node.name.span,
          help: "define it in your own Nix module", unit: unit.name, node: node.name.value.description))
    }
    // Printing fails for a NUL. A profile cannot contain one, but a file can.
    if contents.values.contains(where: { $0.contains(0) }) {
      report.merge(files(release: ReleaseDescription()).report)
    }
    return report
  }

  private var loginFindings: Report {
    let (name, user, admins) = (node.name, node.access.user.value, node.access.admins)
    guard node.access.authorizedKeys.isEmpty, !admins.contains(where: { $0.name.value == user }) else {
      return Report()
    }
    return Report(
      Diagnostic(
        .noAuthorizedKey,
        "\(name.value) has no ssh key that may log in\(admins.isEmpty ? "" : " as \(user)")",
        at: name.span,
        help: (admins.first.map { "set `user: \($0.name.value)` under `access`, or " } ?? "")
          + "add an operator's public key to `authorized-keys` under `access`",
        node: name.value.description))
  }
}
