internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import RolloutPlanning

/// Evaluates and builds the systems of a fleet's NixOS nodes.
actor FleetFlake {
  /// The flake that defines the systems.
  enum Origin: Sendable {
    /// The flake that `build` wrote, whose systems are deployed as the given release.
    case generated(GeneratedFlake, Release)
    /// The user's flake, with the names of the nodes' configurations in it.
    case own(OwnFlake, configurations: [Name: String])

    /// Selects the user's flake if the fleet has one, and otherwise the generated flake.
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
  /// The evaluated derivation of each node. It is built even if the flake's files change meanwhile.
  private var derivations: [Name: String] = [:]
  /// Nix's warnings for each node. Each warning is an array of lines.
  private var warnings: [Name: [[String]]] = [:]

  init(_ origin: Origin) { self.origin = origin }

  /// A warning if the flake is generated and has inputs that are not pinned.
  nonisolated var unpinnedInputsWarning: Diagnostic? {
    if case .generated(let flake, _) = origin { flake.unpinnedInputsWarning } else { nil }
  }

  /// Returns how many systems Nix may work on at once. Each evaluation takes about a gigabyte.
  static func concurrencyLimit(jobs: Int) -> Int { min(jobs, 4) }

  /// A Nix function that returns a configuration's store path, derivation, platform and host name.
  ///
  /// It prefers `hostPlatform`, because a cross-compiled derivation has the platform of its builder.
  private static let factsFunction: String = """
    node: let system = node.config.system.build.toplevel; in { path = system.outPath; derivation = system.drvPath; \
    platform = node.pkgs.stdenv.hostPlatform.system or system.system or null; \
    host = node.config.networking.hostName or null; }
    """

  /// Evaluates a node's system without building it, and remembers its derivation for `buildSystem`.
  func evaluateSystem(of node: Name) async throws(FlakeError) -> BuiltRelease {
    let messages = NixMessages()
    let facts = try await evaluateFacts(of: node, messages: messages)
    warnings[node] = messages.warnings
    guard let path = facts?["path"]?.text, path.hasPrefix("/nix/store/"),
      let derivation = facts?["derivation"]?.text
    else { throw FlakeError(message: "nix eval did not print a store path") }
    derivations[node] = derivation
    if case .generated(_, let release) = origin { return BuiltRelease(system: path, of: release) }
    var release = BuiltRelease(system: path, of: nil)
    release.machine = BuiltRelease.Machine(platform: facts?["platform"]?.text, hostName: facts?["host"]?.text)
    return release
  }

  /// Builds the system that was evaluated for a node.
  ///
  /// - Parameter progress: Receives a phrase that says how much is left to build and to fetch.
  func buildSystem(of node: Name, progress: @escaping @Sendable (String) -> Void) async throws(FlakeError) {
    guard let derivation = derivations[node] else { return }
    let messages = NixMessages(progress: progress)
    if case .own(let flake, let configurations) = origin {
      try await flake.buildIfFlakeHasNixConfig(configurations[node] ?? node.description, messages: messages)
    }
    try await FlakeSource(directory: ".", messages: messages).build(derivation: derivation)
    warnings[node, default: []] += messages.warnings
  }

  /// One finding for each distinct warning of Nix, naming the nodes that it affects.
  var nixWarnings: Report {
    let occurrences = warnings.sorted { $0.key < $1.key }.flatMap { node, nodeWarnings in
      nodeWarnings.map { (node: node, lines: $0) }
    }
    return occurrences.grouped(by: \.lines).reduce(into: Report()) { report, group in
      let message =
        "Nix says of \(Set(group.map(\.node)).sorted().abridged): \(terminalSafe(group[0].lines[0]))"
      var finding = Diagnostic(OwnFlakeRules.nixWarning, message, at: nil, help: nil)
      finding.quotation = group[0].lines.dropFirst().prefix(20).map(terminalSafe)
      report.add(finding)
    }
  }

  /// Evaluates the store path, derivation, platform and host name of a node's system, as a JSON object.
  private func evaluateFacts(of node: Name, messages: NixMessages) async throws(FlakeError) -> JSONValue? {
    switch origin {
    case .own(let flake, let configurations):
      return try await flake.evaluate(
        ["nixosConfigurations", configurations[node] ?? node.description], applying: Self.factsFunction,
        messages: messages)
    case .generated(let flake, _):
      return try await flake.evaluateConfiguration(of: node, applying: Self.factsFunction, messages: messages)
    }
  }
}
