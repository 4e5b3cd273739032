internal import NodeDescriptions

/// The nodes on the former side of a comparison, and which of them have become nodes with another name.
struct FormerNodes {
  /// The former nodes that the profiles no longer have, and that no new node has replaced so far.
  private(set) var deleted: Set<String>

  private let names: Set<String>
  /// The former nodes that have each identifier. It is only filled once a node may have been renamed.
  private var owners: [String: [String]]?

  init(_ names: Set<String>, currentNames: Set<String>) {
    self.names = names
    deleted = names.subtracting(currentNames)
  }

  /// Returns the name that a node had before, or `nil` if it is new to the fleet.
  ///
  /// A new node takes the place of the deleted one that had its MAC address, or else one of its disks.
  ///
  /// - Parameter describe: Returns the description of a former node, if it has one.
  mutating func claimFormerName<Failure: Error>(
    of name: String, on machine: NodeDescription.Machine,
    describe: (String) throws(Failure) -> NodeDescription?
  ) throws(Failure) -> String? {
    // Without any former node, the fleet was never built, and each node is compared with its missing output.
    guard !names.isEmpty, !names.contains(name) else { return name }
    guard !deleted.isEmpty else { return nil }
    if owners == nil {
      var found: [String: [String]] = [:]
      for name in names {
        for identifier in Set(try describe(name)?.machine.identifiers ?? []) {
          found[identifier, default: []].append(name)
        }
      }
      owners = found
    }
    // An identifier that several machines had, such as the serial number of every virtual disk, proves nothing.
    let candidates = machine.identifiers.compactMap { owners?[$0] }.filter { $0.count == 1 }.joined()
    return candidates.first(where: deleted.contains).flatMap { deleted.remove($0) }
  }
}
