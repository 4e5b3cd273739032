internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension Inspection {
  /// Units that are nobody else's, and have all they name.
  mutating func units() throws(NodeFailure) {
    let index = try unitIndex()
    for name in manifest.units.map({ $0.name }) + manifest.host.masks where !UnitText.isName(name) {
      refuse(.unitText, "'\(name)' is not a valid unit name", name)
    }
    for file in manifest.files where file.path.hasPrefix(Places.units) {
      let text = texts[file.path] ?? []
      if manifest.host.masks.contains(where: { Places.units + $0 == file.path }), file.size == 0 {
        continue
      } else if UnitText.isUnit(file.path) {
        try placed(Places.name(file.path), index)
      } else {
        try dropIn(file.path)
      }
      if text.contains(0) || text.contains(where: { $0 < 32 && $0 != 10 && $0 != 9 }) {
        refuse(.unitText, "a unit file contains control characters", file.path)
      }
      try contents(file.path, UnitText.assignments(text), index)
    }
    try order(index)
  }

  /// The units that the node will have.
  private func unitIndex() throws(NodeFailure) -> UnitIndex {
    let own = manifest.files.filter { $0.path.hasPrefix(Places.units) }.map { $0.path }
    var ownTexts: [String: [UInt8]] = [:]
    for path in own { ownTexts[path] = texts[path] ?? [] }
    let links = UnitText.enabled(manifest, ownTexts)
    let gone = (current?.links.keys.sorted() ?? []).filter { ownTexts[$0] == nil && links[$0] == nil }
    return try UnitIndex(tree, texts: ownTexts, links: links, gone: Set(gone))
  }

  /// Nothing that starts with the next boot waits for itself, for systemd would leave a unit out; and nothing needs a
  /// unit that goes with the release before.
  private mutating func order(_ index: UnitIndex) throws(NodeFailure) {
    let own = manifest.units.flatMap { $0.startedNames }
    let former = Set((current?.manifest.units ?? []).flatMap { $0.startedNames })
    guard !own.isEmpty || !former.isEmpty else { return }
    let graph = try UnitGraph(index, from: ["default.target"] + own)
    for name in graph.units.keys.sorted() where !own.contains(name) {
      for other in graph.units[name]?.requires ?? []
      where former.contains(other) && index.path(of: other) == nil {
        refuse(
          .requiredUnit, "this release removes it, but \(name) requires it", other,
          help: "disable \(name) first")
      }
    }
    let stuck = graph.stuck()
    for name in own.sorted() where stuck.contains(name) {
      guard let cycle = graph.cycle(through: name) else { continue }
      // One says it: others of the same circle would say the same.
      return refuse(
        .orderingCycle, "ordering cycle: \(cycle.joined(separator: " after "))", name,
        help: "remove one of these dependencies; otherwise systemd skips one of the units at boot")
    }
  }

  /// A unit that takes the place of one that the system brings, or that is masked.
  private mutating func placed(_ name: String, _ index: UnitIndex) throws(NodeFailure) {
    if !UnitText.isName(name) { refuse(.unitText, "'\(name)' is not a valid unit name", name) }
    for folder in ["usr/lib/systemd/system", "lib/systemd/system"] {
      guard let found = try tree.resolved(folder), try tree.status(found + "/" + name) != nil else {
        continue
      }
      refuse(
        .foreignUnit, "\(name) is a system unit", name,
        help: "use it with `existing-unit`, or set another `unit-name` and name it in `replaces`")
      break
    }
    if try tree.link(Places.units + name) == "/dev/null" {
      refuse(.mask, "\(name) is masked", name, help: "run `systemctl unmask \(name)`")
    } else if let place = index.path(of: name), place != Places.units + name {
      refuse(.foreignUnit, "/\(place) overrides the unit", name, help: "run `systemctl revert \(name)`")
    }
  }

  /// Drop-ins belong to units of the bundle: others' are not its to change.
  private mutating func dropIn(_ path: String) throws(NodeFailure) {
    let folder = Places.name(Places.parent(path))
    guard folder.hasSuffix(".d"), Places.parent(Places.parent(path)) + "/" == Places.units else {
      return refuse(.foreignUnit, "not a unit or a drop-in", path)
    }
    let unit = String(folder.dropLast(2))
    if !manifest.units.contains(where: { $0.name == unit }) {
      refuse(.foreignUnit, "a drop-in for \(unit), which is not part of the bundle", path)
    }
  }

  private mutating func contents(
    _ path: String, _ lines: [(key: String, value: String)], _ index: UnitIndex
  ) throws(NodeFailure) {
    let made = Set(manifest.users.map { $0.name })
    let accounts = Accounts(
      passwd: try tree.read("etc/passwd", limit: Accounts.fileLimit) ?? [],
      group: try tree.read("etc/group", limit: Accounts.fileLimit) ?? [])
    for line in lines {
      switch line.key {
      case "Requires", "Requisite", "BindsTo":
        for name in UnitText.values(of: line.key, in: Array("\(line.key)=\(line.value)".utf8)) {
          try required(name, by: path, index)
        }
      case "User":
        if !made.contains(line.value), !line.value.isEmpty, accounts.owner(line.value) == nil,
          UInt32(line.value) == nil, !line.value.utf8.contains(37), !isDynamic(lines)
        {
          refuse(.unitAccount, "user \(line.value) in User= does not exist", path)
        }
      default: break
      }
    }
  }

  private func isDynamic(_ lines: [(key: String, value: String)]) -> Bool {
    lines.contains { $0.key == "DynamicUser" && ["yes", "true", "1", "on"].contains($0.value) }
  }

  private mutating func required(_ name: String, by path: String, _ index: UnitIndex) throws(NodeFailure) {
    guard UnitText.isName(name), !name.utf8.contains(64), !name.utf8.contains(92) else { return }
    if manifest.units.contains(where: { $0.name == name }) { return }
    if let unit = try index.unit(name) {
      if unit.isMasked {
        refuse(.mask, "\(name) is required but masked", path, help: "run `systemctl unmask \(name)`")
      }
      return
    }
    if manifest.host.quadletUnits.contains(name) { return }
    // Mounts, slices and devices are made by systemd itself.
    for kind in [".mount", ".slice", ".device", ".swap"] where name.hasSuffix(kind) { return }
    refuse(.requiredUnit, "\(name) is required but does not exist", path)
  }

  /// The names in `${NAME}`; `$${` is a dollar sign.
  static func variables(_ value: String) -> [String] {
    let bytes = Array(value.utf8)
    var names: [String] = []
    var index = 0
    while index + 1 < bytes.count {
      if bytes[index] == 36, bytes[index + 1] == 36 {
        index += 2
      } else if bytes[index] == 36, bytes[index + 1] == 123, let end = bytes[index...].firstIndex(of: 125) {
        names.append(String(decoding: bytes[(index + 2)..<end], as: UTF8.self))
        index = end
      } else {
        index += 1
      }
    }
    return names
  }
}
