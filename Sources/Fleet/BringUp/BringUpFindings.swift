internal import Diagnostics
internal import FleetModel

/// Says why moments of a start never come: each cause once, however much waits for it.
struct BringUpFindings {
  private let start: FleetStart

  init(_ start: FleetStart) { self.start = start }

  func report(on events: [FleetStart.Event], rule: Rule) -> Report {
    var causes: [String: (root: FleetStart.Event, reason: String, waiting: Set<String>)] = [:]
    for event in events where start[event] == nil {
      let (root, reason) = cause(of: event)
      causes["\(service(root).name) \(reason)", default: (root, reason, [])].waiting.insert(name(event))
    }
    var report = Report()
    for (_, (root, reason, waiting)) in causes.sorted(by: { $0.key < $1.key }) {
      report.add(
        Diagnostic(
          rule,
          "\(name(root)) never \(verb(root.moment)): \(reason)"
            + Self.tail(waiting.subtracting([name(root)])),
          at: service(root).span, help: help(root), node: start.nodes[root.node].name.description))
    }
    return report
  }

  /// Follows what is waited for in vain to its end.
  private func cause(of event: FleetStart.Event) -> (root: FleetStart.Event, reason: String) {
    var event = event
    var seen: Set<FleetStart.Event> = []
    while seen.insert(event).inserted {
      guard let next = next(event) else { return (event, reason(event)) }
      event = next
    }
    return (event, "it waits for itself through \(ring(from: event))")
  }

  /// The moment that one waits for in vain; `nil` where it is no other moment that is missing.
  private func next(_ event: FleetStart.Event) -> FleetStart.Event? {
    switch start.obstacle(to: event) {
    case .event(let next, _): return next
    case .majority(let group):
      let voters = start.voters(of: group).compactMap(\.event)
      return voters.count < group.majority ? nil : voters.first { start[$0] == nil }
    default: return nil
    }
  }

  private func reason(_ event: FleetStart.Event) -> String {
    switch start.obstacle(to: event) {
    case .majority(let group):
      let running = start.voters(of: group).count { $0.event != nil }
      let found = running == 0 ? "none starts" : running == 1 ? "only 1 starts" : "only \(running) start"
      return
        "it needs \(group.majority) of the \(group.voters.count) voters of \(group.name.value), but \(found)"
    case .leader(let group):
      return "\(group.leader.value), which admits new members to \(group.name.value), is not running"
    default: return "its node does not start"
    }
  }

  /// The other services of a ring, in the order that they are waited for.
  private func ring(from root: FleetStart.Event) -> String {
    var names: [String] = []
    var event = next(root)
    while let step = event, step != root, names.count < 16 {
      if names.last != name(step), name(step) != name(root) { names.append(name(step)) }
      event = next(step)
    }
    return names.joined(separator: ", ")
  }

  private func service(_ event: FleetStart.Event) -> StartingNode.Service {
    start.nodes[event.node].services[event.service]
  }

  private func name(_ event: FleetStart.Event) -> String {
    "\(service(event).name) on \(start.nodes[event.node].name)"
  }

  private func verb(_ moment: FleetStart.Moment) -> String {
    switch moment {
    case .begun: "starts"
    case .live: "runs"
    case .ready: "becomes ready"
    case .joined: "becomes a member"
    }
  }

  private func help(_ event: FleetStart.Event) -> String {
    switch start.obstacle(to: event) {
    case .majority(let group):
      let missing = start.voters(of: group).filter { $0.event == nil }.map(\.name.description)
      return "start it together with \(missing.joined(separator: " or "))"
    case .leader(let group):
      return "start \(group.leader.value) first, or set another leader for \(group.name.value)"
    default: return "remove one of these dependencies"
    }
  }

  private static func tail(_ waiting: Set<String>) -> String {
    guard !waiting.isEmpty else { return "" }
    return
      "; \(waiting.sorted().map { "\($0)" }.abridged(to: 1)) \(waiting.count == 1 ? "waits" : "wait") for it"
  }
}
