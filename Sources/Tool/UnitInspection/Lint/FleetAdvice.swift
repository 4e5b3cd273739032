internal import Diagnostics
internal import Encodings
internal import Host
internal import Pipeline

/// Points to `lint --all` where somebody lints a path that has profiles and no units.
public enum FleetAdvice {
  /// Returns the command for the fleets at, in or around a path, or `nil` if there are none.
  ///
  /// - Parameter profiles: The directory that `lint --all` would read by itself.
  public static func help(forLinting path: String, profiles: String) -> String? {
    let hasFleets = { (directory: String) in (try? FleetFinder.folders(in: directory))?.isEmpty == false }
    let here = WorkingFolder()
    let (named, usual) = (here.absolute(path) + "/", here.absolute(profiles) + "/")
    let command: String
    if named.hasPrefix(usual) || usual.hasPrefix(named), hasFleets(profiles) {
      command = OfferedCommand(typed: "lint", ["--all"]).description
    } else if let directory = [path, WorkingFolder.trimmed(path) + "/profiles"].first(where: hasFleets) {
      command = "imagegen lint --all --profiles \(shellWord(directory))"
    } else {
      return nil
    }
    return "to lint the profiles and the units that they generate, run `\(command)`"
  }
}
