internal import InstallerCalls

/// Reads and writes the installer's records, which are text files with an entry on each line.
extension NodeTree {
  private static let recordSizeLimit: Int = 64 << 20

  /// Returns the non-empty lines of a file, or `nil` if it is missing.
  func readLines(in path: String) throws(InstallerError) -> [String]? {
    try read(path, limit: Self.recordSizeLimit)?.split(separator: ASCII.newline).map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// Returns the first line of a small file, or `nil` if it is missing.
  func readFirstLine(in path: String) throws(InstallerError) -> String? {
    guard let bytes = try read(path, limit: 4096) else { return nil }
    return String(decoding: bytes.prefix { $0 != ASCII.newline }, as: UTF8.self)
  }

  /// Returns the words of each line of a file, or nothing if it cannot be read.
  ///
  /// Where an unreadable record would stop a service, `HostUnits.requireReadableRecords` has thrown before.
  func readWords(in path: String) -> [[String]] {
    let lines = ignoringIOErrors { () throws(InstallerError) in try readLines(in: path) } ?? nil
    return (lines ?? []).map { $0.fields(separatedBy: ASCII.space) }
  }

  /// Reads lines of the form `WORD PATH`, and returns the words by path, or `nil` if the file is missing.
  ///
  /// A path may contain spaces. If it has several lines, the last one counts.
  func readWordsByPath(in path: String) throws(InstallerError) -> [String: String]? {
    guard let lines = try readLines(in: path) else { return nil }
    var words: [String: String] = [:]
    for line in lines {
      guard let space = line.utf8.firstIndex(of: ASCII.space) else { continue }
      words[String(line[line.utf8.index(after: space)...])] = String(line[..<space])
    }
    return words
  }

  /// Replaces a text file with the given lines, atomically and durably.
  func writeRecord(_ lines: [String], in path: String) throws(InstallerError) {
    try replace(path, with: Array(lines.map { $0 + "\n" }.joined().utf8), mode: 0o644, owner: (0, 0))
  }

  /// Replaces a text file with lines of the form `WORD PATH`, sorted by path.
  func writeRecord(_ wordsByPath: [String: String], in path: String) throws(InstallerError) {
    try writeRecord(wordsByPath.keys.sorted().map { "\(wordsByPath[$0] ?? "") \($0)" }, in: path)
  }
}
