internal import Diagnostics
internal import Encodings
internal import FleetModel

/// The flake with the systems of a fleet's NixOS nodes.
actor FleetFlake {
  typealias Failure = FlakeFailure

  enum Origin: Sendable {
    /// `build` wrote it, and its systems are deployed as this release.
    case generated(GeneratedFlake, Release)
    /// With the names that nodes have in it.
    case own(OwnFlake, configurations: [Name: String])
  }

  /// What a configuration says of the machine that it is for.
  struct Machine: Sendable {
    /// `aarch64-linux`.
    let platform: String?
    let hostName: String?
  }

  private let origin: Origin
  /// What was evaluated is built, whatever happens to the flake's files meanwhile.
  private var derivations: [Name: String] = [:]

  init(_ origin: Origin) { self.origin = origin }

  /// The directory of the user's flake.
  nonisolated var ownDirectory: String? {
    if case .own(let flake, _) = origin { flake.directory } else { nil }
  }

  nonisolated var warning: Diagnostic? {
    if case .generated(let flake, _) = origin { flake.warning } else { nil }
  }

  /// How many systems Nix is asked for at the same time. Each evaluation takes about a gigabyte.
  static func width(jobs: Int) -> Int { min(jobs, 4) }

  /// A cross-compiled derivation has the platform of its builder.
  private static let facts = """
    node: let system = node.config.system.build.toplevel; in { path = system.outPath; derivation = system.drvPath; \
    platform = node.pkgs.stdenv.hostPlatform.system or system.system or null; \
    host = node.config.networking.hostName or null; }
    """

  /// A node's system, without building it.
  func evaluate(_ node: Name) async throws(Failure) -> BuiltRelease {
    let facts = try await facts(of: node)
    guard let path = facts?["path"]?.text, path.hasPrefix("/nix/store/"),
      let derivation = facts?["derivation"]?.text
    else { throw Failure(message: "nix eval did not print a store path") }
    derivations[node] = derivation
    if case .generated(_, let release) = origin { return BuiltRelease(system: path, of: release) }
    var release = BuiltRelease(system: path, of: nil)
    release.machine = Machine(platform: facts?["platform"]?.text, hostName: facts?["host"]?.text)
    return release
  }

  /// Builds the system that was evaluated for a node.
  func build(_ node: Name) async throws(Failure) {
    guard let derivation = derivations[node] else { return }
    try await FlakeSource(directory: ".").build(derivation)
  }

  private func facts(of node: Name) async throws(Failure) -> JSONValue? {
    switch origin {
    case .own(let flake, let names):
      return try await flake.evaluate(
        ["nixosConfigurations", names[node] ?? node.description], applying: Self.facts)
    case .generated(let flake, _): return try await flake.evaluate(node, applying: Self.facts)
    }
  }
}
