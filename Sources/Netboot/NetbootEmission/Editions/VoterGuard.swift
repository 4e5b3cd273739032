internal import Diagnostics
internal import FleetModel

/// Keeps orders from wiping two voters of a group at once. It asks the root alone, and no machine.
struct VoterGuard {
  private let edition: Edition
  private let before: MachineRecords
  /// Those that are armed or being installed.
  private let busy: [BootMachine]

  init(_ edition: Edition, from former: BootPlan, to plan: BootPlan) {
    (self.edition, before) = (edition, MachineRecords(of: former))
    busy = (plan.machines + plan.departed).filter { $0.order != nil || $0.history.content == .unfinished }
  }

  /// Refuses the orders where the fleet asks for that, and else says what they put at risk.
  func warnings() throws(CommandFailure) -> [String] {
    var warnings: [String: String] = [:]
    for machine in busy where machine.history.isInstalled && edition.orders[machine.identity] != nil {
      for group in groups(of: machine).subtracting(edition.interrupted).sorted() {
        let others: [String] = busy.filter {
          $0.fleet == machine.fleet && $0.node != machine.node && groups(of: $0).contains(group)
        }.map(condition)
        guard !others.isEmpty else { continue }
        let risk: String =
          "group \(group) may lose its quorum and its data: the installed voter \(machine.identity) would be wiped while "
          + others.joined(separator: ", and ")
        if ([machine] + before[machine]).contains(where: \.guardsGroups) {
          throw CommandFailure(
            status: .findings, message: "nothing was armed, as " + risk,
            help: "arm one voter at a time, each when the one before is installed and has joined again; "
              + "if the group's data may go, add --interrupt \(group)")
        }
        let key: String = "\(machine.fleet)/\(group)"
        warnings[key] = warnings[key] ?? risk + "; from `imagegen: 0.4.0`, this needs --interrupt \(group)"
      }
    }
    return warnings.values.sorted()
  }

  /// Either the checkout or the root may be the older one.
  private func groups(of machine: BootMachine) -> Set<Name> {
    Set(([machine] + before[machine]).flatMap(\.groups)).union(
      edition.groups.filter { $0.fleet == machine.fleet && $0.nodes.contains(machine.node) }.map(\.group))
  }

  private func condition(of machine: BootMachine) -> String {
    if edition.orders[machine.identity] != nil { return machine.identity + " would be armed too" }
    return machine.identity
      + (machine.history.content == .unfinished ? " has not finished its installation" : " is armed")
  }
}
