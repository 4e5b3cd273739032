internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import OutputStaging

/// The nodes of an earlier build, and which of them have become nodes with another name.
struct FormerNodes {
  /// What identifies a machine. Device names such as /dev/sda do not.
  private enum Identifier: Hashable {
    case macAddress(MACAddress)
    case disk(String)
  }

  private static let stableDevicePrefix: String = "/dev/disk/by-id/"
  private static let sizeLimit: Int = 64 << 20

  /// The former nodes that the profiles no longer have, and that no new node has replaced so far.
  private(set) var deleted: Set<String>

  private let directory: String
  private let names: Set<String>
  /// The former nodes that have each identifier. It is only read once a node may have been renamed.
  private var owners: [Identifier: [String]]?

  /// - Parameter directory: The fleet's results, which need not exist.
  init(in directory: String, currentNames: Set<String>) throws(StagingError) {
    self.directory = directory
    // fleet.json also lists the nodes that were never built here.
    var names = Set(try Self.readJSON(at: directory + "/fleet.json")?["nodes"]?.members?.map(\.key) ?? [])
    for name in try Self.list(directory) where Name(name) != nil && !names.contains(name) {
      if try Self.list("\(directory)/\(name)").contains("manifest.json") { names.insert(name) }
    }
    self.names = names.filter { Name($0) != nil }
    deleted = self.names.subtracting(currentNames)
  }

  /// Returns whether the fleet was built before without this node.
  func lacks(_ name: String) -> Bool { !names.isEmpty && !names.contains(name) }

  /// Returns the deleted node that had a MAC address or else a disk of a new node, and no longer counts it as deleted.
  mutating func claimFormerName(of node: Node) throws(StagingError) -> String? {
    guard !deleted.isEmpty else { return nil }
    if owners == nil { owners = try readOwners() }
    // An identifier that several machines had, such as the serial number of every virtual disk, proves nothing.
    let candidates = Self.identifiers(of: node).compactMap { owners?[$0] }.filter { $0.count == 1 }.joined()
    return candidates.first(where: deleted.contains).flatMap { deleted.remove($0) }
  }

  private static func identifiers(of node: Node) -> [Identifier] {
    let devices = node.machineDisks.map(\.device.value.description).filter {
      $0.hasPrefix(stableDevicePrefix)
    }
    let serials = node.machineDisks.compactMap(\.serial?.value)
    return node.macAddresses.map { .macAddress($0.value) }
      + (devices + serials).map(Identifier.disk)
  }

  private func readOwners() throws(StagingError) -> [Identifier: [String]] {
    var owners: [Identifier: [String]] = [:]
    for name in names {
      for identifier in try readIdentifiers(of: name) { owners[identifier, default: []].append(name) }
    }
    return owners
  }

  private func readIdentifiers(of name: String) throws(StagingError) -> Set<Identifier> {
    let output = "\(directory)/\(name)"
    var words = try Self.list(output + "/netboot").filter { $0.hasPrefix("mac-") }.map {
      String($0.dropFirst("mac-".count).prefix { $0 != "." }).replacing("-", with: ":")
    }
    let plans = ["install.json", "disks.json"].map { "\(output)/\($0)" }
    let modules = ["network.nix", "disko.nix"].map { "\(directory)/flake/nodes/\(name)/\($0)" }
    let networkDirectory = output + "/files/etc/systemd/network"
    let networkFiles = try Self.list(networkDirectory).map { "\(networkDirectory)/\($0)" }
    // On a host that configures its own network, only the report has the MAC address.
    for path in plans + modules + networkFiles + [output + "/report/index.html"] {
      let bytes = try Self.read(path) ?? []
      words += bytes.split { "\"= \n<>,".utf8.contains($0) }.map { String(decoding: $0, as: UTF8.self) }
    }
    var identifiers = Set(
      words.filter { $0.contains(":") }.compactMap { MACAddress($0) }.map(Identifier.macAddress))
    identifiers.formUnion(words.filter { $0.hasPrefix(Self.stableDevicePrefix) }.map(Identifier.disk))
    for path in plans {
      let plan = try Self.readJSON(at: path)
      let disks = (plan?["storage"]?["disks"]?.elements ?? []) + [plan?["disk"]].compactMap(\.self)
      identifiers.formUnion(disks.compactMap { $0["serial"]?.text }.map(Identifier.disk))
    }
    return identifiers
  }

  // MARK: Files

  private static func list(_ path: String) throws(StagingError) -> [String] {
    do throws(HostError) {
      return try HostFile.status(path)?.kind == .file ? [] : HostFile.list(path).map(\.name)
    } catch {
      if error.isAbsence { return [] }
      throw .host(error)
    }
  }

  private static func read(_ path: String) throws(StagingError) -> [UInt8]? {
    do throws(HostError) {
      return try HostFile.status(path)?.kind == .file ? HostFile.read(path, limit: sizeLimit) : nil
    } catch {
      throw .host(error)
    }
  }

  /// A damaged document names no node and no disk, and the comparison of the files reports it.
  private static func readJSON(at path: String) throws(StagingError) -> JSONValue? {
    try read(path).flatMap { try? JSONReader.parse($0) }
  }
}
