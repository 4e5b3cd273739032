internal import Digests

/// The record as a node stores it: lines of words, in which a shell finds the paths. See docs/operating/secrets.md.
extension SecretHistory {
  private static let format = "imagegen.secrets-history/1"

  public var text: String {
    var lines = dataKeys.map { ["key32", $0] }
    for (key, entry) in entries {
      lines.append(
        ["secret", key, "\(entry.generation)", entry.value, entry.previous ?? "-"]
          + entry.replacedValues.sorted())
    }
    for (word, files) in [("file", files), ("next", announced)] {
      lines += files.map { [word, $0.key, $0.value.mark, $0.value.key ?? "-"] }
    }
    return "\(Self.format) \(salt)\n" + lines.map { $0.joined(separator: " ") + "\n" }.sorted().joined()
  }

  /// `nil` for a record that is damaged, or of a later format.
  init?(text: String) {
    let lines = text.split(whereSeparator: \.isNewline).map { $0.split(separator: " ").map(String.init) }
    guard let first = lines.first, first.count == 2, first[0] == Self.format else { return nil }
    self.init(salt: first[1])
    for words in lines.dropFirst() {
      switch (words.first, words.count) {
      case ("key32", 2): dataKeys.insert(words[1])
      case ("secret", 5...):
        guard let generation = Int32(words[2]) else { return nil }
        entries[words[1]] = Entry(
          value: words[3], previous: words[4] == "-" ? nil : words[4], generation: Int(generation),
          replacedValues: Set(words[5...]))
      case ("file", 4): files[words[1]] = Self.file(words)
      case ("next", 4): announced[words[1]] = Self.file(words)
      default: return nil
      }
    }
    // Marks become names of files.
    let marks = retainedMarks.union(entries.values.flatMap(\.replacedValues))
    guard marks.allSatisfy({ SHA256Digest($0) != nil }) else { return nil }
  }

  private static func file(_ words: [String]) -> File {
    File(mark: words[2], key: words[3] == "-" ? nil : words[3])
  }
}
