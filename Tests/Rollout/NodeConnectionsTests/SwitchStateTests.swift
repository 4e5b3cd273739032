import Bundles
import Encodings
import Host
import Testing

@testable import NodeConnections

struct SwitchStateTests {
  private func state(_ lines: [LogLine], end: String) -> SwitchState {
    let entries = lines.enumerated().flatMap { time, line in
      let text = line.json(time: "", service: "", operation: "install", more: []).compact
      return JSONValue.object([
        "__REALTIME_TIMESTAMP": .string("\(time)"), "MESSAGE": .string(String(decoding: text, as: UTF8.self)),
      ]).compact + [10]
    }
    return SwitchState(entries + Array("\(end)\n".utf8))
  }

  private let waiting = ["connection refused", "GET /up: 400"].map { answer in
    var line = LogLine(level: "INFO", message: "waiting", subject: "web.service")
    line.answer = answer
    return line
  }

  @Test func `a switch that runs has its latest reason for waiting`() {
    let found = state(waiting + [LogLine(level: "INFO", message: "about no unit")], end: "running 0")
    #expect(found.isRunning && found.outcome == nil && found.failedAt == nil && !found.isStopping)
    #expect(state(waiting, end: "running stopping 0").isStopping)
    #expect(found.reason?.unit == "web.service" && found.reason?.text == "GET /up: 400")
  }

  @Test func `a switch that has failed names its unit, and when it gave up`() {
    let errors = [LogLine(level: "ERROR", message: "not ready", subject: "web.service")]
    let found = state(waiting + errors + [LogLine(level: "WARN", message: "rolled back")], end: "failed 40")
    #expect(
      found.outcome?.isSwitched == false && found.outcome?.units == ["web.service"] && found.failedAt == 2)
    #expect(found.outcome?.message == "not ready")
    #expect(state([], end: "exited 34").outcome?.isSwitched == true && !state([], end: "dead 0").isRunning)
  }

  @Test func `a skipped rule is not quoted as a cause`() {
    var skipped = LogLine(level: "WARN", message: "the clock is not synchronised")
    (skipped.code, skipped.rule) = (.clock, .clockSource)
    var refused = LogLine(level: "ERROR", message: "only 0 of 2 peers answer")
    (refused.code, refused.rule) = (.peers, .quorum)
    let found = state([skipped, refused], end: "failed 28")
    #expect(found.lines == [refused.message] && found.outcome?.message == "ND038: " + refused.message)
  }

  @Test func `the subject of a refusal is not taken for a unit`() {
    var line = LogLine(level: "ERROR", message: "content differs", subject: "/etc/a")
    (line.code, line.rule, line.help) = (.layout, .edit, "restore it")
    let outcome = state([line], end: "failed 29").outcome
    #expect(outcome?.units == [] && outcome?.message == "ND041: /etc/a: content differs")
    #expect(outcome?.refusals.map(\.nodeHelp) == ["restore it"])
  }

  @Test func `the script for NixOS logs as the installer does`() throws {
    let reason = #"body is not "a\b""#
    let result = try HostProgram.run([
      "sh", "-c", NodeShell.nixosScript(), "sh", "say", "INFO", "waiting for", "a.service", reason,
    ])
    let found = LogLine(bytes: result.errors).flatMap(WaitReason.init)
    #expect(found?.unit == "a.service" && found?.text == reason)
  }

  @Test func `a task gets its variables and arguments unchanged, whatever their names`() throws {
    let words = [
      "t", #"printf '%s|' "$status" "$PATH" "$@""#, "/", "", "10", "status=a 'b'\n", "PATH=/none", "--", "--",
      "$c",
    ]
    let script = NodeShell.setting(words) + "\n" + Resource.runTask
    #expect(try HostProgram.run(["sh", "-c", script]).output == Array("a 'b'\n|/none|--|$c|".utf8))
  }
}
