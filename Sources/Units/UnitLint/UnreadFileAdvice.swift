internal import Diagnostics
public import SystemdUnits
internal import UnitGraphs

/// Says what to do with a file that is named nearly like a unit, such as `web.service.txt`.
public enum UnreadFileAdvice {
  /// Returns advice that never lets the file replace the unit of a package.
  public static func advice(on file: String, like unit: UnitName, containing bytes: [UInt8]) -> String {
    let asDropIn = "install it in \(unit).d, with a name that ends in .conf"
    if isDropIn(file, for: unit, containing: bytes) { return "if it is a drop-in, " + asDropIn }
    guard StockKnowledge.standard.has(unit) || SystemPackage.ships(unit) else {
      return "rename it to \(unit)"
    }
    return "a package has \(unit), so keep only the lines that differ, and " + asDropIn
  }

  /// Returns whether the name or the text of a file shows that it only changes a unit.
  public static func isDropIn(_ file: String, for unit: UnitName, containing bytes: [UInt8]) -> Bool {
    isNamedLikeDropIn(file)
      || !bytes.isEmpty && unit.type != .target && unit.type != .slice && isIncomplete(bytes)
  }

  static func isNamedLikeDropIn(_ file: String) -> Bool {
    file.pieces(at: ".").dropFirst(2).contains { $0 == "conf" || $0.hasPrefix("override") }
  }

  /// Returns whether a text can only be a drop-in: it lacks the setting that defines a unit, or resets it first.
  public static func isIncomplete(_ bytes: [UInt8]) -> Bool {
    let fragment = UnitFragment(path: "", source: UnitSource(bytes, source: SourceID(index: 0)))
    let defining = fragment.settings.first { setting in
      setting.key == .execStart || setting.key == .what
        || setting.section == .automount && setting.key == .wherePath
        || setting.section != .unit
          && ["Listen", "On", "Path", "DirectoryNotEmpty"].contains(where: setting.name.hasPrefix)
    }
    return defining?.value.isEmpty ?? true
  }
}
