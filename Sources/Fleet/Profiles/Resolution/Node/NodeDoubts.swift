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

  private static let accessKeys: [[String]] = [
    [NodeKeys.access.name, AccessKeys.ssh.name], [NodeKeys.access.name, AccessKeys.user.name],
    [NodeKeys.access.name, AccessKeys.port.name], [NodeKeys.access.name, AccessKeys.jump.name],
    [NodeKeys.addresses.name], [NodeKeys.links.name], [NodeKeys.hostname.name], [NodeKeys.roles.name],
    [NodeKeys.target.name],
  ]
  private static let readinessKeys: [[String]] = [
    [ServiceKeys.existingUnit.name], [ServiceKeys.unitName.name], [ServiceKeys.instances.name],
    [ServiceKeys.health.name],
  ]

  public init() {}

  /// - Parameters:
  ///   - own: The damage in the node's file.
  ///   - composition: What was found when it was put together with its roles.
  init(_ node: ComposedNode, own: [Damage], composition: Report, in context: FleetContext) {
    let profiles: ProfileSet = context.profiles
    let damage: [Damage] =
      profiles.damage.inside(FleetKeys.defaults.name)
      + node.roles.flatMap { profiles.roles[$0.value]?.damage ?? [] } + own
    access = damage.findings(about: Self.accessKeys)
    access.merge(profiles.damage.findings(about: [[FleetKeys.uses.name], [FleetKeys.flake.name]]))
    membership = damage.findings(about: [[NodeKeys.services.name]])
    membership.merge(profiles.damage.findings(about: [[FleetKeys.groups.name]]))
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
          || damage.findings(about: [
            [NodeKeys.override.name, "\(name)"], [NodeKeys.parameters.name, "\(name)"],
          ]).hasErrors
      })
  }
}
