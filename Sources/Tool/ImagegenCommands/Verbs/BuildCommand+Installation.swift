internal import Building
internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import NixOSAnywhere
internal import Pipeline
internal import Profiles
internal import SecretStore

extension BuildCommand {
  /// Returns the lines that show how nixos-anywhere installs the first NixOS node.
  ///
  /// A formed fleet gets none, as its nodes have data. Nor does a lab, as the command would reach the real machine.
  static func installationAdvice(
    for outcome: FleetBuild.Outcome, of part: FleetSelection.Part, session: Session
  )
    -> [String]
  {
    let fleet = part.context.fleet
    guard !fleet.formed.value, Session.lab == nil,
      let command = outcome.installCommands.min(by: { $0.nodeName < $1.nodeName })
    else { return [] }
    let node = "\(fleet.name.value)/\(command.nodeName)"
    let isEncrypted = session.secrets.folder(of: fleet.name.value).isSealed
    // With `&&`, a pasted block never installs a node without its secrets.
    var steps: [String] = []
    if outcome.secrets.missing > 0 { steps.append("\(imagegen: .secrets, fleet.name.value) &&") }
    if outcome.secrets.missing > 0 || outcome.secrets.withheld > 0 {
      steps.append("\(OfferedCommand(.build, isEncrypted ? [node, "--extra-files"] : [node])) &&")
    }
    steps.append(command.shellLine(outputDirectory: session.out))
    if isEncrypted { steps.append("\(imagegen: .build, node)") }

    var lines = ["install: this \(NixOSAnywhereCommand.warning):"] + steps.map { "  " + $0 }
    if isEncrypted {
      lines.append("note: the last command removes the decrypted secrets from \(session.out)")
    }
    if !outcome.bootImages.withoutNetboot.contains(command.nodeName) {
      let markInstalled = OfferedCommand(.bootInstalled, [node, "--to", suggestedPXEDirectory])
      lines.append("then, if you have published the node: `\(markInstalled)` sends it to its disk")
    }
    if command.leavesHold { lines.append("then " + RestoreHold.nextStep(for: node)) }
    if outcome.installCommands.count > 1 {
      lines.append("note: `\(imagegen: .build, "\(fleet.name.value)/NODE")` prints this for another node")
    }
    return lines
  }
}
