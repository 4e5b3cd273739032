internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// The lines of a sandbox while ports and exceptions change those of its preset.
struct SandboxLines {
  /// Holds the parsed form of one state of the lines. Copies share it until their lines change.
  private final class SettingsCache {
    var settings: SecuritySettings?
  }

  private var directives: [UnitFile.Directive] {
    didSet { cache = SettingsCache() }
  }
  private var cache: SettingsCache = .init()
  let isRoot: Bool

  init(_ directives: [UnitFile.Directive], isRoot: Bool) {
    self.directives = directives
    self.isRoot = isRoot
  }

  /// What systemd makes of the lines.
  var settings: SecuritySettings {
    if let settings = cache.settings { return settings }
    let settings = SecuritySettings(directives: directives)
    cache.settings = settings
    return settings
  }

  /// The lines by name. Those of one directive keep their order, because later ones change earlier ones.
  var sortedDirectives: [UnitFile.Directive] { directives.sorted { $0.key < $1.key } }

  func values(of key: String) -> [String] { directives.filter { $0.key == key }.map(\.value) }

  /// Returns whether a directive is set, and not turned off or emptied.
  func isRestricting(_ key: String) -> Bool {
    guard let last = values(of: key).last else { return false }
    return key == "CapabilityBoundingSet" || EffectiveSandbox.isOn(last)
  }

  mutating func append(_ value: String, to key: String, origin: Origin) {
    directives.append(UnitFile.Directive(key, value, origin))
  }

  mutating func replace(_ key: String, with values: [Sourced<String>]) {
    directives.removeAll { $0.key == key }
    directives += values.map { UnitFile.Directive(key, $0.value, $0.origin) }
  }

  /// Removes an item from the lines that have it, and returns whether there was one.
  mutating func remove(_ item: ListItem, from key: String) -> Bool {
    var wasFound = false
    directives = directives.compactMap { directive in
      guard directive.key == key else { return directive }
      let items = ListItem.items(in: directive.value, of: key)
      let kept = items.filter { !item.matches($0) }
      guard kept.count < items.count else { return directive }
      wasFound = true
      return kept.isEmpty ? nil : UnitFile.Directive(key, ListItem.line(of: kept), directive.origin)
    }
    return wasFound
  }

  /// Gives the service a capability, and relaxes what would keep it from using that.
  mutating func grant(_ capability: Capability, origin: Origin) {
    // A capability in a private user namespace has no effect on the host (user_namespaces(7)).
    for key in ["PrivateUsers"] + capability.conflictingDirectives
    where values(of: key).last.flatMap(ValueReading.boolean) == true {
      replace(key, with: [Sourced("no", origin)])
    }
    let current = settings
    if !current.capabilities.contains(capability.name) {
      append(capability.name, to: "CapabilityBoundingSet", origin: origin)
    }
    // After it has installed a filter that allows capset, systemd 257 takes CAP_SETUID even from root unless it is ambient.
    if !isRoot || capability.name == "CAP_SETUID", !current.ambientCapabilities.contains(capability.name) {
      append(capability.name, to: "AmbientCapabilities", origin: origin)
    }
    for call in capability.systemCalls
    where isRestricting("SystemCallFilter") && !settings.allows(systemCalls: call) {
      append(call, to: "SystemCallFilter", origin: origin)
    }
    for family in capability.addressFamilies where !current.allows(family) {
      append(family, to: "RestrictAddressFamilies", origin: origin)
    }
  }
}
