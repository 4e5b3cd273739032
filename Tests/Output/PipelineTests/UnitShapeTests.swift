import Diagnostics
import SystemdUnits
import Testing

@testable import Pipeline

/// What one node's pictures may be taken for another's.
@Suite struct UnitShapeTests {
  private func span(_ source: UInt32, _ start: Int = 0) -> Span {
    Span(source: SourceID(index: source), start: start, end: start)
  }

  private func shape(after: String = "a.service", command: String = "/bin/a", _ spans: [Span?] = [nil, nil])
    -> UnitShape
  {
    let origins = spans.map { $0.map(Origin.profile) ?? .standard("test") }
    let directives = [
      UnitFile.Directive("After", after, origins[0]), UnitFile.Directive("ExecStart", command, origins[1]),
    ]
    return UnitShape([UnitFile(name: "b.service", sections: [UnitFile.Section("Unit", directives)])])
  }

  @Test func `commands do not count, and an order of the same length does`() {
    #expect(shape() == shape(command: "/bin/a --name node02"))
    #expect(shape() != shape(after: "c.service"))
  }

  @Test func `lines are translated only where each has one counterpart`() {
    let known = shape([span(1), span(1)])
    #expect(known.lines(in: shape([span(2), span(2)])) == [span(1): span(2)])
    #expect(known.lines(in: shape([span(2), span(2, 9)])) == nil)
    #expect(known.lines(in: shape([span(2), nil])) == nil)
  }

  @Test func `a full memo still takes what comes later`() {
    let memo = Memo<Int, Int>()
    for key in 0..<1_000 { memo.keep(key, for: key) }
    #expect(memo[999] == 999)
    #expect(memo[0] == nil)
  }
}
