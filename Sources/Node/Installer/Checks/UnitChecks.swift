internal import Bundles
internal import InstallerCalls

/// Checks that the release's units replace none of the host's, and that everything they refer to exists.
final class UnitChecks: NodeCheck {
  func run() throws(InstallerError) {
    let index = try loadUnitIndex()
    for name in manifest.units.map({ $0.name }) + manifest.host.masks { checkNameIsValid(name) }
    for file in manifest.files where file.path.hasPrefix(NodePaths.unitDirectory) {
      let isMask =
        file.size == 0 && manifest.host.masks.contains { NodePaths.unitDirectory + $0 == file.path }
      if isMask { continue }
      if UnitText.isUnit(file.path) {
        let name = NodePaths.lastComponent(of: file.path)
        checkNameIsValid(name)
        try checkNameIsFree(name, in: index)
      } else {
        checkDropIn(at: file.path)
      }
      try checkContent(ofFile: file.path, in: index)
    }
    try checkDependencies(in: index)
  }

  /// Returns an index of the units that the node will have once the release is installed.
  private func loadUnitIndex() throws(InstallerError) -> UnitIndex {
    var texts: [String: [UInt8]] = [:]
    for file in manifest.files where file.path.hasPrefix(NodePaths.unitDirectory) {
      texts[file.path] = inspection.texts[file.path] ?? []
    }
    let links = UnitText.enabled(manifest, texts)
    let removedPaths = (active?.links.keys.sorted() ?? []).filter { texts[$0] == nil && links[$0] == nil }
    return try UnitIndex(tree, texts: texts, links: links, excluding: Set(removedPaths))
  }

  private func checkNameIsValid(_ name: String) {
    if !UnitText.isName(name) { addFinding(.unitText, "'\(name)' is not a valid unit name", subject: name) }
  }

  /// Checks that the distribution has no unit of this name, and that the host neither masks nor overrides it.
  private func checkNameIsFree(_ name: String, in index: UnitIndex) throws(InstallerError) {
    if try isDistributionUnit(name) {
      addFinding(
        .foreignUnit, "\(name) is a system unit", subject: name,
        help: "use it with `existing-unit`, or set another `unit-name` and name it in `replaces`")
    }
    if try tree.link(NodePaths.unitDirectory + name) == "/dev/null" {
      addFinding(.mask, "\(name) is masked", subject: name, help: "run `systemctl unmask \(name)`")
    } else if let path = index.path(of: name), path != NodePaths.unitDirectory + name {
      addFinding(
        .foreignUnit, "/\(path) overrides the unit", subject: name, help: "run `systemctl revert \(name)`")
    }
  }

  /// Returns whether the distribution has installed a unit file of this name.
  private func isDistributionUnit(_ name: String) throws(InstallerError) -> Bool {
    for directory in ["usr/lib/systemd/system", "lib/systemd/system"] {
      if let path = try tree.resolved(directory), try tree.status(path + "/" + name) != nil { return true }
    }
    return false
  }

  /// Checks that a file is a drop-in for one of the bundle's units, because a bundle must not change other units.
  private func checkDropIn(at path: String) {
    let directory = NodePaths.parent(of: path)
    let directoryName = NodePaths.lastComponent(of: directory)
    guard directoryName.hasSuffix(".d"), NodePaths.parent(of: directory) + "/" == NodePaths.unitDirectory
    else {
      return addFinding(.foreignUnit, "not a unit or a drop-in", subject: path)
    }
    let unit = String(directoryName.dropLast(2))
    if !manifest.units.contains(where: { $0.name == unit }) {
      addFinding(.foreignUnit, "a drop-in for \(unit), which is not part of the bundle", subject: path)
    }
  }

  /// Checks that a unit file or drop-in has no control characters, and that its required units and its user exist.
  private func checkContent(ofFile path: String, in index: UnitIndex) throws(InstallerError) {
    let text = inspection.texts[path] ?? []
    if text.contains(where: { $0 < ASCII.space && $0 != ASCII.newline && $0 != UInt8(ascii: "\t") }) {
      addFinding(.unitText, "a unit file contains control characters", subject: path)
    }
    let assignments = UnitText.assignments(text)
    let hasDynamicUser = assignments.contains { key, value in
      key == "DynamicUser" && ["yes", "true", "1", "on"].contains(value)
    }
    let accounts = try Accounts(tree)
    for (key, value) in assignments {
      switch key {
      case "Requires", "Requisite", "BindsTo":
        for name in UnitText.values(of: key, in: Array("\(key)=\(value)".utf8)) {
          try checkUnit(named: name, requiredBy: path, in: index)
        }
      case "User" where !hasDynamicUser && isUnknownUser(value, in: accounts):
        addFinding(.unitAccount, "user \(value) in User= does not exist", subject: path)
      default:
        break
      }
    }
  }

  /// Returns whether neither the node nor the release has a user. Numbers and names with specifiers count as known.
  private func isUnknownUser(_ name: String, in accounts: Accounts) -> Bool {
    guard !name.isEmpty, UInt32(name) == nil, !name.utf8.contains(UInt8(ascii: "%")) else { return false }
    return accounts.owner(named: name) == nil && !manifest.users.contains { $0.name == name }
  }

  /// Checks that a required unit exists and is not masked. Instances and escaped names are not checked.
  private func checkUnit(
    named name: String, requiredBy path: String, in index: UnitIndex
  ) throws(InstallerError) {
    let isInstanceOrEscaped = name.utf8.contains(UInt8(ascii: "@")) || name.utf8.contains(UInt8(ascii: "\\"))
    guard UnitText.isName(name), !isInstanceOrEscaped else { return }
    if manifest.units.contains(where: { $0.name == name }) { return }
    if let unit = try index.loadUnit(named: name) {
      if unit.isMasked {
        addFinding(
          .mask, "\(name) is required but masked", subject: path, help: "run `systemctl unmask \(name)`")
      }
      return
    }
    let isCreatedBySystemd = [".mount", ".slice", ".device", ".swap"].contains { name.hasSuffix($0) }
    guard !isCreatedBySystemd, !manifest.host.quadletUnits.contains(name) else { return }
    addFinding(.requiredUnit, "\(name) is required but does not exist", subject: path)
  }

  /// Checks that the next boot requires no unit that the release removes, and that its units are in no ordering cycle.
  private func checkDependencies(in index: UnitIndex) throws(InstallerError) {
    let releaseUnits = manifest.units.flatMap { $0.startedNames }
    let previousUnits = Set((active?.manifest.units ?? []).flatMap { $0.startedNames })
    guard !releaseUnits.isEmpty || !previousUnits.isEmpty else { return }
    let graph = try UnitGraph(index, from: ["default.target"] + releaseUnits)
    for name in graph.units.keys.sorted() where !releaseUnits.contains(name) {
      for requiredUnit in graph.units[name]?.requiredUnits ?? [] {
        guard previousUnits.contains(requiredUnit), index.path(of: requiredUnit) == nil else { continue }
        addFinding(
          .requiredUnit, "this release removes it, but \(name) requires it", subject: requiredUnit,
          help: "disable \(name) first")
      }
    }
    reportFirstCycle(through: releaseUnits, in: graph)
  }

  /// Adds a finding for the first of the units that is in an ordering cycle, which would make systemd skip a unit.
  ///
  /// One finding is enough, because the other units of the cycle would repeat it.
  private func reportFirstCycle(through units: [String], in graph: UnitGraph) {
    let blockedUnits = graph.unitsBlockedByCycles()
    for name in units.sorted() where blockedUnits.contains(name) {
      guard let cycle = graph.shortestCycle(through: name) else { continue }
      return addFinding(
        .orderingCycle, "ordering cycle: \(cycle.joined(separator: " after "))", subject: name,
        help: "remove one of these dependencies; otherwise systemd skips one of the units at boot")
    }
  }
}
