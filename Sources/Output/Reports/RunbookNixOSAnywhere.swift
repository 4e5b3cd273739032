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
    for node in nodes {
      guard let link = node.linkLostAfterKexec else { continue }
      page.paragraph(
        "NixOS's kexec installer does not restore the link `\(link.name.value)` of \(node.name.value); see `imagegen explain NX053`."
      )
    }
  }
}
