internal import FleetModel
internal import YAMLSources

extension YAMLNode {
  /// The `addresses` of a link or a node, each with its network. A network may have one address or a list of them.
  var nodeAddresses: [(network: Sourced<Name>, address: Sourced<NodeAddress>)] {
    namedEntries(in: LinkKeys.addresses).flatMap { network, value in
      (value.scalarText == nil ? value.elements : [value]).compactMap { element in
        element.value(as: Grammar.nodeAddress).map { (network, $0) }
      }
    }
  }
}
