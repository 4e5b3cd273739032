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
    for index in node.services.indices where !node.services[index].isFilesOnly {
      node.services[index] = varied(node.services[index])
    }
  }

  private func varied(_ service: Service) -> Service {
    var service: Service = service
    let origin: Origin = .standard("lab.drill")
    switch self {
    case .changed:
      guard let name = VariableName("IMAGEGEN_DRILL") else { break }
      service.environment.append(EnvironmentEntry(name: Sourced(name, origin), value: Sourced("1", origin)))
    case .broken(service.name.value) where service.container != nil:
      // An entry point may ignore its arguments.
      service.rawDirectives.append(
        RawDirective(section: "Service", key: "ExecStartPre", value: Sourced("/bin/false", origin)))
    case .broken(service.name.value): service.command = [CommandWord(Sourced(.text("/bin/false"), origin))]
    case .broken: break
    }
    service.twin = service.twin.map { Twin(varied($0.service)) }
    return service
  }
}
