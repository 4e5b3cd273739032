public import Diagnostics
internal import Host

/// A file such as `fleet.yml` or `fleet.yaml.txt` in a directory that has no `fleet.yaml`.
public struct MisnamedFleetFile: Sendable {
  /// The directory, as messages show it.
  public let directory: String
  private let name: String

  /// Looks for such a file. It only explains why a fleet is missing, so a directory that cannot be listed has none.
  public init?(in path: String, shownAs directory: String) {
    let names = ((try? HostFile.list(path)) ?? []).map(\.name)
    let spellings = ["fleet.yaml", "fleet.yml", "fleet.yaml.txt", "fleet.yml.txt"]
    guard !names.contains("fleet.yaml"),
      let name = names.first(where: { spellings.contains($0.lowercased()) })
    else { return nil }
    self.directory = directory
    self.name = name
  }

  public var message: String { "\(directory)/\(name) is not read" }
  public var help: String { "rename \(name) to fleet.yaml" }
  public var warning: Diagnostic { Diagnostic(ProfileRules.ignoredFile, message, at: nil, help: help) }
}
