internal import Diagnostics

/// Recognises the directories that hold a copy, a backup or an archive by their names.
public enum CopiedDirectory {
  private static let words: Set<Substring> = [
    "archive", "archived", "archives", "attic", "backup", "backups", "bak", "bkp", "copies", "copy",
    "deprecated",
    "legacy", "obsolete", "old", "orig", "retired", "unused",
  ]
  /// The directories whose entries are named after their task, which may well be to make backups.
  private static let collections: Set<Substring> = ["roles", "modules", "cookbooks", "services", "packages"]

  /// Returns whether the name of a directory is that of a copy.
  public static func isNameOfCopy(_ name: Substring) -> Bool {
    name.lowercased().split { !$0.isLetter }.contains(where: words.contains)
  }

  /// Returns the copy that contains a file, for a path below the top of a project.
  static func containing(_ file: String) -> String? {
    let components = file.pieces(at: "/").dropLast()
    guard !file.hasPrefix("/"), !components.contains("..") else { return nil }
    return components.indices.first { index in
      let mayBeTask =
        index > 0 && collections.contains(components[index - 1]) && components[index].contains("backup")
      return isNameOfCopy(components[index]) && !mayBeTask
    }.map { components[...$0].joined(separator: "/") }
  }
}
