/// A part of `out/FLEET/NODE`, or the node's place in the flake. `ArtifactCatalogue` says how each is generated.
public enum Output: String, CaseIterable, Comparable, Sendable {
  case nixos, units, files, bundle, netboot, vm, report
  case extraFiles = "extra-files"
  case cloudInit = "cloud-init"

  /// Returns the outputs of a node whose profiles do not set `outputs`.
  public static func defaults(isNixOS: Bool) -> [Output] {
    isNixOS
      ? [.nixos, .units, .files, .bundle, .netboot, .vm, .report, .extraFiles]
      : [.units, .files, .extraFiles, .bundle, .report]
  }

  /// The defaults as the manual describes them.
  public static var defaultsDescription: String {
    let omittedOnNixOS = allCases.filter { !defaults(isNixOS: true).contains($0) }
    let elsewhere = allCases.filter(defaults(isNixOS: false).contains)
    return "all but \(listNames(of: omittedOnNixOS)) on NixOS; elsewhere \(listNames(of: elsewhere))"
  }

  public static func < (left: Output, right: Output) -> Bool { left.rawValue < right.rawValue }

  /// Returns the names as a list in a sentence, such as `units, files and report`.
  private static func listNames(of outputs: [Output]) -> String {
    let names = outputs.map(\.rawValue)
    guard let last = names.last, names.count > 1 else { return names.joined() }
    return names.dropLast().joined(separator: ", ") + " and " + last
  }
}
