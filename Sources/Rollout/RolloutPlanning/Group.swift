internal import FleetModel

/// A quorum group by names alone, as it is at one moment of a rollout.
struct Group {
  let name: Name
  let voters: [Name]
  let leader: Name
  /// Voters that the running group counts: fewer than the profile names while it grows, more if some were not removed.
  private(set) var size: Int
  var majority: Int { size / 2 + 1 }

  /// Voters that serve it.
  private(set) var up: Set<Name>
  var down: [Name] { voters.filter { !up.contains($0) } }
  /// Voters without a release.
  private var bare: Set<Name>
  /// Voters whose change does not restart its service.
  private let undisturbed: Set<Name>

  init(_ group: QuorumGroup, size: Int?, _ nodes: [RolloutNode]) {
    name = group.name.value
    voters = group.voters.map(\.value)
    leader = group.leader.value
    self.size = size ?? voters.count
    up = Set(voters).intersection(
      nodes.lazy.filter { $0.state.isUp && !$0.downIn.contains(group.name.value) }.map(\.name))
    bare = Set(voters).intersection(nodes.lazy.filter { $0.state == .bare }.map(\.name))
    undisturbed = Set(voters).intersection(
      nodes.lazy.filter { !$0.restarts(group.service.value) }.map(\.name))
  }

  /// The voters that restart its service when they change.
  var restarting: [Name] { voters.filter { !undisturbed.contains($0) } }

  /// The voters that it loses while these nodes change.
  func losses(_ changing: Set<Name>) -> Set<Name> { up.intersection(changing).subtracting(undisturbed) }

  /// Whether it loses nothing, or keeps its majority.
  func spares(_ changing: Set<Name>) -> Bool {
    let lost = losses(changing).count
    return lost == 0 || up.count - lost >= majority
  }

  /// The group once it counts a new voter, which it does before that one is up.
  var grown: Group {
    var grown = self
    if size < voters.count { grown.size += 1 }
    return grown
  }

  /// Whether it has a majority while a new voter starts. A group of one has no other way to grow.
  func admits(_ node: Name) -> Bool { !bare.contains(node) || up.count >= min(grown.majority, size) }

  /// Counts a node as up from here on: a rollout goes on only once it is.
  mutating func repair(_ node: Name) {
    if bare.remove(node) != nil { self = grown }
    if voters.contains(node) { up.insert(node) }
  }
}

extension [Group] {
  mutating func repair(_ nodes: some Collection<Name>) {
    for index in indices { for node in nodes { self[index].repair(node) } }
  }
}
