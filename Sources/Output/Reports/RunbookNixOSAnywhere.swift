internal import FleetModel
internal import NixOSAnywhere

/// The section on installing the nodes of a new fleet with plain nixos-anywhere.
struct RunbookNixOSAnywhere {
  private let fleet: Name
  private let nodes: [Node]

  /// Returns `nil` if nixos-anywhere can install no node.
  init?(facts: RunbookFacts) {
    fleet = facts.fleet.name.value
    nodes = Array(facts.known.filter { $0.getsNixOS && $0.isInGeneratedFlake }.prefix(RunbookFacts.listLimit))
    guard !nodes.isEmpty else { return nil }
  }

  func write(to page: inout Markdown) {
    page.heading(3, "With nixos-anywhere")
    page.paragraph(
      """
      This way needs no boot server. Each machine runs a Linux that lets root log in over ssh, or has booted the image of \
      `imagegen build \(fleet)/NODE --boot-image`. **nixos-anywhere \(NixOSAnywhereCommand.warning).** \
      So replace a voter only with `imagegen install`.
      """)
    let installations = nodes.compactMap { NixOSAnywhereCommand(for: $0)?.shellLine(outputDirectory: "out") }
    page.commands(
      [
        "imagegen build \(fleet) --extra-files &&", installations.joined(separator: " &&\n"),
        "imagegen build \(fleet)",
      ])
    page.paragraph(
      """
      With an encrypted store, the first build writes the decrypted secrets to `out`, and the last one removes them. \
      `imagegen build \(fleet)/NODE` prints the commands for any single node.
      """)
    let netbootNodes = nodes.filter { $0.outputs.contains(.netboot) }.map { "\(fleet)/\($0.name.value)" }
    if !netbootNodes.isEmpty {
      page.paragraph(
        """
        An installed machine still asks the network first. If you have published it to a boot server, send it to its \
        disk, and restart it if it already waits in the boot image:
        """)
      page.commands(netbootNodes.map { "imagegen boot installed \($0) --to /srv/pxe" })
    }
    let heldNodes = nodes.filter { RestoreHold(of: $0) != nil }.map { "\(fleet)/\($0.name.value)" }
    if !heldNodes.isEmpty {
      page.paragraph(
        """
        The services with data wait until you run `imagegen deploy \(heldNodes.joined(separator: " ")) --start-empty`. \
        On a machine that replaces another one, pass `--restore` instead.
        """)
    }
    for node in nodes {
      guard let installer = node.requiredInstaller else { continue }
      page.paragraph(
        "Boot \(node.name.value) into its own installer first, which is `\(installer)` in the flake.")
    }
    for node in nodes {
      guard let link = node.linkLostAfterKexec else { continue }
      page.paragraph(
        "NixOS's kexec installer does not restore the link `\(link.name.value)` of \(node.name.value); see `imagegen explain NX053`."
      )
    }
  }
}
