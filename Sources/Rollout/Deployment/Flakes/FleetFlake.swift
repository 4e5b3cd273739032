internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import RolloutPlanning

/// The flake with the systems of a fleet's NixOS nodes.
actor FleetFlake {
  typealias Failure = FlakeError

  enum Origin: Sendable {
    /// `build` wrote it, and its systems are deployed as this release.
    case generated(GeneratedFlake, Release)
    /// With the names that nodes have in it.
    case own(OwnFlake, configurations: [Name: String])

    init(of fleet: ConnectedFleet) {
      guard let directory = fleet.ownFlakeDirectory else {
        self = .generated(
          GeneratedFlake(fleet.model, outputDirectory: fleet.outputDirectory), fleet.model.release)
        return
      }
      self = .own(
        OwnFlake(
          directory: directory, secretsDirectory: fleet.secretsDirectory,
          outputDirectory: fleet.outputDirectory),
        configurations: fleet.nodes.reduce(into: [:]) { $0[$1.name] = $1.profile.ownConfiguration?.value })
    }
  }

  private let origin: Origin
  /// What was evaluated is built, whatever happens to the flake's files meanwhile.
  private var derivations: [Name: String] = [:]
  /// What Nix has warned of for each node, each warning with its lines.
  private var warnings: [Name: [[String]]] = [:]

  init(_ origin: Origin) { self.origin = origin }

  nonisolated var unpinnedInputsWarning: Diagnostic? {
    if case .generated(let flake, _) = origin { flake.unpinnedInputsWarning } else { nil }
  }

  /// How many systems Nix is asked for at the same time. Each evaluation takes about a gigabyte.
  static func concurrencyLimit(jobs: Int) -> Int { min(jobs, 4) }

  /// A cross-compiled derivation has the platform of its builder.
  private static let facts = """
    node: let system = node.config.system.build.toplevel; in { path = system.outPath; derivation = system.drvPath; \
    platform = node.pkgs.stdenv.hostPlatform.system or system.system or null; \
    host = node.config.networking.hostName or null; }
    """

  /// A node's system, without building it.
  func evaluateSystem(of node: Name) async throws(Failure) -> BuiltRelease {
    let messages: NixMessages = NixMessages()
    let facts = try await facts(of: node, messages)
    warnings[node] = messages.warnings
    guard let path = facts?["path"]?.text, path.hasPrefix("/nix/store/"),
      let derivation = facts?["derivation"]?.text
    else { throw Failure(message: "nix eval did not print a store path") }
    derivations[node] = derivation
    if case .generated(_, let release) = origin { return BuiltRelease(system: path, of: release) }
    var release = BuiltRelease(system: path, of: nil)
    release.machine = BuiltRelease.Machine(platform: facts?["platform"]?.text, hostName: facts?["host"]?.text)
    return release
  }

  /// Builds the system that was evaluated for a node.
  ///
  /// - Parameter progress: Takes what is left to build and to fetch.
  func buildSystem(of node: Name, progress: @escaping @Sendable (String) -> Void) async throws(Failure) {
    guard let derivation = derivations[node] else { return }
    let messages: NixMessages = NixMessages(progress: progress)
    if case .own(let flake, let names) = origin {
      let system: [String] = [
        "nixosConfigurations", names[node] ?? node.description, "config", "system", "build", "toplevel",
      ]
      try await flake.buildIfFlakeHasNixConfig(system, messages: messages)
    }
    try await FlakeSource(directory: ".", messages: messages).build(derivation: derivation)
    warnings[node, default: []] += messages.warnings
  }

  /// Each distinct warning once, with its nodes.
  var nixWarnings: Report {
    let all: [(node: Name, lines: [String])] = warnings.sorted { $0.key < $1.key }.flatMap { node, own in
      own.map { (node, $0) }
    }
    return all.grouped(by: \.lines).reduce(into: Report()) { report, same in
      let message: String =
        "Nix says of \(Set(same.map(\.node)).sorted().abridged): \(terminalSafe(same[0].lines[0]))"
      var finding: Diagnostic = Diagnostic(OwnFlakeRules.nixWarning, message, at: nil, help: nil)
      finding.quotation = same[0].lines.dropFirst().prefix(20).map(terminalSafe)
      report.add(finding)
    }
  }

  private func facts(of node: Name, _ messages: NixMessages) async throws(Failure) -> JSONValue? {
    switch origin {
    case .own(let flake, let names):
      return try await flake.evaluate(
        ["nixosConfigurations", names[node] ?? node.description], applying: Self.facts, messages: messages)
    case .generated(let flake, _):
      return try await flake.evaluateConfiguration(of: node, applying: Self.facts, messages: messages)
    }
  }
}
