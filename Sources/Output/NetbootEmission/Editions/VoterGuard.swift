internal import Diagnostics
internal import FleetModel

/// Keeps orders from wiping two voters of a group at once. It asks the root alone, and no machine.
struct VoterGuard {
  private let edition: Edition
  private let before: MachineRecords
  /// Those that are armed, being installed, or held in the boot image.
  private let busy: [BootMachine]

  init(_ edition: Edition, from former: BootPlan, to plan: BootPlan) {
    (self.edition, before) = (edition, MachineRecords(of: former))
    busy = (plan.machines + plan.departed).filter { $0.mayLoseSystem || $0.history.bootsImage }
  }

  /// Refuses an order for an installed voter while another voter of its group is busy.
  func validate() throws(CommandFailure) {
    for machine in busy where machine.history.isInstalled && edition.orders[machine.identity] != nil {
      for group in groups(of: machine).subtracting(edition.interrupted).sorted() {
        let others = busy.filter {
          $0.fleet == machine.fleet && $0.node != machine.node && groups(of: $0).contains(group)
        }
        guard !others.isEmpty else { continue }
        let risk: String =
          "group \(group) may lose its quorum and its data: the installed voter \(machine.identity) would be wiped while "
          + others.map(condition).joined(separator: ", and ")
        let firstStep =
          others.contains(where: \.mayLoseSystem)
          ? "arm one voter at a time, each when the one before is installed and has joined again; "
          : "let the other voters boot from their disks with `boot installed` first; "
        throw CommandFailure(
          status: .findings, message: "nothing was armed, as " + risk,
          help: firstStep + "if the group's data may go, add --interrupt \(group)")
      }
    }
  }

  /// Either the checkout or the root may be the older one.
  private func groups(of machine: BootMachine) -> Set<Name> {
    Set(([machine] + before[machine]).flatMap(\.groups)).union(
      edition.groups.filter { $0.fleet == machine.fleet && $0.nodes.contains(machine.node) }.map(\.group))
  }

  private func condition(of machine: BootMachine) -> String {
    if edition.orders[machine.identity] != nil { return machine.identity + " would be armed too" }
    guard machine.mayLoseSystem else { return machine.identity + " is held in the boot image" }
    return machine.identity
      + (machine.history.content == .unfinished ? " has not finished its installation" : " is armed")
  }
}

extension BootMachine {
  fileprivate var mayLoseSystem: Bool { order != nil || history.content == .unfinished }
}
