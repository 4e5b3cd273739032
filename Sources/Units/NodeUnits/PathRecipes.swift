public import Bundles
internal import Diagnostics
public import FleetModel

extension Node {
  /// The file /etc/timezone, which Java and older programs read in place of /etc/localtime.
  public var timeZoneRecipe: (path: TargetPath, recipe: FileRecipe)? {
    guard let timeZone, !target.isNixOS,
      let path = TargetPath("/" + FileRecipe.path(of: BundleManifest.HostBaseline.timeZoneFile))
    else { return nil }
    return (
      path,
      FileRecipe(owner: "root", mode: 0o644, quoting: .text, parts: [.text(timeZone.value + "\n")], keep: [])
    )
  }
}

extension PathEntry {
  /// The path of the release's file that describes the entry, so that a change to it restarts what reads it.
  public var pathInRelease: TargetPath {
    TargetPath("/" + FileRecipe.path(of: path.value.relative)) ?? path.value
  }
}
