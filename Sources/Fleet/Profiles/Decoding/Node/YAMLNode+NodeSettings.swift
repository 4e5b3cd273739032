internal import FleetModel
internal import YAMLSources

/// Reads the settings of a node that are needed before it has an entry in the roster, and so before `NodeDecoder`.
extension YAMLNode {
  /// Whether a node with these settings runs NixOS, which it does unless its `target` names a distribution.
  var targetsNixOS: Bool { self[NodeKeys.target]?.contains(TargetKeys.distribution) != true }

  /// The `outputs` of a node with these settings, or the default ones of its system.
  var nodeOutputs: Set<Output> {
    guard contains(NodeKeys.outputs) else { return Set(Output.defaults(isNixOS: targetsNixOS)) }
    return Set(self[NodeKeys.outputs].map(\.value))
  }

  /// The `addresses` of a link or a node, each with its network. A network may have one address or a list of them.
  var nodeAddresses: [(network: Sourced<Name>, address: Sourced<NodeAddress>)] {
    namedEntries(in: LinkKeys.addresses).flatMap { network, value in
      (value.scalarText == nil ? value.elements : [value]).compactMap { element in
        element.value(as: Grammar.nodeAddress).map { (network, $0) }
      }
    }
  }
}
