/// A file that comes with imagegen, so that a new version of imagegen updates it on the nodes.
enum BuiltinFile: String, CaseIterable {
  case backup

  var text: String {
    switch self {
    case .backup: Self.backupScript
    }
  }

  /// The script with its parts in place of the lines that load them, so that a node needs only one file.
  private static let backupScript: String = [
    ("backup-postgresql.sh", Resource.backupPostgresql),
    ("backup-files.sh", Resource.backupFiles),
    ("backup-uninspected.sh", Resource.backupUninspected),
    ("backup-links.sh", Resource.backupLinks),
    ("backup-units.sh", Resource.backupUnits),
    ("backup-majority.sh", Resource.backupMajority),
  ].reduce(Resource.backup) { script, part in script.replacing("source \(part.0)\n", with: part.1) }
}
