import Diagnostics
import FleetModel
import NodeDescriptions
import Requirements
import Testing

@testable import NixEmission
@testable import Profiles

/// Sets each key of the profile language on each kind of node, and builds the node.
@Suite struct KeyEffectTests {
  /// Without `report`: a page that repeats a value is not an effect.
  static let nodes = [
    "NixOS": "outputs: [nixos, units, files, extra-files, bundle, netboot, vm]\n" + KeyFleet.disk,
    "NixOS with its flake alone": "outputs: [nixos, files]\n" + KeyFleet.disk,
    "Debian": KeyFleet.debian + "outputs: [units, files, extra-files, bundle]",
    "Debian that installs itself": KeyFleet.debian + "outputs: [units, files, extra-files, bundle, netboot]\n"
      + KeyFleet.disk,
    "Debian with units alone": KeyFleet.debian + "outputs: [units]",
  ]

  /// They say what a file is or which files are read, and ask nothing of a node.
  private static let structure: Set = [
    "fleet", "fleet.schema", "fleet.imagegen", "uses", "flake", "defaults", "node", "role", "roles",
    "service",
  ]

  /// They only answer a finding. Tests/Tool/Commands/test_baseline.py tries them.
  private static let statements: Set = ["wrapper", "repositories.NAME.other-release"]

  /// The fleet has one valid value for each, so another one can only show that it is read.
  private static let fixed: Set = [
    "cluster-config.primary", "cluster-config.groups", "groups.NAME.service", "networks.NAME.on-link", "mode",
    "networks.NAME.managed", "program.NAME.sha256",
  ]

  /// Keys of nodes and services that change nothing in a NixOS system, and that a command reads as it does for Debian. Before
  /// you add one, see that its command does not leave the work to the bundle's installer; if it does, add a `NixOSDifference`.
  private static let readAlike: Set<String> = [
    "access.ssh", "access.jump", "has-data", "health.steady", "posture", "start.estimate", "start.notifies",
    "tasks",
    "tasks.NAME.script", "tasks.NAME.when", "tasks.NAME.also-before", "tasks.NAME.run-as",
    "tasks.NAME.description",
    "tasks.NAME.environment", "tasks.NAME.example", "tasks.NAME.timeout",
    // `check` reads these. The examples of `state` and `target` change only the key beside them here.
    "sandbox.except.NAME.reason", "state", "state.NAME.size", "target", "target.systemd",
    "safe-to-copy", "may-lose", "files.NAME.read-on-nixos",
  ]

  @Test(.requires(.git), arguments: nodes.keys.sorted())
  func `every key changes an output or gets a finding`(kind: String) throws {
    var fleet = KeyFleet(node: try #require(Self.nodes[kind]))
    let keys = ProfileManual.keys.filter { [.fleet, .node, .service].contains($0.place) }
    var faults: [String] = []
    for key in keys where !Self.structure.union(Self.statements).contains(key.description) {
      // A node with few outputs is only asked for the keys that say where they have an effect, and one that
      // imagegen does not install has one finding for all of its disk.
      if kind.hasSuffix("alone"), key.field.effect == nil || key.path[0] == "disk" { continue }
      if kind == "Debian", key.path[0] == "disk", key.path.count > 2 { continue }
      let (without, with) = try fleet.pair(for: key)
      if let fault = Self.fault(of: key, without: without, with: with)
        ?? (kind == "NixOS" ? Self.faultOnNixOS(of: key, without: without, with: with) : nil)
      {
        faults.append("\(key.description): \(fault)")
      }
      faults += Self.undescribedFiles(without: without, with: with).map {
        "\(key.description): it changes \($0), and the description does not say so"
      }
    }
    #expect(keys.count > 250)
    for fault in faults { Issue.record("\(kind): \(fault)") }
  }

  private static func fault(of key: ProfileKey, without: TextFleet, with: TextFleet) -> String? {
    if let error = with.findings.first(where: { $0.severity == .error }) {
      // Some keys contradict the target, and some of a disk's any one layout. What is refused is not ignored.
      let isRefused =
        [ProfileRules.exclusiveKeys, ProfileRules.contradiction, OwnSystemRules.notOnNixOS].map(\.code)
        .contains(error.code)
        || key.path[0] == "disk" || fixed.contains(key.description)
      return isRefused ? nil : "its example needs a context or a value in KeyFleet: \(error.message)"
    }
    guard let before = without.model, let after = with.model else {
      return "its context is invalid: \(without.findings.map(\.message))"
    }
    let own = with.findings.filter {
      with.isIn(key.place == .fleet ? "own/fleet.yaml" : "key.yaml", $0) && $0.message.contains("node01")
    }
    if own.contains(where: { $0.code == IntentRules.idleKey.code }) { return nil }
    if with.outputs != without.outputs || (with.hasObstacle && key.path[0] == "disk") { return nil }
    let isDeferred = own.contains { $0.code == IntentRules.deferredKey.code }
    // Whether a command other than `build` reads it from the model.
    let isReadLater =
      switch key.reach {
      case .command, .fact, .netboot: true
      case .outputs(let outputs): outputs.contains(.netboot)
      case .installedDebian, .partitioning: true
      default: isDeferred
      }
    return isReadLater && text(of: before) != text(of: after)
      ? nil : "it is ignored in silence: give it an effect, or say in its row where it has one"
  }

  /// Returns the files that a key changes although no effect between the two descriptions names them.
  private static func undescribedFiles(without: TextFleet, with: TextFleet) -> [String] {
    guard let before = without.description, let after = with.description,
      (before.machine.hostID == nil) == (after.machine.hostID == nil)
    else { return [] }
    let described = Set(DescriptionChange(from: before, to: after).effects.flatMap(\.files))
    // These are compared themselves, or are of the class `content`.
    let others = [
      "bundle", "report/", "extra-files/", "disk-keys/", "installation", "flake/fleet.json", "flake/modules/",
      "flake/payloads/", "flake/flake.nix", "flake/node/own/", "flake/node/test.json",
    ]
    let userFiles = [before, after].compactMap(\.userModules.diskoFile).map(OutputFile.nodeModule)
    return Set(without.outputs.keys).union(with.outputs.keys).sorted().filter { path in
      let name = OutputFile.name(of: path)
      let bodies = [without, with].map { $0.outputs[path].map(body(of:)) }
      return bodies[0] != bodies[1] && !described.contains(name)
        && !(others + userFiles).contains(where: name.hasPrefix)
    }
  }

  /// Returns a file's lines without its header, and without the node's values, which count only where they are used.
  private static func body(of text: String) -> [Substring] {
    let values = NodeValues(in: Array(text.utf8)).entries.map { "    \($0.key) = \"\($0.value)\";" }
    return text.split(separator: "\n").drop { $0.hasPrefix("#") }.filter { !values.contains(String($0)) }
  }

  /// A NixOS node has its units, files and bundle only to look at, so a change in them is no effect.
  private static func faultOnNixOS(of key: ProfileKey, without: TextFleet, with: TextFleet) -> String? {
    let isTold = with.findings.contains {
      $0.severity == .error || $0.code == IntentRules.idleKey.code && with.isIn("key.yaml", $0)
    }
    // Disks, the boot server and the BMC are used before there is a system.
    guard key.place != .fleet, !isTold, !["disk", "netboot", "power"].contains(key.path[0]) else {
      return nil
    }
    let applied = { (fleet: TextFleet) in
      fleet.outputs.filter { path, _ in
        ["flake/", "extra-files/", "netboot/", "vm/"].contains(where: path.hasPrefix)
          && !path.hasSuffix("/test.json")
      }
    }
    return applied(with) != applied(without) || readAlike.contains(key.description)
      ? nil
      : "it does not reach NixOS: give it an effect there, or a NixOSDifference, or list it in readAlike"
  }

  /// A value by its parts, without the places that they come from.
  private static func text(of value: Any) -> String {
    guard !(value is Origin || value is Span) else { return "" }
    let parts = Mirror(reflecting: value).children.map { ($0.label ?? "") + text(of: $0.value) }
    return parts.isEmpty ? "\(value)" : "(\(parts.sorted().joined(separator: " ")))"
  }

  @Test(arguments: [
    ("kernel: {arguments: [quiet]}", "PR100", Severity.warning),
    ("kernel: {modules: [br_netfilter]}", "PR101", .note),
  ])
  func `what deploy does not apply on a running Debian is reported`(
    line: String, code: String, severity: Severity
  ) throws {
    let fleet = try TextFleet(service: "", node: line)
    #expect(fleet.codes == [code])
    #expect(fleet.findings.map(\.severity) == [severity])
  }

  @Test func `keys that an installation uses get no finding`() throws {
    let node =
      KeyFleet.disk
      + "\nmac: \"52:54:00:00:02:02\"\nkernel: {arguments: [quiet]}\nmirrors: {main: \"http://m.example\"}"
    #expect(try TextFleet(service: "", node: node).codes == [])
  }

  @Test(arguments: ["packages: [jq]", "access: {authorized-keys: [\(KeyFleet.publicKey)]}"])
  func `packages and keys reach a running Debian through its bundle alone`(line: String) throws {
    #expect(try TextFleet(service: "", node: line).codes == ["PR100"])
    #expect(try !TextFleet(service: "", node: line + "\noutputs+: [bundle]").codes.contains("PR100"))
  }

  @Test(arguments: ["packages: []", "networkd: false", "sysctl: {}", "packages: null"])
  func `a value that asks for nothing gets no finding`(line: String) throws {
    #expect(try TextFleet(service: "", node: line).codes == [])
  }
}
