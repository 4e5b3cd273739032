internal import Building
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NixOSAnywhere
internal import Pipeline
internal import Profiles
internal import SecretStore

extension BuildCommand {
  /// Returns the lines that say how to use the `netboot` directories, or how to complete them.
  func makeBootAdvice(for images: BootImageSummary, of part: FleetSelection.Part, in session: Session)
    -> [String]
  {
    let fleet = part.context.fleet.name.value
    let directory = "\(session.out)/\(fleet)"
    func command(for nodes: [Name]) -> OfferedCommand {
      let operands = part.isByName ? nodes.sorted().map { "\(fleet)/\($0)" } : [fleet.description]
      return OfferedCommand(.build, operands + ["--boot-image"])
    }
    var lines: [String] = []
    if let first = images.bootable.first {
      let node = images.bootable.count == 1 ? first.description : "NODE"
      lines.append(
        "boot: serve \(directory)/\(node)/netboot over HTTP, let iPXE load \(node).ipxe, and log in as root")
      lines.append(
        "note: serve only that directory, as its neighbours hold keys, and stop once the machine is installed"
      )
    }
    if !images.withoutImage.isEmpty {
      lines.append(
        "note: `\(command(for: images.withoutImage))` adds the kernel and initrd that the netboot files load")
    }
    if !images.unsupported.isEmpty {
      let names = images.unsupported.sorted().map(\.description).abridged()
      let link = part.context.profiles.folder + "/netboot-aarch64"
      var step = "put a NixOS netboot image into \(link)"
      if let attribute = images.imageAttribute {
        step =
          "run `nix build \(shellWord("path:\(directory)/flake#\(attribute)")) --out-link \(shellWord(link))`"
      }
      lines.append(
        "note: the built-in boot image does not support aarch64; for \(names), \(step), "
          + "set `netboot: {image: {nixos: netboot-aarch64}}`, and run `\(command(for: images.unsupported))`")
    }
    if !images.withoutNetboot.isEmpty, writesBootImage {
      let names = images.withoutNetboot.sorted().map(\.description).abridged()
      lines.append("note: there is no boot image for \(names); to get one, set `outputs+: [netboot]`")
    }
    return lines
  }

  /// Returns the lines that show how nixos-anywhere installs the first NixOS node.
  ///
  /// A formed fleet gets none, as its nodes have data. Nor does a lab, as the command would reach the real machine.
  func makeInstallationAdvice(
    for outcome: FleetBuild.Outcome, of part: FleetSelection.Part, in session: Session
  ) -> [String] {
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
    if let installer = command.requiredInstaller {
      lines.append("note: first boot the machine into its own installer, which is \(installer) in the flake")
    }
    if isEncrypted {
      lines.append("note: the last command removes the decrypted secrets from \(session.out)")
    }
    if !outcome.bootImages.withoutNetboot.contains(command.nodeName) {
      let markInstalled = OfferedCommand(.bootInstalled, [node, "--to", Self.suggestedPXEDirectory])
      lines.append("then, if you have published the node: `\(markInstalled)` sends it to its disk")
    }
    if command.leavesHold { lines.append("then " + RestoreHold.nextStep(for: node)) }
    if outcome.installCommands.count > 1 {
      lines.append("note: `\(imagegen: .build, "\(fleet.name.value)/NODE")` prints this for another node")
    }
    return lines
  }
}
