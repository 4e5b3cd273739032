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

  private let target = "multi-user.target,ActiveState=active"
  private let up = "ActiveState=active,SubState=running"
  private let down = "ActiveState=inactive,WantedBy=multi-user.target"

  @Test(arguments: [
    ("", UnitStates.Trouble.stopped), ("LoadState=bad-setting", .unloadable),
    ("LoadState=error,WantedBy=off.target", .unloadable),
    ("WantedBy=off.target,RequiredBy=off.target multi-user.target", .stopped),
    ("TriggeredBy=dead.socket", .stopped),
    ("Job=7", .starting), ("ActiveState=deactivating", .starting), ("ActiveState=failed", .failed),
  ])
  func `a daemon that ran and is still wanted has to run`(state: String, trouble: UnitStates.Trouble) {
    let now = states(target, "web.service,\(down),\(state)")
    #expect(now.troubles(since: states(target, "web.service,\(up)")) == ["web.service": trouble])
  }

  @Test(arguments: [
    "WantedBy=off.target", "LoadState=not-found", "LoadState=masked", "Type=oneshot",
    "TriggeredBy=web.socket", "TriggeredBy=web.timer", "ActiveState=reloading",
  ])
  func `a daemon that nothing needs to run now may end`(state: String) {
    let now = states(target, "web.socket,ActiveState=active", "web.service,\(down),\(state)")
    #expect(now.troubles(since: states(target, "web.service,\(up)")).isEmpty)
  }

  @Test func `the countdown of an earlier release may end, but must not fail`() {
    let name = "imagegen-unconfirmed.service"
    let before = states(target, "\(name),\(up)")
    #expect(states(target, "\(name),\(down)").troubles(since: before).isEmpty)
    #expect(states(target, "\(name),ActiveState=failed").troubles(since: before) == [name: .failed])
  }

  @Test func `a unit that was down or unloadable before is not the release's doing`() {
    let before = states(target, "a.service,\(down)", "b.service,LoadState=bad-setting")
    #expect(before.troubles(since: before).isEmpty && before.failing == ["b.service"])
  }

  @Test func `status 4 of an activation needs a cause`() {
    let after = { (units: [String]) -> UnitStates in
      UnitStates(
        ["Incomplete=yes"]
          + ([target] + units).flatMap { [""] + "Id=\($0)".split(separator: ",").map(String.init) })
    }
    let (old, often) = ("old.service,ActiveState=failed", "often.service,NRestarts=3")
    let untried = "new.service,\(down),ConditionTimestampMonotonic=0"
    let before = states(target, old, often)
    #expect(after([often]).troubles(since: before) == ["imagegen-deploy.service": .unexplained])
    #expect(after([old]).troubles(since: before).isEmpty)
    #expect(after(["often.service,NRestarts=4"]).troubles(since: before).isEmpty)
    #expect(after([old, untried]).troubles(since: before) == ["new.service": .unstarted])
    #expect(states(target, untried).troubles(since: before).isEmpty)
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
