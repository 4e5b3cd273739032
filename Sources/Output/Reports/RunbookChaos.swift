import Encodings
import FleetModel

/// What the fleet must stand, and what it must refuse.
struct RunbookChaos {
  let facts: RunbookFacts

  func write(to page: inout Markdown) {
    guard !facts.groups.isEmpty else { return }
    page.heading(2, "Chaos drill")
    for group in facts.groups { write(group, &page) }
  }

  private func write(_ group: QuorumGroup, _ page: inout Markdown) {
    let voters = facts.voters(of: group)
    let tolerance = group.voters.count - group.majority
    guard tolerance > 0 else {
      return page.paragraph("**\(group.name.value)**: The group tolerates no failure.")
    }
    page.paragraph(
      """
      **\(group.name.value)** must keep serving without \(tolerance) of \(group.voters.count) voters, and fail \
      closed without \(tolerance + 1). The second half of this drill is an outage.
      """)
    guard voters.count == group.voters.count,
      let service = voters[0].services.first(where: { $0.name.value == group.service.value })
    else { return }
    // A health check does not show it: NATS, for one, calls itself healthy without a quorum.
    guard let task = service.tasks.first(where: { $0.trigger == .drill }) else {
      return page.paragraph(
        "For its commands, give \(service.name.value) a task with `when: drill` that writes and reads.")
    }
    let check = voters[0].run(task, of: service)
    let others = voters.suffix(tolerance + 1)
    let stop = others.map { $0.run("systemctl stop \(shellWord(service.startedUnit))") }
    // Services that require the stopped one have stopped with it.
    let start = others.map { $0.run("systemctl start --no-block multi-user.target") }
    let wait = "until \(check); do sleep 2; done"
    page.commands(Array(stop.dropLast()) + [wait] + Array(stop.suffix(1)) + ["! \(check)"] + start + [wait])
  }
}
