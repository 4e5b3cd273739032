extension TransactionLog {
  /// One line of the log.
  enum Record: Equatable {
    /// The first record, with the two releases and whether the transaction stages the new one. `oldID` may be `noRelease`.
    case begin(oldID: String, newID: String, stagesRelease: Bool)
    /// The ID that the pointer `previous` gets in the end, or `noRelease`. Without this record it is the old release's.
    case previousRelease(String)
    /// A missing directory that the transaction creates.
    case createDirectory(String)
    /// A file that the transaction moves out of the way, and its new path.
    case rename(String, to: String)

    /// The record as it is written to the log. A path comes last, because it may contain spaces.
    var text: String {
      switch self {
      case .begin(let oldID, let newID, let stagesRelease):
        "begin \(oldID) \(newID) \(stagesRelease ? "stages" : "keeps")"
      case .previousRelease(let id): "leaves \(id)"
      case .createDirectory(let path): "made \(path)"
      case .rename(let path, let destination): Self.formatRename(of: path, to: destination)
      }
    }

    /// Parses a line of the log without its checksum, or returns `nil` if it is not a known record.
    init?(_ text: String) {
      let (keyword, argument) = Self.splitAtFirstSpace(text)
      switch keyword {
      case "begin":
        let fields = argument.fields(separatedBy: ASCII.space)
        guard fields.count == 3 else { return nil }
        self = .begin(oldID: fields[0], newID: fields[1], stagesRelease: fields[2] == "stages")
      case "leaves": self = .previousRelease(argument)
      case "made": self = .createDirectory(argument)
      case "kept": self = .rename(argument, to: argument + ReleaseTransaction.setAsideSuffix)
      case "hidden": self = .rename(argument, to: ObsoleteFiles.packageBackupPath(for: argument))
      case "parked": self = .rename(argument, to: ObsoleteFiles.parkedPath(for: argument))
      case "kept-as":
        let (number, path) = Self.splitAtFirstSpace(argument)
        self = .rename(path, to: "\(path)\(ReleaseTransaction.setAsideSuffix).\(number)")
      default: return nil
      }
    }

    /// Returns the log's text for a rename. Its keyword says how the destination is derived from the path.
    private static func formatRename(of path: String, to destination: String) -> String {
      if destination == ObsoleteFiles.packageBackupPath(for: path) { return "hidden \(path)" }
      if destination == ObsoleteFiles.parkedPath(for: path) { return "parked \(path)" }
      let unnumberedPath = path + ReleaseTransaction.setAsideSuffix
      if destination == unnumberedPath { return "kept \(path)" }
      let number = destination.dropFirst(unnumberedPath.utf8.count + 1)
      return "kept-as \(number) \(path)"
    }

    /// Returns the text before and after the first space. Without a space, the second part is empty.
    private static func splitAtFirstSpace(_ text: String) -> (String, String) {
      guard let space = text.utf8.firstIndex(of: ASCII.space) else { return (text, "") }
      return (String(text[..<space]), String(text[text.utf8.index(after: space)...]))
    }
  }
}
