internal import Diagnostics
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// A distribution that is there already: its releases are bundles, and `imagegen-install` does the work.
struct BundleSystem: NodeSystem {
  let output = Output.bundle
  let unknownRelease = "no bundle"
  let isWholeSystem = false
  let needsInstaller = true
  let releasePlaces: [String] = ["/etc/imagegen", "/var/lib/imagegen", "/var/lib/imagegen/releases"]
  let isDescribedByScripts: Bool = false
  let mayUseStandardPort: Bool = false
  let arrayObstacle: String? = nil
  let bootLoaderHelp: String =
    "format its ESP, correct /etc/fstab, and run `imagegen-update-boot` (for BIOS: `grub-install NEW`)"

  func sudoHelp(adding line: String) -> String {
    "add `\(line)` to /etc/sudoers.d/imagegen on the node, where no later file may have another rule for that user"
  }
  func grantedLogins(of node: Node) -> [Admin] { node.logins }
  func taskPreparation(for service: Service) -> [String] { [] }
  func upgradeHelp(for node: Name, _ next: NextCommands) -> String { "leave it out with --without \(node)" }

  /// The installer compares distribution and version itself.
  func runs(on answer: NodeAnswer) -> Bool { answer.systemID != KnownSystem.nixos.id }
  let wrongMachineHelp = "check access: {ssh: …} and the node's addresses"
  func stuckHelp(_ next: NextCommands) -> String { "fix the cause, then run `\(next.again)`" }

  /// Keys only go where there are none: changing whom a node trusts is the operator's act.
  func files(for node: DeploymentNode, _ answer: NodeAnswer, _ supplies: Supplies) -> [Supplies.File] {
    // The pinned host key says which node a bare machine is, whatever its provider has named it.
    let name = Supplies.File(path: "/etc/imagegen/node", bytes: Array((node.identity + "\n").utf8))
    return (answer.status?.release == nil ? [name] : []) + (answer.hasKeys ? [] : supplies.keys)
  }

  func release(in directory: String) -> BuiltRelease? { BuiltRelease(node: directory) }
  func release(of node: Name, in flake: FleetFlake) -> BuiltRelease? { nil }

  func buildFindings(of node: DeploymentNode, _ next: NextCommands) -> Report {
    guard node.release == nil else { return Report() }
    return node.finding(
      RolloutRules.secrets, "has no bundle in the output directory", help: "run `\(next.command(.build))`")
  }

  func keptReleases(on node: DeploymentNode, _ answer: NodeAnswer, _ supplies: Supplies?, _ shell: NodeShell)
    async -> [RollbackTarget]?
  {
    let installer = supplies.flatMap { $0.replacesInstaller(of: answer) ? $0.installer : nil }
    return try? await shell.keptBundles(asking: installer ?? [], on: node.host)
  }

  /// The installer that would install the release is asked, not the one that the node has now: an earlier one refuses
  /// what is new in a manifest.
  func preview(
    of step: DeploymentStep, _ choices: DeploymentChoices, _ supplies: Supplies?, _ shell: NodeShell
  )
    async -> NodePreview?
  {
    guard let answer = step.answer, answer.status?.isInterrupted != true, step.node.release?.isSigned == true,
      let head = try? step.node.release?.head()
    else { return nil }
    var question = NodePreview.Question(head: head, options: choices.waivers(for: step))
    if let supplies {
      if supplies.replacesInstaller(of: answer) { question.installer = supplies.installer }
      if !answer.hasKeys || !answer.trust.trusted.isDisjoint(with: supplies.formerKeys) {
        question.keys = supplies.keys.map(\.bytes)
      }
    } else if answer.installerVersion.map({ $0 < Supplies.version }) ?? true || !answer.hasKeys {
      return nil
    }
    return try? await shell.preview(question, on: step.node.host)
  }

  func updater(for order: UpdateOrder) -> any NodeUpdater {
    BundleUpdater(order: order)
  }
}
