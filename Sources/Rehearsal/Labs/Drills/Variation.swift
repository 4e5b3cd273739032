internal import Diagnostics
public import FleetModel

/// A release that a drill deploys without an edit of the profiles.
public enum Variation: Hashable, Sendable, CustomStringConvertible {
  /// Every service restarts, and works as before.
  case changed
  /// This service's program fails at once.
  case broken(Name)

  private static let brokenPrefix: String = "broken="

  /// Reads its description.
  public init?(_ word: String) {
    if word == Self.changed.description {
      self = .changed
    } else if word.hasPrefix(Self.brokenPrefix),
      let name = Name(String(word.dropFirst(Self.brokenPrefix.count)))
    {
      self = .broken(name)
    } else {
      return nil
    }
  }

  public var description: String {
    switch self {
    case .changed: "changed"
    case .broken(let service): Self.brokenPrefix + service.description
    }
  }

  /// Changes a node's services.
  public func apply(to node: inout Node) {
    let origin: Origin = .standard("lab.drill")
    for index in node.services.indices where !node.services[index].isFilesOnly {
      switch self {
      case .changed:
        guard let name = VariableName("IMAGEGEN_DRILL") else { return }
        node.services[index].environment.append(
          EnvironmentEntry(name: Sourced(name, origin), value: Sourced("1", origin)))
      case .broken(node.services[index].name.value):
        node.services[index].command = [CommandWord(Sourced(.text("/bin/false"), origin))]
      case .broken: break
      }
    }
  }
}
