internal import FleetModel

/// A start of nodes, played over all of them at once: which moments of which services come, and when. What waits for a
/// majority waits for other nodes, so that no node can be judged alone.
///
/// Each moment has the latest time of what it waits for; what waits for itself, by whatever way, has none.
struct FleetStart {
  /// Moments in the life of a service on a node.
  enum Moment: Int, CaseIterable, Sendable {
    /// Its process starts.
    case begun
    /// It takes connections, as it does on a node alone.
    case live
    /// It can do its work.
    case ready
    /// It is a member of its group.
    case joined
  }

  /// A moment of a service on a node, by their places.
  struct Event: Hashable {
    let node: Int
    let service: Int
    let moment: Moment
  }

  let nodes: [StartingNode]
  let groups: [Name: QuorumGroup]
  /// When each node starts, in milliseconds; `nil` for one that does not.
  private let starts: [Int?]
  /// Whether an order without a need counts.
  private let countsOrder: Bool
  private let places: [Name: Int]
  private let offsets: [Int]
  private var times: [Int?]
  /// When each group has a majority of its voters; without those that never have.
  private(set) var majorities: [Name: Int] = [:]

  /// Plays a start until nothing more comes of it.
  init(_ nodes: [StartingNode], groups: [Name: QuorumGroup], starts: [Int?], countsOrder: Bool) {
    self.nodes = nodes
    self.groups = groups
    self.starts = starts
    self.countsOrder = countsOrder
    places = Dictionary(
      nodes.indices.map { (nodes[$0].name, $0) }, uniquingKeysWith: { first, _ in first })
    var offsets: [Int] = []
    var count = 0
    for node in nodes {
      offsets.append(count)
      count += node.services.count * Moment.allCases.count
    }
    self.offsets = offsets
    times = [Int?](repeating: nil, count: count)
    settle()
  }

  /// When a moment comes, in milliseconds; `nil` for never.
  subscript(event: Event) -> Int? { times[place(of: event)] }

  /// All moments of a node.
  func events(of node: Int) -> [Event] {
    guard starts[node] != nil else { return [] }
    return nodes[node].services.indices.flatMap { service in
      Moment.allCases.map { Event(node: node, service: service, moment: $0) }
    }
  }

  private func place(of event: Event) -> Int {
    offsets[event.node] + event.service * Moment.allCases.count + event.moment.rawValue
  }

  private mutating func settle() {
    var hasChanged = true
    while hasChanged {
      hasChanged = false
      majorities = groups.compactMapValues { group in
        let times = voters(of: group).compactMap { $0.event.flatMap { self[$0] } }.sorted()
        return times.count < group.majority ? nil : times[group.majority - 1]
      }
      for node in nodes.indices {
        for event in events(of: node) {
          let known = waits(of: event).map { time(of: $0) }
          let latest = known.contains(nil) ? nil : known.compactMap(\.self).max()
          guard latest != self[event] else { continue }
          times[place(of: event)] = latest
          hasChanged = true
        }
      }
    }
  }

  // MARK: Who waits for what

  /// Something that a moment waits for.
  enum Wait {
    /// The node's own start.
    case machine(Int)
    /// A moment of a service, and a pause behind it in milliseconds.
    case event(Event, pause: Int)
    /// A majority of a group's voters.
    case majority(QuorumGroup)
    /// Who takes new members of a group in does not start, or does not run its service.
    case leader(QuorumGroup)
  }

  private func time(of wait: Wait) -> Int? {
    switch wait {
    case .machine(let node): starts[node]
    case .event(let event, let pause): self[event].map { $0 + pause }
    case .majority(let group): majorities[group.name.value]
    case .leader: nil
    }
  }

  /// The first thing that a moment waits for in vain.
  func obstacle(to event: Event) -> Wait? { waits(of: event).first { time(of: $0) == nil } }

  /// Returns everything that a moment waits for in vain.
  func obstacles(to event: Event) -> [Wait] { waits(of: event).filter { time(of: $0) == nil } }

  private func waits(of event: Event) -> [Wait] {
    let node = nodes[event.node]
    let service = node.services[event.service]
    func own(_ moment: Moment, pause: Int = 0) -> Wait {
      .event(Event(node: event.node, service: event.service, moment: moment), pause: pause)
    }
    switch event.moment {
    case .begun:
      var waits = [Wait.machine(event.node)]
      for need in service.needs where need.isRequired || countsOrder {
        guard let place = node.services.firstIndex(where: { $0.name == need.service }) else { continue }
        let moment: Moment =
          switch need.point {
          case .started, .ready: node.services[place].started
          case .healthy: .ready
          case .joined: .joined
          }
        waits.append(.event(Event(node: event.node, service: place, moment: moment), pause: 0))
      }
      if service.join?.moment == .beforeStart, !node.isMember { waits.append(own(.joined)) }
      return waits
    case .live: return [own(.begun, pause: service.estimate)]
    case .ready:
      let isTakenIn = service.join?.moment == .afterLive && !node.isMember
      return [own(.live)] + (isTakenIn ? [own(.joined)] : [])
        + (service.quorum.flatMap { groups[$0] }.map { [.majority($0)] } ?? [])
    case .joined:
      guard let join = service.join else { return [own(service.started)] }
      guard !node.isMember else { return [own(.ready)] }
      let before: Wait =
        switch join.moment {
        case .beforeStart: .machine(event.node)
        case .afterLive: own(.live)
        case .afterReady: own(.ready)
        }
      guard let group = groups[join.group] else { return [before] }
      guard let leader = self.event(.ready, of: group, on: group.leader.value), leader.node != event.node
      else { return [before, .leader(group)] }
      return [before, .event(leader, pause: 0)]
    }
  }

  /// The voters of a group, each with the moment from which it counts; `nil` for one that does not start.
  func voters(of group: QuorumGroup) -> [(name: Name, event: Event?)] {
    group.voters.map { voter in
      let isMember = places[voter.value].map { nodes[$0].isMember } ?? false
      return (voter.value, event(isMember ? .live : .joined, of: group, on: voter.value))
    }
  }

  private func event(_ moment: Moment, of group: QuorumGroup, on name: Name) -> Event? {
    guard let node = places[name], starts[node] != nil,
      let service = nodes[node].services.firstIndex(where: { $0.name == group.service.value })
    else { return nil }
    return Event(node: node, service: service, moment: moment)
  }
}
