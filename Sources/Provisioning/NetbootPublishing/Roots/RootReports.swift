internal import BootRoots
public import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import SecretStore

/// What machines report. Only this ends expired orders, as only this has seen which of them are claimed.
extension LocalRoot {
  /// Nodes that reported the end of their installation, by the very nonce that they are armed with, boot from their
  /// disks from now on. Anybody may write into the log by asking the server.
  ///
  /// - Returns: `nil` if nothing has changed.
  public nonisolated(nonsending) func take(reports log: String) async throws(CommandFailure) -> RootOutcome? {
    let now: Int = HostClock.secondsSince1970
    guard RootReading.isRoot(path) else { throw Self.absence(of: name) }
    return try await take(text: RequestLog.read(log), readAt: now)
  }

  /// Takes the reports of a log and of what is added to it, across rotations, until the process is ended.
  ///
  /// - Parameter failed: Gets what went wrong; the same lines are tried again.
  public nonisolated(nonsending) func follow(
    reports log: String, changed: (RootOutcome) -> Void, failed: (CommandFailure) -> Void
  ) async throws(CommandFailure) -> Never {
    guard RootReading.isRoot(path) else { throw Self.absence(of: name) }
    var tail: LogTail = try LogTail(log)
    var served: ServedRoot
    do throws(HostError) { served = try ServedRoot(path) } catch { throw .environment(error) }
    // A later question for a passphrase would keep an installed machine armed until an operator answers it.
    for fleet in Set(served.plan.machines.map(\.fleet)).sorted() { try? secrets.folder(of: fleet).unlock() }
    var pending: String = ""
    while true {
      do throws(CommandFailure) {
        let now: Int = HostClock.secondsSince1970
        pending += try tail.reports()
        do throws(HostError) { _ = try served.update() } catch { throw .environment(error) }
        if !pending.isEmpty || served.plan.machines.contains(where: { $0.order?.hasLapsed(at: now) == true })
        {
          if let outcome = try await take(text: pending, readAt: now) { changed(outcome) }
        }
        pending = ""
      } catch {
        failed(error)
        HostMachine.pause(milliseconds: 10_000)
      }
      HostMachine.pause(milliseconds: 1000)
    }
  }

  private nonisolated(nonsending) func take(text: String, readAt now: Int) async throws(CommandFailure)
    -> RootOutcome?
  {
    try await with { root async throws(BootRootError) in
      let served: PublishedRoot.Served = try root.served()
      var (sightings, plan): ([MACAddress: Sighting], BootPlan) = (root.root.sightings, served.plan)
      Sighting.update(&sightings, from: text, now: now)
      try root.root.keep(sightings)
      let changes: [(nodes: [String], what: String)] = [
        (plan.take(MachineReports(log: text, now: now)), "now boots from disk"),
        (plan.endLapsedOrders(at: now), "its pending installation has expired unused"),
      ]
      guard (plan.machines, plan.departed) != (served.plan.machines, served.plan.departed) else { return nil }
      let said: [String] = changes.filter { !$0.nodes.isEmpty }.map {
        "\($0.nodes.joined(separator: ", ")): \($0.what); "
      }
      var outcome: RootOutcome = RootOutcome(
        summary: said.joined() + "published generation \(try root.next())")
      try await write(plan, over: served, why: "reports", in: root, outcome: &outcome)
      return outcome
    }
  }
}
