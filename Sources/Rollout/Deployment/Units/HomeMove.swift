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

  /// Returns the move of each unit of a node's services. A container's `HOME` is not a directory of the node.
  static func all(on node: FleetNode, changes: [UnitChange], definitions: UnitDefinitions) -> [HomeMove] {
    node.profile.services.flatMap { service -> [HomeMove] in
      if case .container = service.kind { return [] }
      return changes.filter { service.startedUnits.contains($0.unit) }.compactMap { change in
        HomeMove(of: service, on: node, change: change, definitions: definitions)
      }
    }
  }

  /// Returns `nil` if the unit keeps its home, or had none that it could use.
  private init?(of service: Service, on node: FleetNode, change: UnitChange, definitions: UnitDefinitions) {
    guard let active = change.active, let nextDefinition = change.next,
      let former = UnitHome(
        of: change.unit, definition: active, homesByFile: definitions.homesByFile,
        homesByAccount: definitions.homesByAccount), !former.isHidden
    else { return nil }
    var homesByFile = definitions.homesByFile
    if let file = service.environmentFile {
      homesByFile[file.path.value.description] =
        file.entries.last { $0.name.value.description == "HOME" }?.value.value
    }
    let next = UnitHome(
      of: change.unit, definition: nextDefinition, homesByFile: homesByFile,
      homesByAccount: Self.nextHomes(ofAccountsOn: node, now: definitions.homesByAccount, active: active))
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
