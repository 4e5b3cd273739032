internal import Artifacts
internal import Bundles

/// The units of two descriptions. It knows which of them start, stop, restart and reload.
struct UnitComparison: Sendable {
  private typealias Unit = NodeDescription.Unit

  private let former: NodeDescription
  private let next: NodeDescription
  private let formerUnits: [String: Unit]
  private let nextUnits: [String: Unit]
  /// The names of the unit files that read each setting or secret, in either description.
  private var readers: [String: Set<String>] = [:]

  init(former: NodeDescription, next: NodeDescription) {
    self.former = former
    self.next = next
    formerUnits = Dictionary(former.units.map { ($0.name, $0) }) { first, _ in first }
    nextUnits = Dictionary(next.units.map { ($0.name, $0) }) { first, _ in first }
    for unit in former.units + next.units {
      for name in unit.reads { readers[name, default: []].insert(unit.name) }
    }
  }

  /// The units and instances that start or stop.
  var effects: [DescriptionChange.Effect] {
    let (formerNames, nextNames) = (Self.startedNames(in: former), Self.startedNames(in: next))
    let starts = Self.managedUnits(in: next).filter(\.isEnabled).compactMap { unit in
      ChangeMeaning.units(starts: unit.row.startedNames.filter { !formerNames.contains($0) }).map {
        (unit, $0)
      }
    }
    let stops = Self.managedUnits(in: former).compactMap { unit in
      ChangeMeaning.units(stops: unit.row.startedNames.filter { !nextNames.contains($0) }).map { (unit, $0) }
    }
    guard !starts.isEmpty || !stops.isEmpty else { return [] }
    let definitions = Dictionary(grouping: former.settings + next.settings) { Unit.name(definedAt: $0.name) }
    return (starts + stops).map { unit, meaning in
      DescriptionChange.Effect(
        meaning, files: definitions[unit.name, default: []].flatMap(\.files) + [OutputFile.bundle])
    }
  }

  /// Returns what a changed setting or secret does to the units that run before and after, or `nil` if it does nothing.
  func meaning(ofChanging name: String) -> ChangeMeaning? {
    .all((readers[name] ?? []).sorted().compactMap { meaning(ofChanging: name, for: $0) })
  }

  private func meaning(ofChanging name: String, for unitName: String) -> ChangeMeaning? {
    guard let old = formerUnits[unitName], let new = nextUnits[unitName], new.isEnabled else { return nil }
    let running = new.row.startedNames.filter(Set(old.row.startedNames).contains)
    let reader = new.reads.contains(name) ? new : old
    if new.role == .firewall || new.canReload && reader.reloads.contains(name) && old.sockets == new.sockets {
      return .units(reloads: running)
    }
    guard let restart = ChangeMeaning.units(restarts: running) else { return nil }
    guard !new.followingTasks.isEmpty else { return restart }
    let tasks =
      (new.followingTasks.count == 1 ? "task " : "tasks ") + new.followingTasks.joined(separator: ", ")
    return .all([restart, ChangeMeaning(.restart, "needs \(tasks) after the rollout")])
  }

  private static func startedNames(in description: NodeDescription) -> Set<String> {
    Set(description.units.flatMap(\.row.startedNames))
  }

  /// On NixOS, the user's modules decide whether an existing unit runs.
  private static func managedUnits(in description: NodeDescription) -> [Unit] {
    description.units.filter { !(description.isNixOS && $0.isExisting) }
  }
}
