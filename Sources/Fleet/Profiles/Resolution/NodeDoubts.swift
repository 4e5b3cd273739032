public import Diagnostics
public import FleetModel

/// What is not known of a node whose profiles were salvaged.
public struct NodeDoubts: Sendable {
  /// Services whose variables and tasks may differ from what the profiles mean.
  public internal(set) var services: Set<Name> = []
  /// The errors that leave open which services it runs, in which groups it votes, or whether a voter is ready.
  public internal(set) var membership: Report = Report()
  /// The errors that leave open how it is reached.
  var access: Report = Report()

  private static let accessKeys: [[String]] =
    ["ssh", "user", "port", "jump"].map { ["access", $0] }
    + ["addresses", "links", "hostname", "roles", "target"].map { [$0] }
  private static let readinessKeys: [[String]] = [
    ["existing-unit"], ["unit-name"], ["instances"], ["health"],
  ]

  public init() {}

  /// - Parameters:
  ///   - own: The damage in the node's file.
  ///   - composition: What was found when it was put together with its roles.
  init(_ node: ComposedNode, own: [Damage], composition: Report, in context: FleetContext) {
    let profiles: ProfileSet = context.profiles
    let damage: [Damage] =
      profiles.damage.inside("defaults") + node.roles.flatMap { profiles.roles[$0.value]?.damage ?? [] } + own
    access = damage.findings(about: Self.accessKeys)
    access.merge(profiles.damage.findings(about: [["uses"], ["flake"]]))
    membership = damage.findings(about: [["services"]])
    membership.merge(profiles.damage.findings(about: [["groups"]]))
    for name in node.services.map(\.value) where context.group(of: name) != nil {
      membership.merge((profiles.services[name]?.damage ?? []).findings(about: Self.readinessKeys))
    }
    for finding in composition.diagnostics {
      if finding.code == MeaningRules.unknownRole.code { access.add(finding) }
      if finding.code == MeaningRules.unknownService.code { membership.add(finding) }
    }
    services = Set(
      node.services.map(\.value).filter { name in
        context.isBroken(name) || profiles.services[name]?.damage.isEmpty == false
          || damage.findings(about: [["override", "\(name)"], ["parameters", "\(name)"]]).hasErrors
      })
  }
}
