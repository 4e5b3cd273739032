public import Artifacts
internal import Diagnostics
internal import Digests
internal import Encodings
public import FleetModel
internal import NodeUnits
internal import ScriptProbes
internal import SecretStore

extension NixEmission {
  /// Returns what a change to a node's `test.json` means, or `nil` for any other file.
  public static func meaning(ofTestFile change: FileChange) -> ChangeMeaning? {
    let parts = change.path.split(separator: "/")
    return parts.count == 4 && parts[1] == "nodes" && parts[3] == TestFacts.fileName ? TestFacts.meaning : nil
  }

  /// `flake/nodes/NODE/test.json`.
  ///
  /// - Parameters:
  ///   - files: What `nodeFiles` has made.
  ///   - clusterConfig: The text of that file, without anything private.
  public static func testFile(
    for node: Node, of fleet: Fleet, beside files: [Artifact], clusterConfig: [UInt8]?
  ) -> Artifact? {
    let folder: String = "flake/nodes/\(node.name.value)/"
    let disko: [UInt8]? = files.first { $0.path.description == folder + "disko.nix" }?.inlineBytes
    let facts: JSONValue = TestFacts(node: node, fleet: fleet).json(
      disko: disko, clusterConfig: clusterConfig)
    return bytes(facts.pretty, at: folder + TestFacts.fileName, .configuration, node.name.origin)
  }
}

/// What nix/vm-*.nix know of a node without evaluating it. It is written with the node's modules, so it fits them also
/// after a build of other nodes.
struct TestFacts {
  static let fileName: String = "test.json"
  static var meaning: ChangeMeaning { .idle("only the flake's tests read it") }
  private static let mostVoters: Int = 9
  /// disko's test has no more names for them.
  private static let mostDisks: Int = 14

  let node: Node
  let fleet: Fleet

  func json(disko: [UInt8]?, clusterConfig: [UInt8]?) -> JSONValue {
    var members: [JSONValue.Member] = [
      .init("mode", .string(node.mode.value.rawValue)),
      .init("services", .object(node.services.map(service))),
    ]
    if let digest = disko.flatMap(layout) { members.append(.init("layout", .string(digest.description))) }
    if let obstacle { return .object(members + [JSONValue.Member("obstacle", .string(obstacle))]) }
    do throws(SecretError) {
      let files: [JSONValue] = try ThrowAwayFiles(node: node, fleet: fleet).list(clusterConfig: clusterConfig)
      members += machine + [JSONValue.Member("files", .array(files))]
    } catch {
      members.append(.init("obstacle", .string(error.message)))
    }
    return .object(members)
  }

  private func service(_ service: Service) -> JSONValue.Member {
    let steps: [String?] = [
      service.join == nil ? nil : service.joinUnit, service.setup == nil ? nil : service.setupUnit,
    ]
    let facts: JSONValue = .object([
      "units": .strings(service.startedUnits), "steps": .strings(steps.compactMap(\.self)),
      "requires": .strings(node.requirements(of: service.name.value).map(\.description)),
    ])
    return JSONValue.Member(service.name.value.description, facts)
  }

  private var machine: [JSONValue.Member] {
    let voters: [Sourced<Name>] = node.memberships.flatMap { $0.group.voters + [$0.group.leader] }
    let names: JSONValue = .strings([node.fullName, node.hostName.value.description])
    let inDNS: [LinkAddress] = node.addresses.filter { $0.network.names.value == .dns }
    return [
      .init("memory", .integer(Int(node.machine.mebibytes))),
      .init("processors", .integer(node.machine.processors.value)),
      .init("cards", .strings(node.macAddresses.map(\.value.description))),
      .init("segments", .strings(node.links.flatMap(segments))),
      .init("dns", .object(inDNS.map { JSONValue.Member($0.address.value.description, names) })),
      .init("voters", .strings(Set(voters.map(\.value.description)).sorted())),
      .init("needs", .strings(needs.map(\.description))),
      .init("checks", .string(ScriptProbe.functions(ScriptProbe.checks(of: node)))),
    ]
  }

  /// Why the node cannot become ready in the fleet's test, whichever nodes run beside it.
  private var obstacle: String? {
    if fleet.formed.value, !node.memberships.isEmpty || node.services.contains(where: { $0.setup != nil }) {
      return "with `formed: true`, it waits for a cluster that exists"
    }
    if let large = node.memberships.first(where: { $0.group.voters.count > Self.mostVoters }) {
      return "group \(large.group.name.value) has more than \(Self.mostVoters) voters"
    }
    let usedNetworks = node.services.flatMap {
      $0.ports.compactMap(\.network?.value) + $0.references.values.joined()
    }
    if let network = node.unmanagedAddresses.map(\.network.name.value).first(where: usedNetworks.contains) {
      return "its services use network \(network), which something else configures"
    }
    if let link = node.links.first(where: { $0.addresses.isEmpty && !$0.automatic.isEmpty }) {
      return "\(link.name.value) gets its address from the network"
    }
    if let name = node.links.lazy.compactMap(\.interfaceName).first {
      return "the test's machine has no card named \(name.value)"
    }
    return node.links.first { $0.lowerLinks.count > 1 }.map {
      "the bridge \($0.name.value) would make a loop on the test's switch"
    }
  }

  /// The services that it counts on, and that only other nodes run.
  private var needs: [Name] {
    var names: Set<Name> = []
    for service in node.services {
      names.formUnion(service.references.keys)
      names.formUnion(service.dependencies.filter { $0.strength == .requires }.map(\.service.value))
    }
    return names.subtracting(node.services.map(\.name.value)).sorted()
  }

  /// Nodes with a common segment reach each other without a router, on a switch that leaves VLAN tags as they are.
  private func segments(of link: Link) -> [String] {
    link.addresses.filter { $0.prefix == $0.network.block?.value.prefix }.map {
      "\($0.network.name.value)\(tags(of: link))"
    }
  }

  private func tags(of link: Link) -> String {
    let below: String = node.links.filter { link.lowerLinks.contains($0.name.value) }.map(tags).joined()
    guard case .vlan(let id, _) = link.kind else { return below }
    return "\(below).\(id.value)"
  }

  /// The same for layouts that differ only in the paths of their disks; `nil` for one that disko's test cannot boot.
  private func layout(_ disko: [UInt8]) -> SHA256Digest? {
    let disks: [DiskRequest.Disk] = node.machineDisks
    guard let firmware = node.firmware, firmware != .none, disks.count <= Self.mostDisks,
      !node.hasEncryptedDisks,
      disks.allSatisfy({ $0.keep == nil })
    else { return nil }
    let devices: Set<ArraySlice<UInt8>> = Set(disks.map { ArraySlice($0.device.value.description.utf8) })
    var text: [UInt8] = Array(firmware.rawValue.utf8)
    for file in node.ownDisks?.module?.files.map(\.bytes) ?? [disko] {
      for piece in file.split(separator: UInt8(ascii: "\"")) where !devices.contains(piece) { text += piece }
    }
    return SHA256.digest(of: text)
  }
}

extension Node {
  var hasEncryptedDisks: Bool {
    if let own = ownDisks {
      return ["\"luks\"", "keyformat", "passwordFile"].contains(where: own.mentions)
    }
    guard let disk else { return false }
    return !disk.passphrases.isEmpty
      || disk.contents.contains { if case .encrypted = $0 { true } else { false } }
  }
}
