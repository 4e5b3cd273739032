internal import Digests

/// A node stores its history as lines of space-separated fields, so that a shell script can find the
/// paths. See docs/operating/secrets.md.
extension SecretHistory {
  private static let format: String = "imagegen.secrets-history/1"

  /// The history in the format in which a node stores it.
  public var text: String {
    var lines = dataKeys.map { ["key32", $0] }
    for (key, entry) in entries {
      lines.append(
        ["secret", key, "\(entry.generation)", entry.value, entry.previous ?? "-"]
          + entry.replacedValues.sorted())
    }
    for (keyword, files) in [("file", files), ("next", announced)] {
      lines += files.map { [keyword, $0.key, $0.value.mark, $0.value.key ?? "-"] }
    }
    return "\(Self.format) \(salt)\n" + lines.map { $0.joined(separator: " ") + "\n" }.sorted().joined()
  }

  /// Parses a stored history. Returns `nil` if it is damaged or has a newer format.
  init?(text: String) {
    let lines = text.split(whereSeparator: \.isNewline).map { $0.split(separator: " ").map(String.init) }
    guard let header = lines.first, header.count == 2, header[0] == Self.format else { return nil }
    self.init(salt: header[1])
    for fields in lines.dropFirst() {
      switch (fields.first, fields.count) {
      case ("key32", 2): dataKeys.insert(fields[1])
      case ("secret", 5...):
        guard let generation = Int32(fields[2]) else { return nil }
        entries[fields[1]] = Entry(
          value: fields[3], previous: fields[4] == "-" ? nil : fields[4], generation: Int(generation),
          replacedValues: Set(fields[5...]))
      case ("file", 4): files[fields[1]] = Self.parseFile(from: fields)
      case ("next", 4): announced[fields[1]] = Self.parseFile(from: fields)
      default: return nil
      }
    }
    // Marks are used as file names, so they must be valid digests.
    let marks = retainedMarks.union(entries.values.flatMap(\.replacedValues))
    guard marks.allSatisfy({ SHA256Digest($0) != nil }) else { return nil }
  }

  /// Parses the fields of a stored line `file PATH DIGEST SECRET`, or of a `next` line of the same form.
  private static func parseFile(from fields: [String]) -> File {
    File(mark: fields[2], key: fields[3] == "-" ? nil : fields[3])
  }
}
