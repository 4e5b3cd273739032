import Diagnostics

@testable import BringUp
@testable import FleetModel

/// A fleet of a few nodes, made by hand.
struct SmallFleet {
  var fleet: Fleet
  var nodes: [StartingNode] = []

  init(formed: Bool = false) {
    let origin = Origin.standard("test")
    fleet = Fleet(
      name: Sourced(Name(unchecked: "small"), origin),
      release: Release(
        version: Sourced("1.0.0", origin), sequence: Sourced(1, origin), epoch: Sourced(0, origin)))
    fleet.formed = Sourced(formed, origin)
  }

  /// Adds a group whose first voter takes new members in, unless another is named.
  mutating func add(group name: String, of service: String, voters: [String], leader: String? = nil) {
    let origin = Origin.standard("test")
    let names = voters.map { Sourced(Name(unchecked: $0), origin) }
    fleet.groups[Name(unchecked: name)] = QuorumGroup(
      name: Sourced(Name(unchecked: name), origin), service: Sourced(Name(unchecked: service), origin),
      voters: names,
      leader: leader.map { Sourced(Name(unchecked: $0), origin) } ?? names[0])
  }

  mutating func add(node name: String, isMember: Bool = true, _ services: [StartingNode.Service]) {
    nodes.append(StartingNode(name: Name(unchecked: name), isMember: isMember, services: services))
  }

  func plan(only: [String]? = nil) -> BringUpPlan {
    BringUpPlan(fleet, nodes: nodes, only: only.map { Set($0.map { Name(unchecked: $0) }) })
  }
}

extension StartingNode.Service {
  /// - Parameters:
  ///   - needs: Services that it requires; with a `?` behind those that it is only ordered after.
  ///   - quorum: The group without whose majority it does no work.
  init(
    _ name: String, needs: [String] = [], estimate: Int = 10, started: FleetStart.Moment = .live,
    quorum: String? = nil, joins: JoinStep.Moment? = nil, group: String? = nil
  ) {
    self.init(
      name: Name(unchecked: name), span: nil,
      needs: needs.map { word in
        let isOrder = word.hasSuffix("?")
        let parts = word.split(separator: "?")[0].split(separator: ".")
        return Need(
          service: Name(unchecked: String(parts[0])),
          point: parts.dropFirst().first.flatMap { Dependency.Point(rawValue: String($0)) } ?? .started,
          isRequired: !isOrder, span: nil)
      }, estimate: estimate, started: started, quorum: quorum.map { Name(unchecked: $0) },
      join: joins.map { Join(moment: $0, group: Name(unchecked: group ?? quorum ?? name)) })
  }
}
