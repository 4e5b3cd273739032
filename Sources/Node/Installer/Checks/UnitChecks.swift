internal import Bundles
internal import InstallerCalls

/// Checks that the release's units replace none of the host's, and that everything they refer to exists.
final class UnitChecks: NodeCheck {
  func run() throws(InstallerError) {
    let index = try unitIndex()
    for name in manifest.units.map({ $0.name }) + manifest.host.masks where !UnitText.isName(name) {
      addFinding(.unitText, "'\(name)' is not a valid unit name", subject: name)
    }
    for file in manifest.files where file.path.hasPrefix(NodePaths.unitDirectory) {
      let text = inspection.texts[file.path] ?? []
      if manifest.host.masks.contains(where: { NodePaths.unitDirectory + $0 == file.path }), file.size == 0 {
        continue
      } else if UnitText.isUnit(file.path) {
        try placed(NodePaths.lastComponent(of: file.path), index)
      } else {
        try dropIn(file.path)
      }
      if text.contains(0) || text.contains(where: { $0 < 32 && $0 != 10 && $0 != 9 }) {
        addFinding(.unitText, "a unit file contains control characters", subject: file.path)
      }
      try contents(file.path, UnitText.assignments(text), index)
    }
    try order(index)
  }

  /// The units that the node will have.
  private func unitIndex() throws(InstallerError) -> UnitIndex {
    let own = manifest.files.filter { $0.path.hasPrefix(NodePaths.unitDirectory) }.map { $0.path }
    var ownTexts: [String: [UInt8]] = [:]
    for path in own { ownTexts[path] = inspection.texts[path] ?? [] }
    let links = UnitText.enabled(manifest, ownTexts)
    let gone = (active?.links.keys.sorted() ?? []).filter { ownTexts[$0] == nil && links[$0] == nil }
    return try UnitIndex(tree, texts: ownTexts, links: links, excluding: Set(gone))
  }

  /// Nothing that starts with the next boot waits for itself, for systemd would leave a unit out; and nothing needs a
  /// unit that goes with the release before.
  private func order(_ index: UnitIndex) throws(InstallerError) {
    let own = manifest.units.flatMap { $0.startedNames }
    let former = Set((active?.manifest.units ?? []).flatMap { $0.startedNames })
    guard !own.isEmpty || !former.isEmpty else { return }
    let graph = try UnitGraph(index, from: ["default.target"] + own)
    for name in graph.units.keys.sorted() where !own.contains(name) {
      for other in graph.units[name]?.requires ?? []
      where former.contains(other) && index.path(of: other) == nil {
        addFinding(
          .requiredUnit, "this release removes it, but \(name) requires it", subject: other,
          help: "disable \(name) first")
      }
    }
    let stuck = graph.stuck()
    for name in own.sorted() where stuck.contains(name) {
      guard let cycle = graph.cycle(through: name) else { continue }
      // One says it: others of the same circle would say the same.
      return addFinding(
        .orderingCycle, "ordering cycle: \(cycle.joined(separator: " after "))", subject: name,
        help: "remove one of these dependencies; otherwise systemd skips one of the units at boot")
    }
  }

  /// A unit that takes the place of one that the system brings, or that is masked.
  private func placed(_ name: String, _ index: UnitIndex) throws(InstallerError) {
    if !UnitText.isName(name) { addFinding(.unitText, "'\(name)' is not a valid unit name", subject: name) }
    for folder in ["usr/lib/systemd/system", "lib/systemd/system"] {
      guard let found = try tree.resolved(folder), try tree.status(found + "/" + name) != nil else {
        continue
      }
      addFinding(
        .foreignUnit, "\(name) is a system unit", subject: name,
        help: "use it with `existing-unit`, or set another `unit-name` and name it in `replaces`")
      break
    }
    if try tree.link(NodePaths.unitDirectory + name) == "/dev/null" {
      addFinding(.mask, "\(name) is masked", subject: name, help: "run `systemctl unmask \(name)`")
    } else if let place = index.path(of: name), place != NodePaths.unitDirectory + name {
      addFinding(
        .foreignUnit, "/\(place) overrides the unit", subject: name, help: "run `systemctl revert \(name)`")
    }
  }

  /// Drop-ins belong to units of the bundle: others' are not its to change.
  private func dropIn(_ path: String) throws(InstallerError) {
    let folder = NodePaths.lastComponent(of: NodePaths.parent(of: path))
    guard folder.hasSuffix(".d"),
      NodePaths.parent(of: NodePaths.parent(of: path)) + "/" == NodePaths.unitDirectory
    else {
      return addFinding(.foreignUnit, "not a unit or a drop-in", subject: path)
    }
    let unit = String(folder.dropLast(2))
    if !manifest.units.contains(where: { $0.name == unit }) {
      addFinding(.foreignUnit, "a drop-in for \(unit), which is not part of the bundle", subject: path)
    }
  }

  private func contents(
    _ path: String, _ lines: [(key: String, value: String)], _ index: UnitIndex
  ) throws(InstallerError) {
    let made = Set(manifest.users.map { $0.name })
    let accounts = try Accounts(tree)
    for line in lines {
      switch line.key {
      case "Requires", "Requisite", "BindsTo":
        for name in UnitText.values(of: line.key, in: Array("\(line.key)=\(line.value)".utf8)) {
          try required(name, by: path, index)
        }
      case "User":
        if !made.contains(line.value), !line.value.isEmpty, accounts.owner(named: line.value) == nil,
          UInt32(line.value) == nil, !line.value.utf8.contains(37), !isDynamic(lines)
        {
          addFinding(.unitAccount, "user \(line.value) in User= does not exist", subject: path)
        }
      default: break
      }
    }
  }

  private func isDynamic(_ lines: [(key: String, value: String)]) -> Bool {
    lines.contains { $0.key == "DynamicUser" && ["yes", "true", "1", "on"].contains($0.value) }
  }

  private func required(_ name: String, by path: String, _ index: UnitIndex) throws(InstallerError) {
    guard UnitText.isName(name), !name.utf8.contains(64), !name.utf8.contains(92) else { return }
    if manifest.units.contains(where: { $0.name == name }) { return }
    if let unit = try index.loadUnit(named: name) {
      if unit.isMasked {
        addFinding(
          .mask, "\(name) is required but masked", subject: path, help: "run `systemctl unmask \(name)`")
      }
      return
    }
    if manifest.host.quadletUnits.contains(name) { return }
    // Mounts, slices and devices are made by systemd itself.
    for kind in [".mount", ".slice", ".device", ".swap"] where name.hasSuffix(kind) { return }
    addFinding(.requiredUnit, "\(name) is required but does not exist", subject: path)
  }

}
