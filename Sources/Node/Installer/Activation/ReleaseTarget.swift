internal import Bundles
internal import InstallerCalls

/// A systemd target that wants the units which start together.
///
/// systemctl(1) asks for one unit after the other, so the first would not wait for the second. Starting a target is one
/// transaction, which systemd orders as it does a boot.
enum ReleaseTarget {
  /// There are too few units to order, or the root is not running.
  case unused
  /// The target's file already wants these units.
  case unchanged
  /// The target's file is new, so systemd has to reload.
  case written

  /// The target's name, or nothing if it is unused.
  var unitNames: [String] { self == .unused ? [] : [NodePaths.lastComponent(of: NodePaths.releaseTarget)] }

  /// Writes imagegen-release.target, unless it is unchanged or not needed, and returns which was the case.
  static func write(wanting units: [ReleaseUnit], in tree: NodeTree) throws(InstallerError) -> ReleaseTarget {
    guard units.count > 1 else { return .unused }
    let text = """
      # Written by imagegen-install.
      [Unit]
      Description=Changed services of the active release
      DefaultDependencies=no
      StopWhenUnneeded=yes
      \(units.map { "Wants=\($0.name)\n" }.joined())
      """
    let path = NodePaths.releaseTarget
    if try tree.find(path) != nil, try tree.read(path, limit: UnitText.limit) == Array(text.utf8) {
      return .unchanged
    }
    try LoadedUnits(tree: tree).invalidate()
    return try tree.writeVolatile(text, to: path) ? .written : .unused
  }
}
