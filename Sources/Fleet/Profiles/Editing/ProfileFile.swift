internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources

/// A file in the profile language, known by its place.
public enum ProfileFile: Hashable, Sendable {
  /// `.imagegen.yaml`.
  case settings
  /// A file of the fleet in that directory.
  case profile(DocumentKind, fleet: String)

  /// - Parameter path: Absolute.
  public init?(_ path: String) {
    let (name, directory) = (FileTree.name(of: path), WorkingFolder.parent(of: path))
    let fleet = WorkingFolder.parent(of: directory)
    if name == LintConfiguration.fileName {
      self = .settings
    } else if name == "fleet.yaml" {
      self = .profile(.fleet, fleet: directory)
    } else if name.hasSuffix(".yaml") || name.hasSuffix(".yml"),
      let kind = DocumentKind.allCases.first(where: { $0.folder == FileTree.name(of: directory) }),
      (try? HostFile.status(fleet + "/fleet.yaml")) != nil
    {
      self = .profile(kind, fleet: fleet)
    } else {
      return nil
    }
  }

  /// The services, roles or nodes that this file may name, with their files. Those of its own fleet hide those of the
  /// fleet that it uses.
  public func neighbours(_ kind: DocumentKind) -> [String: String] {
    guard case .profile(_, let fleet) = self, let subfolder = kind.folder else { return [:] }
    var registry = SourceRegistry()
    let folders = ProfileLoader.load(folder: fleet, registry: &registry).value?.folders.map(\.path) ?? [fleet]
    var files: [String: String] = [:]
    for directory in folders.reversed().map({ $0 + "/" + subfolder }) {
      for entry in (try? HostFile.list(directory)) ?? [] where entry.kind == .file {
        guard entry.name.hasSuffix(".yaml"), let name = Name(String(entry.name.dropLast(5))) else { continue }
        files[name.description] = directory + "/" + entry.name
      }
    }
    return files
  }
}
