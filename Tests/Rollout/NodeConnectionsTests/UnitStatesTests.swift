import Testing

@testable import NodeConnections

struct UnitStatesTests {
  /// Each unit is its name, and properties after commas.
  private func states(_ units: String...) -> UnitStates {
    UnitStates(
      ["Recent=2026-03-01 10:00:00"]
        + units.flatMap { [""] + "Id=\($0)".split(separator: ",").map(String.init) })
  }

  private let recent = "ExecMainStartTimestamp=Sun 2026-03-01 10:00:04 UTC"
  private let earlier = "ExecMainStartTimestamp=Wed 2026-02-25 23:00:00 UTC"

  @Test func `a unit is restarting until it has run for a while`() {
    let now = states(
      "a.service,NRestarts=2,\(recent)", "b.service,NRestarts=9,\(earlier)",
      "c.service,NRestarts=0,\(recent)",
      "d.service,SubState=auto-restart-queued")
    #expect(
      now.troubles == [
        "a.service": .restarting(2, isRunning: true), "d.service": .restarting(0, isRunning: false),
      ])
  }

  @Test func `failed connections, transient units and removed ones do not count`() {
    let failed = "ActiveState=failed"
    let now = states(
      "sshd.socket,Accept=yes", "sshd@3-10.0.0.1:22.service,\(failed)",
      "run-u7.service,Transient=yes,\(failed)",
      "old.service,LoadState=not-found,\(failed)", "web@1.service,\(failed)", "srv.mount,\(failed)")
    #expect(now.failing == ["srv.mount", "web@1.service"])
  }

  @Test func `a unit that is starting counts only while the boot has not ended`() {
    let unit = "a.service,ActiveState=activating"
    #expect(states(unit, "multi-user.target,ActiveState=active").troubles.isEmpty)
    #expect(states(unit, "multi-user.target,ActiveState=inactive").troubles == ["a.service": .starting])
  }

  @Test func `one earlier restart or a failed reload does not excuse a failure`() {
    let before = states(
      "once.service,NRestarts=1,\(recent)", "often.service,NRestarts=7,\(recent)",
      "stale.service,ReloadResult=exit-code", "same.service,ReloadResult=exit-code")
    let now = states(
      "once.service,ActiveState=failed", "often.service,ActiveState=failed",
      "stale.service,ActiveState=failed",
      "same.service,ReloadResult=exit-code")
    #expect(now.troubles(since: before) == ["once.service": .failed, "stale.service": .failed])
  }
}
