internal import Diagnostics
internal import Digests
public import FleetModel

/// What the flake as a whole needs to know of its NixOS nodes, gathered one node at a time and in any
/// order. A name and a system for each; keys and programs, which many nodes share, once.
public struct NixNodes: Sendable {
  /// Architectures by node.
  private(set) var architectures: [Name: Architecture] = [:]
  /// Public keys that may log in to any of them.
  private(set) var keys: Set<String> = []
  /// What the first-boot steps run, by architecture: the executable's name, and the reason.
  private(set) var onNodePrograms: [Architecture: Sourced<String>] = [:]
  /// The first hardware report in the profiles that any of them has.
  private(set) var hardwareReport: Sourced<String>?
  /// State versions, each with its first place in the profiles.
  private(set) var stateVersions: [NixOSRelease: Sourced<String>] = [:]
  /// What modules can learn about each node's services.
  private(set) var facts: [Name: NodeFacts] = [:]
  /// The hand-written modules that the nodes' files refer to.
  public var moduleUsage: ModuleUsage = .init()
  /// Nodes with equal facts share their memory.
  private var distinctFacts: Set<NodeFacts> = []
  private var found: [ProgramKey: Program] = [:]

  /// Gathers nothing yet.
  public init() {}

  /// Takes what is needed of a node; nothing when it does not run NixOS.
  public mutating func add(_ node: Node) {
    guard node.target.isNixOS else { return }
    let architecture = node.target.architecture.value
    architectures[node.name.value] = architecture
    facts[node.name.value] = distinctFacts.insert(NodeFacts(of: node)).memberAfterInsert
    if node.hasOwnInstaller { moduleUsage.nodesWithInstaller.insert(node.name.value) }
    keys.formUnion(node.access.allKeys.map(\.value))
    if Self.hasSteps(node), onNodePrograms[architecture] == nil {
      onNodePrograms[architecture] = node.firstBoot.executable.map(\.lastComponent)
    }
    if let report = node.hardware?.path, Self.isBefore(report.span, hardwareReport?.span) {
      hardwareReport = report
    }
    if case .nixos(let version) = node.target.system.value, let release = NixOSRelease(version),
      Self.isBefore(node.target.system.span, stateVersions[release]?.span)
    {
      stateVersions[release] = node.target.system.map { _ in version }
    }
    for program in node.services.flatMap(\.programs) {
      guard let key = ProgramKey(program, architecture) else { continue }
      // Of equal ones the first in the profiles counts, whichever node came first.
      if let other = found[key], !Self.isBefore(program, other) { continue }
      found[key] = program
    }
  }

  /// Adds a node whose system, and each of whose services, a node that was added before has in the same form.
  public mutating func add(_ name: Name, withSystemOf other: Name, servicesOf sources: [Name: Name]) {
    architectures[name] = architectures[other]
    let services = sources.reduce(into: [Name: NodeFacts.Service]()) {
      $0[$1.key] = facts[$1.value]?.services[$1.key]
    }
    facts[name] = distinctFacts.insert(NodeFacts(services: services)).memberAfterInsert
  }

  /// Whether there is no node.
  public var isEmpty: Bool { architectures.isEmpty }

  /// Those whose nodes have first-boot steps, in a fixed order.
  public var architecturesWithSteps: [Architecture] {
    Architecture.allCases.filter { onNodePrograms[$0] != nil }
  }

  /// Programs that come from a flake, each once, with their system, in a fixed order.
  var programs: [(system: String, program: Program)] {
    found.sorted { $0.key < $1.key }.map { ($0.key.system, $0.value) }
  }

  /// The systems, in order.
  var systems: [String] { Set(architectures.values.map(\.nixSystem)).sorted() }

  private static func hasSteps(_ node: Node) -> Bool {
    if node.hasHealthWaits { return true }
    return node.firstBoot.isEnabled.value
      && (node.firstBoot.clusterHealth.value || node.services.contains { $0.join != nil || $0.setup != nil })
  }

  /// Whether a place is before another one, or there is no other yet.
  private static func isBefore(_ one: Span?, _ other: Span?) -> Bool {
    guard let one else { return false }
    return other.map { one < $0 } ?? true
  }

  private static func isBefore(_ one: Program, _ other: Program) -> Bool {
    guard let span = one.nix?.span, let otherSpan = other.nix?.span else { return false }
    return span < otherSpan
  }
}

/// What makes two programs the same for the flake.
private struct ProgramKey: Hashable, Comparable {
  let system: String
  let input: String
  let attribute: String
  let executable: String
  let digest: SHA256Digest

  init?(_ program: Program, _ architecture: Architecture) {
    guard let nix = program.nix?.value else { return nil }
    system = architecture.nixSystem
    input = nix.input
    attribute = nix.attribute
    executable = program.executable.value
    let files = [program.payload?.digest.value ?? .zero] + program.companions.map(\.digest)
    digest = files.count == 1 ? files[0] : SHA256.digest(of: Array(files.map(\.description).joined().utf8))
  }

  static func < (one: ProgramKey, other: ProgramKey) -> Bool {
    if (one.system, one.input, one.attribute) != (other.system, other.input, other.attribute) {
      return (one.system, one.input, one.attribute) < (other.system, other.input, other.attribute)
    }
    return (one.executable, one.digest) < (other.executable, other.digest)
  }
}

extension Architecture {
  /// Nix's name of the platform (`stdenv.hostPlatform.system`).
  var nixSystem: String { rawValue + "-linux" }
}
