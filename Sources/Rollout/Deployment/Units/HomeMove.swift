internal import Bundles
internal import FleetAccess
internal import FleetModel
internal import NodeConnections

/// A service whose next release has another `HOME` than its active one.
struct HomeMove: Sendable {
  let service: Service
  let former: UnitHome
  /// The next `HOME`, or `nil` if the service has none.
  let next: UnitHome?
  /// Whether the next `HOME` has files already. It is false until the node has been asked.
  var hasFilesAtDestination: Bool = false

  /// The line of the plan.
  var note: String {
    let destination = next.map { "moves from \(former.path) to \($0.path)" } ?? "leaves \(former.path)"
    return "the HOME of \(service.name.value) \(destination), without its files"
  }

  /// Returns the move of each unit of a step's services. A container's `HOME` is not a directory of the node.
  static func all(in step: DeploymentStep, changes: [UnitChange], definitions: UnitDefinitions) -> [HomeMove]
  {
    step.node.profile.services.flatMap { service -> [HomeMove] in
      if case .container = service.kind { return [] }
      return changes.filter { service.startedUnits.contains($0.unit) }.compactMap { change in
        HomeMove(of: service, in: step, change: change, definitions: definitions)
      }
    }
  }

  /// Returns `nil` if the unit keeps its home, or had none that it could use.
  private init?(
    of service: Service, in step: DeploymentStep, change: UnitChange, definitions: UnitDefinitions
  ) {
    guard let active = change.active, let nextDefinition = change.next,
      let former = UnitHome(
        of: change.unit, definition: active, homesByFile: definitions.homesByFile,
        homesByAccount: definitions.homesByAccount), !former.isHidden
    else { return nil }
    var homesByFile = definitions.homesByFile
    var homesByAccount = definitions.homesByAccount
    // The profile does not describe the release to which a node rolls back.
    if step.rollbackTarget == nil {
      if let file = service.environmentFile {
        homesByFile[file.path.value.description] =
          file.entries.last { $0.name.value.description == "HOME" }?.value.value
      }
      homesByAccount = Self.nextHomes(ofAccountsOn: step.node, now: homesByAccount, active: active)
    }
    let next = UnitHome(
      of: change.unit, definition: nextDefinition, homesByFile: homesByFile, homesByAccount: homesByAccount)
    guard next?.path != former.path else { return nil }
    self.service = service
    self.former = former
    self.next = next
  }

  /// Returns the homes of a node's accounts after the switch.
  ///
  /// On Debian, an account keeps the home that it was created with. NixOS changes it with the working directory of
  /// its service.
  private static func nextHomes(ofAccountsOn node: FleetNode, now: [String: String], active: UnitDefinition)
    -> [String: String]
  {
    let workingDirectory = UnitText.values(of: "WorkingDirectory", in: active.text).last
    var homes = now
    for account in node.profile.accounts {
      let name = account.name.value.description
      let followsProfile = node.system.isWholeSystem && (account.home != nil || now[name] == workingDirectory)
      if now[name] == nil || followsProfile { homes[name] = account.home?.description }
    }
    return homes
  }
}
