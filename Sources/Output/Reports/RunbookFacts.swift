import Encodings
import FleetModel

/// What a runbook takes from a fleet and from the nodes it was given in full.
struct RunbookFacts {
  /// Most nodes that a list or a set of commands names.
  static let listLimit = 9
  static let rowLimit: Int = 4 * listLimit

  let fleet: Fleet
  /// In order of name.
  let nodes: [Node]
  /// Those and the other nodes of the table, in order of name.
  let known: [Node]
  /// Each service once, in order of name, with a node that runs it: a voter of its group if possible.
  let services: [(service: Service, node: Node)]
  /// Groups in order of name.
  let groups: [QuorumGroup]
  private let places: [Name: Int]

  init(fleet: Fleet, nodes: [Node], listed: [Node] = []) {
    self.fleet = fleet
    let sorted = nodes.sorted { $0.name.value < $1.name.value }
    self.nodes = sorted
    known = (nodes + listed).sorted { $0.name.value < $1.name.value }
    places = Dictionary(
      sorted.enumerated().map { ($1.name.value, $0) }, uniquingKeysWith: { first, _ in first })
    groups = fleet.groups.values.sorted { $0.name.value < $1.name.value }
    var seen = Set<Name>()
    var services: [(service: Service, node: Node)] = []
    let voters = Set(groups.flatMap { $0.voters.map(\.value) })
    for node in sorted.filter({ voters.contains($0.name.value) }) + sorted {
      for service in node.services where seen.insert(service.name.value).inserted {
        services.append((service, node))
      }
    }
    self.services = services.sorted { $0.service.name.value < $1.service.name.value }
  }

  /// Whether nodes form anything together. Those of a web app only run side by side.
  var hasCluster: Bool { !groups.isEmpty || nodes.contains(where: \.isInCluster) }

  var bootsFromNetwork: Bool { nodes.contains(where: \.installsFromNetwork) }

  func node(_ name: Name) -> Node? { places[name].map { nodes[$0] } }

  /// The group's voters that are known in full, in the group's order.
  func voters(of group: QuorumGroup) -> [Node] {
    group.voters.compactMap { node($0.value) }.prefix(Self.listLimit).map { $0 }
  }

  /// Nodes that form the cluster together: all voters of all groups, in order of name.
  var founders: [Node] {
    let voters = Set(groups.flatMap { $0.voters.map(\.value) })
    let named = nodes.filter { $0.mode.value == .bootstrap && voters.contains($0.name.value) }
    let founders = named.isEmpty ? nodes.filter { $0.mode.value == .bootstrap } : named
    return Array(founders.prefix(Self.listLimit))
  }

  /// Nodes of the roster that join a cluster, in order of name.
  var joining: [NodeEntry] { fleet.roster.filter { $0.mode.value == .join } }

  /// Names in a sentence: all of a few, the ends of many.
  static func names(_ names: [String]) -> String {
    if names.count <= listLimit { return names.joined(separator: ", ") }
    let shown = names.prefix(3).joined(separator: ", ")
    return "\(shown), … \(names[names.count - 1]) (\(names.count) in all)"
  }
}

extension Node {
  var getsNixOS: Bool { target.isNixOS && hasDiskLayout }

  var installsFromNetwork: Bool { hasDiskLayout && outputs.contains(.netboot) }

  var isInGeneratedFlake: Bool { target.isNixOS && outputs.contains(.nixos) && ownConfiguration == nil }

  var isInCluster: Bool { !memberships.isEmpty || services.contains { $0.join != nil } }

  /// `-p 2200 root@magnus`, as ssh takes it.
  var sshTarget: String {
    let options: [String?] = [access.jump.map { "-J \($0.value) " }, access.port.map { "-p \($0.value) " }]
    return options.compactMap(\.self).joined() + "\(access.user.value)@\(access.sshHost.value)"
  }

  /// As commands take it.
  var operand: String { "\(fleet)/\(name.value)" }

  /// Where the markers of the first boot are.
  var markerDirectory: String {
    (firstBoot.stateDirectory.value.hasPrefix("/") ? "" : "/var/lib/") + firstBoot.stateDirectory.value
  }

  /// The command that runs a shell command on the node.
  func run(_ command: String) -> String { "imagegen run \(operand) -c \(shellWord(command))" }

  /// The command that runs a task on the node, with the arguments of its example.
  func run(_ task: ServiceTask, of service: Service) -> String {
    let arguments = task.example.isEmpty ? [] : ["--"] + task.example.map(shellWord)
    return (["imagegen run", operand, "\(service.name.value).\(task.name)"] + arguments).joined(
      separator: " ")
  }
}

extension Service {
  /// What is started; a pattern for the instances of a template.
  var startedUnit: String { instances.isEmpty ? unit : "\(unitName.value)@*.service" }
}
