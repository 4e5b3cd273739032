import Host
import Testing

@Suite(.serialized) struct ChildProcessesTests {
  /// What happens until all programs have ended.
  private func all(_ children: inout ChildProcesses, _ count: Int) throws -> [ChildProcesses.Event] {
    var events: [ChildProcesses.Event] = []
    var ended = 0
    while ended < count {
      let event = try children.next(milliseconds: 100)
      if event != .quiet { events.append(event) }
      if case .ended = event { ended += 1 }
    }
    return events
  }

  @Test func linesComeBeforeTheEnd() throws {
    var children = try ChildProcesses()
    try children.start("one", ["sh", "-c", "echo a; echo; printf b; exit 3"])
    let isRunning = children.has("one")
    #expect(isRunning)
    let events = try all(&children, 1)
    #expect(
      events == [
        .line(member: "one", text: "a"), .line(member: "one", text: ""), .line(member: "one", text: "b"),
        .ended(member: "one", status: 3),
      ])
    let isLeft = children.has("one")
    #expect(!isLeft)
  }

  @Test func bothStreamsAreRead() throws {
    var children = try ChildProcesses()
    try children.start("two", ["sh", "-c", "yes | head -n 100000 >&2; echo end"])
    let events = try all(&children, 1)
    #expect(events.count == 100_002)
    #expect(events.contains(.line(member: "two", text: "end")))
  }

  @Test func anEndlessLineIsCut() throws {
    var children = try ChildProcesses()
    try children.start("long", ["sh", "-c", "yes | head -c 1000000 | tr -d '\\n'"])
    for event in try all(&children, 1) {
      if case .line(_, let text) = event { #expect(text.utf8.count <= 16 << 10) }
    }
  }

  @Test func everyProgramIsToldApart() throws {
    var children = try ChildProcesses()
    try children.start(
      "one", ["sh", "-c", "trap 'echo again; exit 7' HUP; echo up; while :; do sleep 0.05; done"])
    try children.start("other", ["sleep", "1000"])
    while try children.next(milliseconds: 100) != .line(member: "one", text: "up") {}
    children.reload("one")
    let events = try all(&children, 1)
    #expect(events == [.line(member: "one", text: "again"), .ended(member: "one", status: 7)])
    children.end("other")
    let last = try all(&children, 1)
    #expect(last == [.ended(member: "other", status: 128 + 15)])
  }

  /// Whoever does not end when asked is killed.
  @Test func stopEndsAll() throws {
    var children = try ChildProcesses()
    try children.start("deaf", ["sh", "-c", "trap '' TERM; echo up; while :; do sleep 0.05; done"])
    try children.start("plain", ["sleep", "1000"])
    while try children.next(milliseconds: 100) != .line(member: "deaf", text: "up") {}
    try children.stop(seconds: 1)
    let isLeft = children.has("deaf") || children.has("plain")
    #expect(!isLeft)
    let event = try children.next(milliseconds: 0)
    #expect(event == .quiet)
  }

  @Test func aMissingProgramIsSaid() throws {
    var children = try ChildProcesses()
    do throws(HostError) {
      try children.start("none", ["no-such-program-here"])
      Issue.record("it started")
    } catch {
      #expect(error.isAbsence)
    }
  }

  @Test func onlyGroupsAreJoined() {
    for group in ["10.0.0.1", "230.0.0", "", "::1"] {
      do throws(HostError) {
        _ = try HostCable(group: group, port: 1, local: "127.0.0.1")
        Issue.record("\(group) was joined")
      } catch {
        #expect(error.isUnsupported, "\(group)")
      }
    }
  }
}
