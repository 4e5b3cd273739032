public import Bundles
internal import Diagnostics
public import FleetModel
public import SystemdUnits

extension NodeUnits {
  /// What each unit of a node reads and needs, and what a change means for it.
  ///
  /// - Parameter units: What `units(for:)` made of the node, for callers that have it already.
  public static func table(for node: Node, units: [UnitFile]? = nil) -> UnitTable {
    UnitTable(UnitRows(node, units ?? Self.units(for: node).value ?? []).rows)
  }

  /// The unit files of the first-boot steps, and of the waits for a service's health, which run the same program.
  public static func steps(on node: Node) -> [String] {
    var files: [String] = node.firstBoot.isEnabled.value ? [BundleManifest.Unit.clusterHealth] : []
    for service in node.services {
      if service.join != nil { files.append(service.joinUnit) }
      if service.setup != nil { files.append(service.setupUnit) }
      files += node.healthWaits(of: service).map(\.unitFileName)
    }
    return files
  }
}

/// Reads the units as they are written, so that raw directives count as well.
private struct UnitRows {
  private typealias Conduct = BundleManifest.Unit.Conduct

  private let node: Node
  private let units: [UnitFile]
  private let inputs: ServiceInputs
  /// Places among the node's services, by the name of the unit file.
  private let services: [String: Int]
  /// Unit files, by the names that dependencies have for them.
  private var files: [String: String] = [:]
  /// The units of sockets and of scheduled tasks.
  private var roles: [String: BundleManifest.Unit.Role] = [:]
  /// By unit file, those that say `Before=` of it.
  private var predecessors: [String: [String]] = [:]
  /// For the unit file of each wait for a service's health, the place of the waiting service.
  private var waitingServices: [String: Int] = [:]

  init(_ node: Node, _ units: [UnitFile]) {
    let places = node.services.indices.filter { !node.services[$0].isFilesOnly }
    services = Dictionary(places.map { (node.services[$0].unitFileName, $0) }) { first, _ in first }
    // A target of dependants never runs, and the other two only follow their services.
    let targets: Set<String> = Set(
      node.services.flatMap {
        [$0.dependantsTarget, $0.joinDependantsTarget] + $0.declaredHealthWaits.map(\.dependantsTarget)
      } + [ClusterHealthTarget.name, MountWatchUnit.fileName])
    // A drop-in stands for its unit: the rest is the package's. A NixOS module's unit has none, and still reads its secrets.
    let dropIns: [UnitFile] = NodeUnits.dropIns(for: node).value ?? []
    let existing: [UnitFile] = node.services.filter { $0.existingUnit != nil }.map { service in
      let dropIn: UnitFile? = dropIns.first { $0.name == service.dropInName }
      return UnitFile(name: service.unit, comments: [], sections: dropIn?.sections ?? [])
    }
    let units = units.filter { !targets.contains($0.name) } + existing
    (self.node, self.units, inputs) = (node, units, ServiceInputs(node))
    for service in node.services {
      for unit in service.socketUnits { roles[unit] = .socket }
      for task in service.tasks where task.schedule != nil {
        (
          roles[service.unitName(of: task) + ".timer"], roles[service.unitName(of: task) + ".service"]
        ) = (.timer, .job)
      }
    }
    for (place, service) in node.services.enumerated() {
      for file in service.healthWaitUnitFiles { waitingServices[file] = place }
    }
    // A changed wait applies to the next start, and restarts nothing.
    for unit in units where waitingServices[unit.name] == nil { files[unit.name] = unit.name }
    for service in node.generatedServices {
      for name in service.startedUnits { files[name] = service.unitFileName }
    }
    for unit in units {
      for later in named(by: ["Before"], in: unit) { predecessors[later, default: []].append(unit.name) }
    }
  }

  var rows: [BundleManifest.Unit] {
    units.map { unit in
      let service = services[unit.name].map { node.services[$0] }
      // NixOS starts instances by their escaped names, and the installer by those of the profile.
      let waitingService = waitingServices[unit.name].map { node.services[$0] }
      let instances = (service ?? waitingService)?.instances.map {
        node.target.isNixOS ? UnitEscaping.escape($0.value) : $0.value
      }
      let isEnabled = roles[unit.name] != .job && waitingService == nil
      var row = BundleManifest.Unit(
        name: unit.name, isEnabled: isEnabled, instances: instances ?? [], live: nil,
        ready: nil)
      row.isExisting = service?.existingUnit != nil
      row.conduct = conduct(of: unit, service)
      return row
    }
  }

  private func conduct(of unit: UnitFile, _ service: Service?) -> Conduct {
    var conduct = Conduct(roles[unit.name] ?? .step)
    if let service {
      conduct.role = unit.values("Type", in: "Service").last == "oneshot" ? .job : .daemon
      conduct.reads = inputs[service].map(\.relative)
      conduct.reloads = service.reloadedPaths?.map(\.relative)
      conduct.attempts = service.start.attempts
    } else if unit.name == BundleManifest.Unit.firewall {
      conduct.role = .firewall
      conduct.reads = [BundleManifest.Unit.firewallRules]
    } else if unit.name == ConsolePasswordUnit.name, let password = node.access.consolePassword {
      conduct.role = .job
      conduct.reads = [password.path.relative]
    }
    conduct.requires = named(by: ["Requires", "Requisite", "BindsTo", "PartOf"], in: unit)
    conduct.after = Set(named(by: ["After"], in: unit) + (predecessors[unit.name] ?? [])).sorted()
    conduct.startSeconds = seconds("TimeoutStartSec", in: unit)
    conduct.stopSeconds = seconds("TimeoutStopSec", in: unit)
    return conduct
  }

  /// The node's other unit files that these dependencies name.
  private func named(by keys: [String], in unit: UnitFile) -> [String] {
    let values: [String] = keys.flatMap { unit.values($0, in: "Unit") }
    let words = values.flatMap { $0.pieces(at: " ") }
    return Set(words.compactMap { files[String($0)] }).subtracting([unit.name]).sorted()
  }

  private func seconds(_ key: String, in unit: UnitFile) -> Int {
    func lastValue(in section: String) -> String? {
      let directives = unit.directives(in: section)
      let index = directives.indices.last {
        directives[$0].key.hasPrefix("Timeout") && [key, "TimeoutSec"].contains(directives[$0].key)
      }
      return index.map { directives[$0].value }
    }
    guard let value = lastValue(in: NodeUnits.installerSection) ?? lastValue(in: "Service") else {
      return Self.standardTimeout
    }
    let seconds = Int(value) ?? TimeSpan(value).map { ($0.milliseconds + 999) / 1000 } ?? 0
    // 0 and `infinity` turn the limit off.
    return seconds > 0 ? min(seconds, Conduct.longestWait) : Conduct.longestWait
  }

  /// DefaultTimeoutStartSec= and DefaultTimeoutStopSec= of systemd-system.conf(5).
  private static let standardTimeout = 90
}
