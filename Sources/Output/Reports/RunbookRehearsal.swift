import FleetModel

/// The installation of a small NixOS fleet on QEMU machines that share one segment.
struct RunbookRehearsal {
  private let fleet: Name
  private let nodes: String

  /// `nil` unless all nodes can be installed together, from the one network that `serve --segment` has.
  init?(facts: RunbookFacts) {
    let roster: [NodeEntry] = facts.fleet.roster
    guard !facts.fleet.formed.value, (1...RunbookFacts.listLimit).contains(roster.count),
      facts.nodes.count == roster.count, facts.joining.isEmpty,
      Set(roster.flatMap { $0.addresses.map { "\($0.network)" } }).count == 1,
      facts.nodes.allSatisfy({ node in
        node.getsNixOS && node.outputs.contains(.netboot) && node.outputs.contains(.vm)
          && node.access.jump == nil
          && node.target.architecture.value == .x86_64
      })
    else { return nil }
    fleet = facts.fleet.name.value
    nodes = facts.nodes.map(\.name.value.description).joined(separator: " ")
  }

  func write(to page: inout Markdown) {
    page.heading(3, "On virtual machines")
    page.paragraph(
      """
      In place of real machines, you can use QEMU, which needs no root. The machines share a private network, the \
      *segment*, which has no way to the internet. So build their systems first:
      """)
    let build: String = "path:out/\(fleet)/flake#nixosConfigurations.$node.config.system.build"
    page.commands([
      "imagegen build \(fleet)", "for node in \(nodes); do",
      "  nix --extra-experimental-features 'nix-command flakes' build --no-link \\",
      "    \"\(build).toplevel\" \\", "    \"\(build).diskoScript\"", "done",
    ])
    page.paragraph(
      """
      Start a boot server and the machines in the background. Their disks and the logs of their consoles are in `vms/`. \
      If you have KVM, add `--accel kvm` to `launch`.
      """)
    page.commands([
      "imagegen publish \(fleet) --to pxe", "imagegen boot arm \(fleet) --to pxe --yes",
      "imagegen serve --from pxe --segment 230.0.0.1:1234 &", "for node in \(nodes); do",
      "  out/\(fleet)/$node/vm/launch --create --state vms --serial file:vms/$node.log &", "done",
    ])
    page.paragraph(
      """
      Wait until the machines have booted. Then install them from inside the segment, with the host keys that their \
      consoles show, and let the boot server note that they are installed:
      """)
    page.commands([
      "for node in \(nodes); do", "  until grep -qs IMAGEGEN-READY vms/$node.log; do sleep 5; done", "done",
      "imagegen serve --from pxe --exec -- imagegen install \(fleet) --kexec kexec.tar.gz --yes \\",
      "  $(grep -aho 'HOSTKEY [^ ]*=SHA256:[A-Za-z0-9+/]*' vms/*.log | sed 's/^HOSTKEY/--pin/')",
      "imagegen boot reports pxe/state/serve/http.log --to pxe",
    ])
    page.paragraph(
      """
      In the rest of this runbook, put `imagegen serve --exec --` before each command that reaches these machines, and \
      build the systems as above before you deploy a change. `kill $(jobs -p)` stops the machines and the boot server.
      """)
  }
}
