internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The keys `role` and `site`, which limit an `each` reference to some nodes.
extension Evaluation {
  /// Returns the test for the nodes that an `each` reference lists, or `nil` if it names an unknown role or site.
  mutating func filter(ofIteration node: YAMLNode) -> ((NodeEntry) -> Bool)? {
    let role = node[written: ReferenceKeys.role].flatMap { evaluateText($0) }
    let site = node[written: ReferenceKeys.site].flatMap { evaluateText($0) }
    guard role != nil || site != nil else {
      // An error in one of the two values has been reported.
      return node.contains(ReferenceKeys.role) || node.contains(ReferenceKeys.site) ? nil : { _ in true }
    }
    let networks = context.fleet.networks.values
    guard require(role, among: context.profiles.roles.keys.map(\.description), as: "role"),
      require(site, among: networks.compactMap(\.site?.value.description), as: "site")
    else { return nil }
    let siteNetworks = networks.filter { $0.site?.value.description == site?.value }.map(\.name.value)
    return { peer in
      (role == nil || peer.roles.contains { $0.description == role?.value })
        && (site == nil || siteNetworks.contains(where: peer.isIn))
    }
  }

  /// Returns whether a name is unset or known, and reports it otherwise.
  private mutating func require(_ name: Sourced<String>?, among known: [String], as kind: String) -> Bool {
    guard let name, !known.contains(name.value) else { return true }
    add(
      Diagnostic(
        ProfileRules.unknownReference, "the fleet has no \(kind) named \(name.value)", at: name.span,
        help: known.isEmpty ? "remove `\(kind)`" : Self.suggestName(for: name.value, among: Array(Set(known)))
      ))
    return false
  }
}
