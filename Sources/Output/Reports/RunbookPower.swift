internal import Diagnostics
import FleetModel

/// The commands of a fleet whose machines have BMCs.
struct RunbookPower {
  private let facts: RunbookFacts
  private let controls: [PowerControl]
  private var fleet: Name { facts.fleet.name.value }

  /// `nil` if no node has a BMC.
  init?(facts: RunbookFacts) {
    (self.facts, controls) = (facts, facts.known.compactMap(\.power))
    guard !controls.isEmpty else { return nil }
  }

  /// The programs that talk to the BMCs.
  var clients: [String] { Set(controls.map { $0.interface == .redfish ? "curl" : "ipmitool" }).sorted() }

  var passwordCommands: [String] {
    controls.map(\.secret).filter(\.kind.value.isGiven).map { $0.command(in: fleet, on: nil).anywhere }
  }

  /// For a fleet that has not formed, and whose boot server runs.
  func writeInstallation(to page: inout Markdown) {
    let nodes: [Node] = facts.known.filter(\.installsFromNetwork)
    let operands: String =
      nodes.count == facts.known.count ? fleet.description : nodes.map(\.operand).joined(separator: " ")
    page.paragraph(
      """
      **Installing wipes the disks.** This command switches the machines on, checks that they fit, installs them and \
      deploys. It asks before it wipes, and before it trusts a key. If it stops, run it again: it leaves installed \
      machines alone.
      """)
    page.commands([installation(of: operands)])
  }

  func write(to page: inout Markdown) {
    page.heading(2, "Power")
    page.commands(["imagegen power status \(fleet)"])
    page.list([
      "`imagegen power on \(fleet)/NODE` switches a machine on.",
      "`imagegen power off \(fleet)/NODE` asks its system to shut down; `--hard` cuts the power.",
      "`imagegen power reset \(fleet)/NODE` restarts a machine that hangs.",
    ])
    guard facts.bootsFromNetwork else { return }
    page.paragraph("When new machines arrive, a table of them is enough:")
    page.list([
      "`imagegen import csv FILE profiles/\(fleet)` writes their node files.",
      "`imagegen secrets \(fleet)` creates their secrets.",
      "`\(installation(of: "\(fleet)/NODE"))` **wipes** and installs the machines that you name.",
    ])
  }

  private func installation(of operands: String) -> String {
    "imagegen install \(operands) --from /srv/pxe"
      + (facts.nodes.contains(where: \.getsNixOS) ? " --kexec kexec.tar.gz" : "")
  }
}
