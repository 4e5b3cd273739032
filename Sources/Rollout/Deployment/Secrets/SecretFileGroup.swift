internal import FleetAccess
internal import SecretStore

/// A secret, represented by one of its files, and the nodes that get it.
struct SecretFileGroup {
  let file: DeliveredFile
  var nodes: [FleetNode] = []
}

extension [SecretDelivery] {
  /// Groups the files that `selectFiles` returns for each delivery by name. The groups are sorted by name.
  func fileGroups(selecting selectFiles: (SecretDelivery) -> [DeliveredFile]) -> [SecretFileGroup] {
    var groups: [String: SecretFileGroup] = [:]
    for delivery in self {
      for (name, files) in Dictionary(grouping: selectFiles(delivery), by: \.name) {
        // A private key matters more than its certificate.
        let file = files.first { $0.stored?.isPrivate == true } ?? files[0]
        groups[name, default: SecretFileGroup(file: file)].nodes.append(delivery.step.node)
      }
    }
    return groups.sorted { $0.key < $1.key }.map(\.value)
  }
}
