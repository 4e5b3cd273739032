internal import Deployment
internal import Diagnostics
internal import FleetModel
internal import NixOSAnywhere
internal import Pipeline
internal import Profiles
internal import SecretStore

extension BuildCommand {
  /// Checks the selected nodes of a fleet with its own flake, says how to go on, and returns the findings.
  func describeOwnFlake(of part: FleetSelection.Part, among selection: FleetSelection, in session: Session)
    throws -> Report
  {
    let fleet = part.context.fleet
    let name = fleet.name.value
    if writesBootImage || writesSecrets, selection.parts.allSatisfy(\.context.fleet.hasOwnFlake) {
      let publish = OfferedCommand(.publish, [name.description, "--to", Self.suggestedPXEDirectory])
      throw CommandFailure.usage(
        "\(writesBootImage ? "--boot-image" : "--extra-files") has no effect, because \(name) has its own `flake`",
        help: writesBootImage
          ? "run `\(publish)` for a boot image" : "pass your files to `\(imagegen: .install)`")
    }
    var report = FleetChecking.report(on: part.nodes, in: part.context)
    session.tell(
      "\(name) has its own flake: nothing to generate; `\(imagegen: .deploy)` has Nix build its systems")
    // The nodes of a formed fleet have data, and in a lab the command would reach the real machine.
    guard !fleet.formed.value, Session.lab == nil, !report.hasErrors,
      let directory = part.context.profiles.ownFlake?.value,
      let node = part.nodes.min().flatMap({ FleetLoading.node($0, in: part.context).value?.node })
    else { return report }
    let flake = OwnFlake(
      directory: directory, secretsDirectory: session.secrets.path, outputDirectory: session.out)
    let reference = flake.reference(to: node)
    report.merge(reference.report)
    guard let reference = reference.value else { return report }
    for line in makeInstallationAdvice(for: node, from: reference, hasOthers: part.nodes.count > 1) {
      session.tell("  " + line)
    }
    return report
  }

  private func makeInstallationAdvice(for node: Node, from reference: String, hasOthers: Bool) -> [String] {
    var lines = [
      "install: this \(NixOSAnywhereCommand.warning):",
      "  " + NixOSAnywhereCommand.shellLine(installing: node, from: reference),
      "note: it checks no disk, and wipes whichever your flake names; "
        + "`\(imagegen: .install, node.identity)` checks them first",
      "note: it brings no keys, so add --disk-encryption-keys for an encrypted disk, and --extra-files for a host key",
    ]
    if node.outputs.contains(.netboot) {
      let markInstalled = OfferedCommand(.bootInstalled, [node.identity, "--to", Self.suggestedPXEDirectory])
      lines.append("then, if you have published the node: `\(markInstalled)` sends it to its disk")
    }
    if hasOthers {
      lines.append("note: `\(imagegen: .build, "\(node.fleet)/NODE")` prints this for another node")
    }
    return lines
  }
}
