public import Artifacts
public import Bundles
internal import Diagnostics
internal import Encodings
public import FleetModel
public import NodeDescriptions
internal import NodeUnits
public import SystemdUnits

extension NodeDescription {
  /// Describes what a node has on any system: its machine, its units, and the files and programs that they read.
  ///
  /// - Parameter artifacts: The node's files, from `NodeFiles.artifacts`.
  public init(
    of node: Node, units unitFiles: [UnitFile], table: UnitTable, artifacts: [Artifact],
    release: ReleaseDescription
  ) {
    self.init()
    toolVersion = ToolVersion.number
    isNixOS = node.target.isNixOS
    machine.identifiers = node.machineIdentifiers
    self.release = release
    packages = !isNixOS && node.target.hasApt ? node.allPackages.map(\.value) : []
    dataDirectories = Self.dataDirectories(of: node, units: unitFiles)
    // NixOS gets the units whether or not they are an output.
    let hasUnits = node.outputs.contains(.units)
    let missingUnits = isNixOS && !hasUnits ? NodeFiles.artifacts(ofUnits: unitFiles, on: node) : []
    units = isNixOS || hasUnits ? NodeUnits.describe(table, of: node) : []
    settings = FileSettings(node: node, units: units).settings(of: artifacts + missingUnits)
    linkUnitsToDefinitions(except: isNixOS ? Set(NodeUnits.steps(on: node)) : [])
  }

  /// Makes each unit read its unit file and its drop-ins.
  ///
  /// - Parameter unchangedUnits: The units that the system does not restart for a new definition.
  private mutating func linkUnitsToDefinitions(except unchangedUnits: Set<String>) {
    let definitions = Dictionary(grouping: settings.map(\.name), by: Unit.name(definedAt:))
    for index in units.indices where !unchangedUnits.contains(units[index].name) {
      let names = definitions[units[index].name] ?? []
      units[index].reads += names.filter { !units[index].reads.contains($0) }
      units[index].reloads.removeAll(where: names.contains)
    }
  }

  /// Returns the directories that services write to, including those that a raw directive names.
  private static func dataDirectories(of node: Node, units: [UnitFile]) -> [String] {
    let serviceUnits = Set(node.services.map(\.unitFileName))
    let written = units.filter { serviceUnits.contains($0.name) }.flatMap { unit in
      let words = { (key: String) in unit.values(key, in: "Service").flatMap(UnitText.words(of:)) }
      // A state directory may be followed by `:LINK`, and a path may begin with the modifiers `-` and `+`.
      return words("StateDirectory").map { "/var/lib/" + $0.prefix { $0 != ":" }.replacing("/%i", with: "") }
        + words("ReadWritePaths").map { String($0.trimmingPrefix("-").trimmingPrefix("+")) }
    }
    return Set(node.services.flatMap(\.dataPaths).map(\.value) + written).filter(DataPath.isForData).sorted()
  }
}

extension Node {
  /// What identifies the machine. A device name such as /dev/sda does not.
  fileprivate var machineIdentifiers: [String] {
    let stablePaths = machineDisks.map(\.device.value.description).filter { $0.hasPrefix("/dev/disk/by-id/") }
    return macAddresses.map(\.value.description) + stablePaths + machineDisks.compactMap(\.serial?.value)
  }
}
