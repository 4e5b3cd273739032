internal import Host

/// Pairs a directory that has an fstab or a crypttab with the directory whose units are linted together with them.
///
/// The tables in `etc` belong to `etc/systemd/system`. Any others belong to the units beside them.
enum TableDirectories {
  private static let unitsBelowEtc: String = "/systemd/system"

  static func unitDirectory(forTablesIn directory: String) -> String {
    let units = directory + unitsBelowEtc
    let isOverlay =
      HostFile.real(directory).hasSuffix("/etc") && (try? HostFile.status(units))?.kind == .directory
    return isOverlay ? units : directory
  }

  /// Returns `nil` for a directory whose tables belong to another one.
  ///
  /// - Parameters:
  ///   - shown: The directory as the user names it.
  ///   - place: Its absolute path, without links.
  static func tableDirectory(forUnitsIn shown: String, place: String) -> (shown: String, place: String)? {
    guard place.hasSuffix("/etc" + unitsBelowEtc) else {
      return place.hasSuffix("/etc") && unitDirectory(forTablesIn: place) != place ? nil : (shown, place)
    }
    let etc = String(place.dropLast(unitsBelowEtc.count))
    let isSpeltOut = shown.hasSuffix(unitsBelowEtc)
    return (isSpeltOut ? String(shown.dropLast(unitsBelowEtc.count)) : WorkingFolder().shown(etc), etc)
  }
}
