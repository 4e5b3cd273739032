public import Diagnostics
internal import FleetModel
internal import Host
internal import UnitGraphs
internal import UnitLint

/// What tells the hosts of a run apart, for whoever compares them with those of another run.
extension HostUnits {
  /// The directory that the units were read from; `nil` for those of a node.
  public var directory: String? {
    guard let first = files.entries.first, let path = registry.path(of: first.source) else { return nil }
    return Self.directory(ofUnitFile: path)
  }

  /// Returns the absolute path of `directory`.
  func absoluteDirectory(from workingDirectory: WorkingFolder) -> String {
    let path = files.entries.first.flatMap { registry.path(of: $0.source) } ?? ""
    return Self.directory(ofUnitFile: workingDirectory.absolute(path))
  }

  private static func directory(ofUnitFile path: String) -> String {
    let parent = WorkingFolder.parent(of: path)
    let name = parent.split(separator: "/").last.map(String.init) ?? ""
    return UnitSearch.isPartOfUnit(name) ? WorkingFolder.parent(of: parent) : parent
  }

  /// The file in which these units differ from the directory's, where one unit has several sources.
  public var alternative: SourceID? { isAlternative ? files.asked?.first : nil }

  public var nodeName: String? { node?.name.value.description }

  /// Whether another directory has the same units.
  public func hasFiles(of other: HostUnits) -> Bool {
    files.entries.elementsEqual(other.files.entries) { one, other in
      switch (one.content, other.content) {
      case (.file(let first), .file(let second)): one.path == other.path && first == second
      case (.link(let first), .link(let second)), (.danglingLink(let first), .danglingLink(let second)):
        one.path == other.path && first == second
      default: false
      }
    }
  }
}

extension UnitSelection {
  public var allHosts: [HostUnits] { hosts }
}

extension LintAnswer {
  public var allHosts: [HostUnits] { hosts }
}
