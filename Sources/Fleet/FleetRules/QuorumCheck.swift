internal import Diagnostics
internal import FleetModel

/// Checks groups against the nodes: who votes, who joins, and whether all agree.
struct QuorumCheck {
  private let fleet: Fleet
  private let entries: [Name: NodeEntry]
  private let incomplete: Set<Name>

  init(_ fleet: Fleet, incomplete: Set<Name>) {
    self.fleet = fleet
    self.incomplete = incomplete
    entries = Dictionary(fleet.roster.map { ($0.name.value, $0) }, uniquingKeysWith: { first, _ in first })
  }

  func report() -> Report {
    var report = Report()
    var services: [Name: QuorumGroup] = [:]
    for group in fleet.groups.values.sorted(by: Self.isWrittenBefore) {
      if let first = services[group.service.value] {
        report.add(
          Diagnostic(
            FleetRules.groupTwice, "service \(group.service.value) already has a group: \(first.name.value)",
            at: group.service.span,
            related: label("the first", first.service.span), help: "remove one of the two"))
        continue
      }
      services[group.service.value] = group
      report.merge(size(of: group))
      report.merge(voters(of: group))
      report.merge(leader(of: group))
      report.merge(others(than: group))
      report.merge(posture(of: group))
    }
    return report
  }

  /// In the order written, so that the later of two is the one too many.
  private static func isWrittenBefore(_ one: QuorumGroup, _ other: QuorumGroup) -> Bool {
    guard let left = one.name.span, let right = other.name.span else {
      return one.name.value < other.name.value
    }
    return left < right
  }

  private func size(of group: QuorumGroup) -> Report {
    let names = group.voters.map(\.value)
    let count = Set(names).count
    if fleet.services[group.service.value] == nil {
      let help = Suggestion.nearest(
        to: group.service.value.description, in: fleet.services.keys.map(\.description).sorted())
      return Report(
        Diagnostic(
          FleetRules.memberWithoutService,
          "group \(group.name.value) is for service \(group.service.value), which is not declared",
          at: group.service.span,
          help: help.map { "did you mean \($0)?" }
            ?? "add services/\(group.service.value).yaml, or remove the group"))
    }
    if count < 3 {
      return Report(
        Diagnostic(
          FleetRules.smallGroup,
          "group \(group.name.value) has \(count == 1 ? "one voter" : "\(count) voters")",
          at: group.name.span,
          help: "use at least three voters: they tolerate one failure"))
    }
    guard count % 2 == 0 else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.evenGroup, "group \(group.name.value) has an even number of voters: \(count)",
        at: group.name.span,
        help: "use \(count - 1) voters: they tolerate as many failures"))
  }

  private func voters(of group: QuorumGroup) -> Report {
    var report = Report()
    for voter in group.voters where !incomplete.contains(voter.value) {
      guard let entry = entries[voter.value] else {
        let known = fleet.roster.count > 1000 ? [] : fleet.roster.map(\.name.value.description)
        let nearest = Suggestion.nearest(to: voter.value.description, in: known)
        report.add(
          Diagnostic(
            FleetRules.unknownMember, "voter \(voter.value) is not a node of this fleet", at: voter.span,
            help: nearest.map { "did you mean \($0)?" }
              ?? "add nodes/\(voter.value).yaml, or remove this voter"))
        continue
      }
      if fleet.services[group.service.value] != nil, !entry.services.contains(group.service.value) {
        report.add(
          Diagnostic(
            FleetRules.memberWithoutService, "voter \(voter.value) does not run \(group.service.value)",
            at: voter.span,
            related: label("the node", entry.name.span),
            help: "add a role that runs it, or remove the node from voters"))
      }
      if !fleet.formed.value, entry.mode.value == .join, followsMode(group) {
        report.add(
          Diagnostic(
            FleetRules.joiningPeer,
            "\(voter.value) \(describeMode(of: entry)), but group \(group.name.value) lists it as an initial member",
            at: entry.mode.span ?? entry.name.span,
            related: label("listed here", voter.span),
            help: "set `mode: bootstrap`, or remove it from voters",
            node: voter.value.description))
      }
    }
    return report
  }

  /// Quotes `mode` only if a profile sets it.
  private func describeMode(of entry: NodeEntry) -> String {
    let mode = entry.mode.value.rawValue
    return entry.mode.span == nil ? "sets no `mode`, which defaults to \(mode)" : "has `mode: \(mode)`"
  }

  private func followsMode(_ group: QuorumGroup) -> Bool {
    fleet.services[group.service.value]?.hasExistingUnit != true
  }

  private func leader(of group: QuorumGroup) -> Report {
    guard case .profile = group.leader.origin else { return Report() }
    let voters = group.voters.map(\.value)
    guard entries[group.leader.value] != nil || incomplete.contains(group.leader.value) else {
      let nearest = Suggestion.nearest(to: group.leader.value.description, in: voters.map(\.description))
      return Report(
        Diagnostic(
          FleetRules.unknownLeader, "leader \(group.leader.value) is not a node of this fleet",
          at: group.leader.span,
          help: nearest.map { "did you mean \($0)?" } ?? "choose one of the voters"))
    }
    guard !voters.contains(group.leader.value) else { return Report() }
    return Report(
      Diagnostic(
        FleetRules.unknownLeader, "leader \(group.leader.value) is not a voter of group \(group.name.value)",
        at: group.leader.span,
        related: label("the voters", group.voters.first?.span), help: "choose one of the voters"))
  }

  /// Nodes that run the service without a vote, and lists that nodes keep of their own.
  private func others(than group: QuorumGroup) -> Report {
    var report = Report()
    let voters = Set(group.voters.map(\.value))
    // A voter that is nobody was most likely meant to be one of these.
    let isKnown = voters.allSatisfy { entries[$0] != nil || incomplete.contains($0) }
    for entry in fleet.roster where !incomplete.contains(entry.name.value) {
      let runs = entry.services.contains(group.service.value)
      if runs, isKnown, followsMode(group), !voters.contains(entry.name.value),
        fleet.mode(of: entry).value == .bootstrap
      {
        report.add(
          Diagnostic(
            FleetRules.peersDisagree,
            "\(entry.name.value) \(describeMode(of: entry)), but group \(group.name.value) does not list it",
            at: entry.mode.span ?? entry.name.span, related: label("the voters", group.voters.first?.span),
            help: "set `mode: join`, or add it to voters", node: entry.name.value.description))
      }
      if let own = entry.initialPeers[group.name.value], Set(own.map(\.value)) != voters {
        report.add(
          Diagnostic(
            FleetRules.peersDisagree,
            "\(entry.name.value) and group \(group.name.value) have different initial members",
            at: own.first?.span ?? entry.name.span, related: label("the group's", group.voters.first?.span),
            help: "remove initial-peers: the group's list applies to all members",
            node: entry.name.value.description))
      }
    }
    return report
  }

  private func posture(of group: QuorumGroup) -> Report {
    guard let declared = fleet.services[group.service.value]?.posture, !declared.isEmpty else {
      return Report()
    }
    var report = Report()
    let members = fleet.roster.filter {
      $0.services.contains(group.service.value) && !incomplete.contains($0.name.value)
    }
    for fact in declared {
      let values = members.map { entry in
        (entry, entry.posture[group.service.value]?.first { $0.key == fact.key }?.value ?? fact.value)
      }
      let common = mostCommon(values.map(\.1.value))
      guard let reference = values.first(where: { $0.1.value == common }) else { continue }
      if fact.key == "replicas", common == "1", group.voters.count > 1 {
        report.add(
          Diagnostic(
            FleetRules.singleReplica,
            "\(group.service.value) keeps one replica, but group \(group.name.value) has \(group.voters.count) voters",
            at: reference.1.span ?? group.name.span,
            help: "set it to \(min(group.voters.count, 3)), so that the data outlives a node"))
      }
      for (entry, value) in values where value.value != common {
        report.add(
          Diagnostic(
            FleetRules.postureDiffers,
            """
            \(fact.key) is \(value.value) on \(entry.name.value), but \(common) on \
            \(reference.0.name.value)
            """,
            at: value.span ?? entry.name.span,
            related: label("\(common) is set here", reference.1.span),
            help: "set it once, in fleet.yaml or in the service",
            node: entry.name.value.description))
      }
    }
    return report
  }

  /// The value most members have; of equals the smallest, so that the finding is the same each time.
  private func mostCommon(_ values: [String]) -> String {
    var counts: [String: Int] = [:]
    for value in values { counts[value, default: 0] += 1 }
    return counts.max { ($0.value, $1.key) < ($1.value, $0.key) }?.key ?? ""
  }

  private func label(_ message: String, _ span: Span?) -> [Label] {
    span.map { [Label(message, at: $0)] } ?? []
  }
}
