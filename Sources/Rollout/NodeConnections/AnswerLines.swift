/// What a script prints as lines of `KEY VALUE`.
public struct AnswerLines {
  /// All values of each key.
  private(set) var lists: [String: [String]] = [:]

  public init(_ output: [UInt8]) {
    for line in output.split(separator: 10) {
      guard let space = line.firstIndex(of: 32) else { continue }
      lists[String(decoding: line[..<space], as: UTF8.self), default: []].append(
        String(decoding: line[(space + 1)...], as: UTF8.self))
    }
  }

  /// The last value of each key.
  public var values: [String: String] { lists.compactMapValues(\.last) }
}
