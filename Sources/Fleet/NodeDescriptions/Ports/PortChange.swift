public import Artifacts

/// A port, or a range of ports, whose callers or protection differ between two releases.
public struct PortChange: Sendable {
  public let ports: PortSet.Member
  public let formerCallers: Callers
  public let nextCallers: Callers
  /// Whether the port loses its firewall rule, while a program may go on listening there.
  public let losesProtection: Bool
  /// Whether the next release does not declare the port, and its program belongs to the host.
  private let isLeftToHost: Bool

  /// Whether someone can connect who could not before.
  public var opens: Bool { areCallersKnown && !formerCallers.include(nextCallers) }

  /// Whether someone who could connect no longer can.
  public var closes: Bool {
    areCallersKnown && !nextCallers.include(formerCallers) && !(losesProtection && isLeftToHost)
  }

  private var areCallersKnown: Bool { !formerCallers.areChosenByModules && !nextCallers.areChosenByModules }

  /// Compares two tables, and returns the changes in the order of the ports.
  ///
  /// - Parameter remainingServices: The services that the node has with the next table.
  public static func all(from former: PortTable, to next: PortTable, remainingServices: Set<String> = [])
    -> [PortChange]
  {
    guard former != next else { return [] }
    let hostPorts = Set(former.hostPorts + next.hostPorts)
    return PortSegment.all(former: former.entries, next: next.entries, dividedAt: hostPorts).compactMap {
      PortChange(
        $0, isHostPort: $0.ports.transport == "tcp" && hostPorts.contains($0.ports.numbers.lowerBound),
        closesOtherPorts: next.closesOtherPorts, remainingServices: remainingServices)
    }
  }

  /// Returns `nil` if nothing changes for the segment's ports.
  private init?(
    _ segment: PortSegment, isHostPort: Bool, closesOtherPorts: Bool, remainingServices: Set<String>
  ) {
    let callers = { (entries: [PortTable.Entry]) in
      entries.isEmpty && isHostPort ? Callers.everyone : Callers(unionOf: entries.map(\.callers))
    }
    ports = segment.ports
    formerCallers = callers(segment.former)
    nextCallers = callers(segment.next)
    isLeftToHost = segment.next.isEmpty && segment.former.contains { $0.lifetime == .host }
    let staysWithService = segment.former.contains { entry in
      entry.lifetime == .service && entry.service.map(remainingServices.contains) == true
    }
    let isExposed =
      segment.next.isEmpty
      ? !closesOtherPorts && (isLeftToHost || staysWithService)
      : segment.next.contains { !$0.isFiltered && !$0.callers.admissions.isEmpty }
    losesProtection = isExposed && !segment.former.isEmpty && segment.former.allSatisfy(\.isFiltered)
    guard losesProtection || (areCallersKnown ? opens || closes : formerCallers != nextCallers) else {
      return nil
    }
  }
}

extension PortChange: CustomStringConvertible {
  /// The change in words, such as `tcp 22: everyone -> 198.51.100.7`.
  public var description: String {
    let isAbandoned = losesProtection && nextCallers == .nobody
    let next = isAbandoned ? "everyone, if a program still listens there" : nextCallers.description
    return "\(ports.transport) \(ports.text): \(formerCallers) -> \(next)"
  }
}

extension [PortChange] {
  /// What the changes mean for a node, or `nil` if there are none.
  public var meaning: ChangeMeaning? {
    let lists = ChangeMeaning.ports(
      opens: PortSet(filter(\.opens).map(\.ports)), closes: PortSet(filter(\.closes).map(\.ports)),
      unprotected: PortSet(filter(\.losesProtection).map(\.ports)))
    // The lists say all about a port that is open to everyone on one side, and to nobody on the other.
    let details = filter { change in
      [change.formerCallers, change.nextCallers].contains { $0 != .nobody && $0 != .everyone }
    }
    return .all([lists].compactMap(\.self) + details.map { ChangeMeaning(.port, $0.description) })
  }
}
