public import FleetModel

/// The machines that can connect to a port of a node, and the node's addresses at which they can.
public struct Callers: Equatable, Sendable {
  /// A block of addresses that can connect.
  public struct Admission: Hashable, Sendable {
    public let source: AddressBlock
    /// The node's address at which they can connect, or `nil` for all of its addresses.
    public let destination: IPAddress?

    public init(source: AddressBlock, destination: IPAddress? = nil) {
      self.source = source
      self.destination = destination
    }

    /// Creates the admission of everyone at one address of the node.
    public init(everyoneAt destination: IPAddress) {
      self.init(source: .all(isIPv6: destination.width == 128), destination: destination)
    }
  }

  /// No other machine can connect.
  public static let nobody: Callers = Callers([])
  public static let everyone: Callers = Callers([false, true].map { Admission(source: .all(isIPv6: $0)) })
  /// The node's own NixOS modules configure the firewall, so imagegen cannot know who can connect.
  public static let chosenByModules: Callers = Callers([], areChosenByModules: true)

  /// The admissions, in the order of their addresses.
  public let admissions: [Admission]
  public let areChosenByModules: Bool

  public init(_ admissions: [Admission], areChosenByModules: Bool = false) {
    self.admissions = admissions.count < 2 ? admissions : Set(admissions).sorted(by: Self.precedes)
    self.areChosenByModules = areChosenByModules
  }

  /// Creates the callers that any of the others include.
  public init(unionOf others: [Callers]) {
    if others.count == 1 {
      self = others[0]
    } else {
      self.init(
        others.flatMap(\.admissions), areChosenByModules: others.contains(where: \.areChosenByModules))
    }
  }

  /// Returns whether each of the other callers is known to be among these, at the same addresses of the node.
  public func include(_ others: Callers) -> Bool {
    let own = Set(admissions)
    return others.admissions.allSatisfy { other in
      own.contains(other)
        || other.source.isCovered(
          by: admissions.filter { $0.destination == nil || $0.destination == other.destination }.map(\.source)
        )
    }
  }

  private static func precedes(_ first: Admission, _ second: Admission) -> Bool {
    guard first.source == second.source else {
      return (first.source.base, first.source.prefix) < (second.source.base, second.source.prefix)
    }
    guard let one = first.destination, let other = second.destination else {
      return second.destination != nil
    }
    return one < other
  }
}

extension Callers: CustomStringConvertible {
  /// The callers in words, such as `everyone` or `10.0.0.0/24, 198.51.100.7`.
  public var description: String {
    if areChosenByModules { return "whom the node's modules admit" }
    if admissions.isEmpty { return "nobody" }
    return include(.everyone) ? "everyone" : admissions.map(\.description).joined(separator: ", ")
  }
}

extension Callers.Admission: CustomStringConvertible {
  public var description: String {
    let callers = source.prefix == 0 ? "everyone" : source.shortDescription
    if let destination { return "\(callers) at \(destination)" }
    return source.prefix == 0 ? "everyone over \(source.base.width == 128 ? "IPv6" : "IPv4")" : callers
  }
}
