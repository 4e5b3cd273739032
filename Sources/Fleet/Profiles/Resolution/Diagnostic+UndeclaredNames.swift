internal import Diagnostics
internal import FleetModel

extension Diagnostic {
  /// Returns the error for the name of a secret that is not among the fleet's `secrets`.
  static func undeclaredSecret(_ name: Sourced<Name>, among secrets: [Name: SecretDeclaration]) -> Diagnostic
  {
    let nearest = Suggestion.nearest(to: "\(name.value)", in: secrets.keys.map(\.description).sorted())
    return Diagnostic(
      MeaningRules.unknownSecret, "no secret named \(name.value)", at: name.span,
      help: nearest.map { "did you mean \($0)?" } ?? "declare it in fleet.yaml")
  }

  /// Returns the error for the name of a quorum group that is not among the fleet's `groups`.
  static func undeclaredGroup(_ name: String, at span: Span?, among groups: [Name: QuorumGroup]) -> Diagnostic
  {
    let nearest = Suggestion.nearest(to: name, in: groups.keys.map(\.description).sorted())
    return Diagnostic(
      MeaningRules.unknownGroup, "no group named \(name)", at: span,
      help: nearest.map { "did you mean \($0)?" } ?? "declare it under groups in fleet.yaml")
  }

  /// Returns the error for the name of a network that is not among the fleet's `networks`.
  static func undeclaredNetwork(_ name: Sourced<Name>, among networks: [Name: Network]) -> Diagnostic {
    let nearest = Suggestion.nearest(
      to: name.value.description, in: networks.keys.map(\.description).sorted())
    return Diagnostic(
      MeaningRules.unknownNetwork, "no network named \(name.value)", at: name.span,
      help: nearest.map { "did you mean \($0)?" } ?? "declare it under networks in fleet.yaml")
  }
}
