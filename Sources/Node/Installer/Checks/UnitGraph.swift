internal import InstallerCalls

/// What starts together once a release is installed, and what waits for what: the next boot and the release's units,
/// with what systemd adds by itself (default dependencies of systemd.service(5), systemd.target(5) and others).
struct UnitGraph {
  /// By name.
  private(set) var units: [String: UnitIndex.Unit] = [:]
  /// The unit behind each name: an alias has another.
  private var names: [String: String] = [:]
  private var waits: [String: Set<String>] = [:]

  init(_ index: UnitIndex, from roots: [String]) throws(InstallerError) {
    var todo = roots
    while let name = todo.popLast() {
      guard names[name] == nil, let unit = try index.loadUnit(named: name) else { continue }
      names[name] = unit.name
      if unit.isMasked || units[unit.name] != nil { continue }
      names[unit.name] = unit.name
      units[unit.name] = unit
      todo += unit.pulls
    }
    let all = units.keys.sorted()
    for name in all {
      for other in units[name]?.after ?? [] { wait(name, for: other) }
      for other in units[name]?.before ?? [] { wait(other, for: name) }
    }
    let usual = all.filter { units[$0]?.hasDefaults ?? false }
    for name in usual { addDefaults(name) }
    // A target waits for what it starts, but for what says that it comes behind the target.
    for name in usual where name.hasSuffix(".target") {
      for other in units[name]?.pulls ?? [] {
        guard let other = names[other], units[other]?.hasDefaults == true else { continue }
        if !(waits[other]?.contains(name) ?? false) { wait(name, for: other) }
      }
    }
  }

  private mutating func wait(_ name: String, for other: String) {
    guard let name = names[name], let other = names[other], name != other, units[name] != nil,
      units[other] != nil
    else { return }
    waits[name, default: []].insert(other)
  }

  private mutating func addDefaults(_ name: String) {
    let kind = UnitIndex.ending(name)
    switch kind {
    case "service":
      wait(name, for: "sysinit.target")
      wait(name, for: "basic.target")
    case "socket", "timer", "path":
      wait(name, for: "sysinit.target")
      wait(kind + "s.target", for: name)
      wait(String(name.dropLast(kind.utf8.count)) + "service", for: name)
    default: break
    }
  }

  /// Units that wait for themselves, and some between them: what is left when everything starts that can.
  func stuck() -> Set<String> {
    var behind: [String: [String]] = [:]
    var counts: [String: Int] = [:]
    for (name, others) in waits {
      counts[name] = others.count
      for other in others { behind[other, default: []].append(name) }
    }
    var ready = units.keys.filter { counts[$0] == nil }
    while let name = ready.popLast() {
      for other in behind[name] ?? [] {
        counts[other, default: 0] -= 1
        if counts[other] == 0 { ready.append(other) }
      }
    }
    return Set(counts.filter { $0.value > 0 }.map { $0.key })
  }

  /// The shortest way from a unit back to itself, each waiting for the next.
  func cycle(through start: String) -> [String]? {
    var before: [String: String] = [:]
    var front = [start]
    while !front.isEmpty {
      var next: [String] = []
      for unit in front {
        for other in (waits[unit] ?? []).sorted() where before[other] == nil {
          before[other] = unit
          if other == start { return [start] + way(to: unit, from: start, before) + [start] }
          next.append(other)
        }
      }
      front = next
    }
    return nil
  }

  private func way(to end: String, from start: String, _ before: [String: String]) -> [String] {
    var way: [String] = []
    var here = end
    while here != start, let last = before[here] {
      way.append(here)
      here = last
    }
    return way.reversed()
  }
}
