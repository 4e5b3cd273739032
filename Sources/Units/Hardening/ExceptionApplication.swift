internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// Applies valid exceptions to the lines of a preset, and reports those that do not do what they seem to.
struct ExceptionApplication {
  private(set) var lines: SandboxLines
  private(set) var report: Report = .init()
  private let preset: Preset

  init(to lines: SandboxLines, preset: Preset) {
    self.lines = lines
    self.preset = preset
  }

  /// Replaces values first, and removes items last. Capabilities follow the other additions, and add only what is missing.
  mutating func apply(_ exceptions: [Sandbox.Exception]) {
    for exception in exceptions where exception.replacesValue { replace(by: exception) }
    let additions = exceptions.filter { $0.operation == .add }
    for exception in additions.filter({ !grantsCapabilities($0) }) + additions.filter(grantsCapabilities) {
      for item in exception.items where !item.value.isInverted { add(item, by: exception) }
    }
    if preset.protectsSystem, lines.isRoot || lines.settings.ambientCapabilities.contains("CAP_DAC_OVERRIDE")
    {
      let replaced = exceptions.filter { $0.operation == .replace }.map(\.directive.value)
      RootConfinement.confine(&lines, sparing: Set(replaced))
    }
    for exception in exceptions where !exception.replacesValue {
      for item in exception.items where exception.operation == .remove || item.value.isInverted {
        // To add a denial is to remove the item.
        remove(exception.operation == .add ? item.map { ListItem(text: $0.text) } : item, by: exception)
      }
    }
  }

  /// Root has every capability of its bounding set, and another user only the ambient ones.
  private func grantsCapabilities(_ exception: Sandbox.Exception) -> Bool {
    exception.directive.value == "AmbientCapabilities"
      || lines.isRoot && exception.directive.value == "CapabilityBoundingSet"
  }

  // MARK: Replacing

  private mutating func replace(by exception: Sandbox.Exception) {
    let name = exception.directive.value
    if lines.values(of: name) == exception.values.map(\.value) {
      reportRepetition("`\(name)` has the same value in the preset", at: exception.directive.span)
    } else if exception.operation == .set {
      reportDroppedItems(by: exception)
    }
    lines.replace(name, with: exception.values)
  }

  private mutating func reportDroppedItems(by exception: Sandbox.Exception) {
    let name = exception.directive.value
    let values = preset.settings.first { $0.directive == name }?.values ?? []
    guard SandboxDirectives.listKinds[name] != nil, !values.isEmpty else { return }
    let given = exception.items.map(\.value)
    let dropped = values.filter { ValueReading.boolean($0) == nil }
      .flatMap { ListItem.items(in: $0, of: name) }.filter { !given.contains($0) }
    let opensList = given.first?.isInverted == true && !values[0].hasPrefix("~")
    guard opensList || !dropped.isEmpty else { return }
    let consequence =
      opensList ? "allows all that it does not name" : "drops \(dropped.map(\.description).abridged())"
    let replacement = "write `\(name)=:` to replace it on purpose"
    report.add(
      Diagnostic(
        HardeningRules.droppedItems,
        "`\(name)` replaces the list of preset `\(preset.name)`, and so \(consequence)",
        at: exception.directive.span,
        help: given.isEmpty
          ? "write `\(name)-:` to remove items from that list, or \(replacement)"
          : "write `\(name)+:` to add to that list, or \(replacement)"))
  }

  // MARK: Adding

  private mutating func add(_ item: Sourced<ListItem>, by exception: Sandbox.Exception) {
    let name = exception.directive.value
    let before = lines.sortedDirectives.map(\.value)
    if grantsCapabilities(exception) {
      lines.grant(.named(item.value.text), origin: item.origin)
    } else if !isAllowed(item.value, by: name) {
      lines.append(item.value.text, to: name, origin: item.origin)
    }
    guard lines.sortedDirectives.map(\.value) == before else { return }
    reportRepetition(
      "`\(name)` already allows \(item.value)", at: item.span, help: "remove \(item.value) from the exception"
    )
  }

  private func isAllowed(_ item: ListItem, by name: String) -> Bool {
    if SandboxDirectives.listKinds[name] == .filter, !lines.isRestricting(name) { return true }
    switch name {
    case "SystemCallFilter": return lines.settings.allows(systemCalls: item.text)
    case "RestrictAddressFamilies": return lines.settings.allows(item.text)
    case "CapabilityBoundingSet": return lines.settings.capabilities.contains(item.text.uppercased())
    default: return lines.values(of: name).contains { ListItem.items(in: $0, of: name).contains(item) }
    }
  }

  // MARK: Removing

  private mutating func remove(_ item: Sourced<ListItem>, by exception: Sandbox.Exception) {
    let name = exception.directive.value
    if item.value.isInverted || !SandboxDirectives.invertibleLists.contains(name) {
      if !lines.remove(item.value, from: name) { reportMissing(item, in: name) }
    } else if name == "AmbientCapabilities" || name == "CapabilityBoundingSet" {
      // In an empty ambient set, a line with `~` would grant all other capabilities.
      let capability = item.value.text.uppercased()
      _ = lines.remove(ListItem(text: capability), from: "AmbientCapabilities")
      lines.append("~" + capability, to: "CapabilityBoundingSet", origin: item.origin)
    } else {
      lines.append("~" + item.value.text, to: name, origin: item.origin)
    }
  }

  // MARK: Findings

  private mutating func reportRepetition(
    _ message: String, at span: Span?, help: String = "remove the exception"
  ) {
    report.add(Diagnostic(HardeningRules.emptyException, message, at: span, help: help))
  }

  private mutating func reportMissing(_ item: Sourced<ListItem>, in name: String) {
    let listed = lines.values(of: name).flatMap { ListItem.items(in: $0, of: name) }.map(\.description)
    report.add(
      Diagnostic(
        HardeningRules.impossibleOperation, "cannot remove \(item.value): it is not in `\(name)`",
        at: item.span,
        help: listed.isEmpty
          ? "remove the exception: preset `\(preset.name)` has no such list"
          : "name one of \(listed.joined(separator: ", "))"))
  }
}
