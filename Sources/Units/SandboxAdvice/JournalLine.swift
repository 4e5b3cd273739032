internal import FleetModel

/// A line of a service's journal, prepared for the search for symptoms.
struct JournalLine {
  let text: String
  private let lowercased: String
  /// The indented lines just before it, in lowercase. A stack trace names the failed call there, and not in its last line.
  private let precedingText: String

  /// Returns the lines of a journal, the newest first.
  static func newestFirst(in journal: [String]) -> [JournalLine] {
    journal.indices.reversed().map { index in
      let trace = journal[..<index].reversed().prefix { $0.first?.isWhitespace == true }
      return JournalLine(
        text: journal[index], lowercased: journal[index].lowercased(),
        precedingText: trace.joined(separator: "\n").lowercased())
    }
  }

  /// Whether the line reports EPERM.
  var isNotPermitted: Bool { mentions(["operation not permitted", "eperm"]) }
  /// Whether the line reports EACCES.
  var isDenied: Bool { mentions(["permission denied", "eacces"]) }
  /// Whether the line reports EROFS.
  var isReadOnly: Bool { mentions(["read-only file system", "erofs"]) }
  /// Whether the line says that a file is missing or closed to the program, as one that the sandbox hides is.
  var isInaccessible: Bool { isDenied || mentions(["no such file", "enoent", "not found"]) }

  /// The absolute paths in the line, in order.
  var paths: [TargetPath] {
    text.split { $0.isWhitespace || "'\"`‘’“”()[]{}<>,;:=\\".contains($0) }.compactMap { word in
      var path = word
      while path.count > 1, path.last == "/" || path.last == "." { path.removeLast() }
      return TargetPath(String(path))
    }
  }

  /// Returns whether one of the lowercase phrases begins at the start of a word in the line.
  func mentions(_ phrases: [String]) -> Bool { Self.text(lowercased, hasAnyOf: phrases) }

  /// Returns whether the line or its stack trace has one of the lowercase phrases.
  func mentionsNearby(_ phrases: [String]) -> Bool {
    mentions(phrases) || Self.text(precedingText, hasAnyOf: phrases)
  }

  private static func text(_ text: String, hasAnyOf phrases: [String]) -> Bool {
    phrases.contains { phrase in
      text.ranges(of: phrase).contains { text[..<$0.lowerBound].last?.isLetter != true }
    }
  }
}
