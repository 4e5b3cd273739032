import Testing

@testable import RemoteCommands

@Suite struct JournalTests {
  private func entry(_ time: Int, _ node: String = "a", message: String = "\"m\"") -> JournalEntry {
    let line = #"{"__REALTIME_TIMESTAMP":"\#(time)","SYSLOG_IDENTIFIER":"shop","MESSAGE":\#(message)}"#
    return JournalEntry(Array(line.utf8), node: node, previousTime: 0)
  }

  @Test func `an entry waits until no node can send an earlier one`() {
    var merge = JournalMerge(nodeCount: 2, connectionDeadline: .max)
    for time in [1, 4, 6] { merge.add(entry(time), fromNode: 0, at: 0) }
    merge.markEnded(node: 0)
    #expect(merge.removeDueEntries(at: 60_000).isEmpty)
    for time in [2, 5] { merge.add(entry(time, "b"), fromNode: 1, at: 60_000) }
    #expect(merge.removeDueEntries(at: 120_000).map(\.microseconds) == [1, 2, 4, 5])
    merge.markEnded(node: 1)
    #expect(merge.removeDueEntries(at: 120_000).map(\.microseconds) == [6])
  }

  @Test func `following goes on without a node that is silent, and without one that has nothing new`() {
    var merge = JournalMerge(nodeCount: 3, connectionDeadline: 5000)
    merge.add(entry(1), fromNode: 0, at: 0)
    merge.markCaughtUp(node: 0)
    merge.markCaughtUp(node: 1)
    #expect(merge.removeDueEntries(at: 4999).isEmpty)
    #expect(merge.removeDueEntries(at: 5000).map(\.microseconds) == [1])
    merge.add(entry(9), fromNode: 0, at: 6000)
    #expect(merge.removeDueEntries(at: 6050).isEmpty)
    merge.add(entry(8, "b"), fromNode: 1, at: 6100)
    #expect(merge.removeDueEntries(at: 6000 + JournalMerge.delay).map(\.microseconds) == [8, 9])
  }

  @Test func `a node whose clock was set back keeps its own order`() {
    var merge = JournalMerge(nodeCount: 1, connectionDeadline: 0)
    for time in [5, 3] { merge.add(entry(time), fromNode: 0, at: 0) }
    #expect(merge.removeDueEntries(at: 0).map(\.microseconds) == [5, 3])
  }

  @Test(arguments: [
    (
      #""\u001b[1;31mred\u001b[0m\u001b]0;title\u0007\u001b]8;;x\u001b\\ \r\u009b\u202eé\tend""#, "red é\tend"
    ),
    ("[104,27,91,109,105,255,0]", "hi\u{fffd}"), (#"["one",[116,119,111]]"#, "one\ntwo"), ("null", ""),
    (#""\u001b]0;no end""#, "]0;no end"),
  ])
  func `a message has nothing that a terminal obeys`(field: String, message: String) {
    #expect(entry(1, message: field).message == message)
  }

  @Test func `every line of a message has the time and the node's name`() {
    #expect(
      entry(86_401_000_000, message: #""one\r\ntwo\n""#).text(nameWidth: 3) == """
        1970-01-02T00:00:01Z a   shop: one
        1970-01-02T00:00:01Z a   shop: two

        """)
    let other = JournalEntry(Array("no JSON\u{7}".utf8), node: "a", previousTime: 2_000_000)
    #expect(other.text(nameWidth: 1) == "1970-01-01T00:00:02Z a no JSON\n")
  }

  @Test func `lines are whole wherever their pieces end`() {
    var buffer = LineBuffer()
    let lines =
      ["a", "b\n\nc", "\nd"].flatMap { buffer.takeLines(afterAppending: Array($0.utf8)) } + buffer.flush()
    #expect(lines.map { String(decoding: $0, as: UTF8.self) } == ["ab", "", "c", "d"])
  }
}
