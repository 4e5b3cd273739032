import Testing

@testable import FleetAccess

struct SecretHistoryTests {
  private var history = SecretHistory()

  private func files(_ value: UInt8, at path: String = "/etc/admin") -> [String: SecretHistory.File] {
    [path: .init(mark: history.mark(of: [value]), key: "keys/admin")]
  }

  /// Each look is another run's, which has only the record.
  private mutating func find(_ found: [String: SecretHistory.File], isFinal: Bool = true) throws {
    history = try #require(SecretHistory(text: history.text))
    history.reconcile(with: found, isFinal: isFinal, hasLeftovers: true)
  }

  private mutating func deliver(_ values: UInt8...) throws {
    for value in values {
      history.announced = files(value)
      try find(files(value))
    }
  }

  private var left: [UInt8] { (1...9).filter { history.hasReplaced([$0], of: "keys/admin") } }
  private var kept: [UInt8] { (1...9).filter { history.retainedMarks.contains(history.mark(of: [$0])) } }

  @Test mutating func `all replaced values are left, and the last one is kept`() throws {
    try find(files(1))
    try deliver(2, 3, 4)
    #expect(left == [1, 2, 3] && kept == [3, 4])
    try deliver(3)
    #expect(left == [1, 2, 4] && kept == [3, 4])
  }

  @Test mutating func `a value counts only once the node can no longer go back`() throws {
    try deliver(1, 2)
    history.announced = files(3)
    try find(files(3), isFinal: false)
    try find(files(2))
    #expect(left == [1] && kept == [1, 2])
    try find(files(3))
    #expect(left == [1, 2] && kept == [2, 3])
  }

  @Test mutating func `a value that was set by hand is kept, and the store's may return`() throws {
    try deliver(1)
    try find(files(2))
    #expect(left == [] && kept == [1, 2])
  }

  @Test mutating func `a file that an earlier system left behind is not the running value`() throws {
    try deliver(1, 2)
    try find(files(2).merging(files(1, at: "/etc/before")) { $1 })
    #expect(left == [1])
  }

  @Test(arguments: [
    "", "imagegen.secrets-history/2 00", "imagegen.secrets-history/1 00\nsecret keys/admin 0 ../record -",
    "imagegen.secrets-history/1 00\nfile /etc/admin",
  ])
  func `a record that is damaged or of a later format is not read`(text: String) {
    #expect(SecretHistory(text: text) == nil)
  }
}
