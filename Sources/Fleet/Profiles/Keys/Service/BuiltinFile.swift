/// A file that comes with imagegen, so that a new version of imagegen updates it on the nodes.
enum BuiltinFile: String, CaseIterable {
  case backup

  var text: String {
    switch self {
    case .backup: Resource.backup
    }
  }

  /// Returns whether a text is the backup script of any version, possibly with edits.
  static func isBackupScript(_ text: String) -> Bool {
    text.utf8.starts(with: "#!/bin/bash\n# backup.sh save [--anew] ".utf8)
  }
}
