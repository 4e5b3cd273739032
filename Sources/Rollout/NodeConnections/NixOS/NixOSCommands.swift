internal import Bundles
internal import Encodings
internal import Host
internal import ScriptProbes

/// The steps of a rollout on a NixOS node.
extension NodeShell {
  /// The nixos-*.sh as one script.
  ///
  /// - Parameter checks: See `NodeQuestion.checks`.
  static func nixosScript(checks: [String: [ScriptProbe]] = [:]) -> String {
    [
      Resource.blank, Resource.nixosSystem, Resource.nixosLease, ScriptProbe.script,
      Resource.pruneLinks, Resource.nixosActivation, Resource.nixosIdentity,
      Resource.nixosSwitch, Resource.nixosBootLoader, Resource.nixosTrial, stagedSecretsAssignment,
      restoreAssignments, Resource.nixosData, Resource.nixosTasks, ScriptProbe.functions(checks),
      callingArguments,
    ].joined()
  }

  /// The functions with which run-task.sh shows a task the next NixOS system.
  static let nixosViewScript: String = stagedSecretsAssignment + Resource.pruneLinks + Resource.nixosView

  private static let cacheTimeoutSeconds: Int = 3
  private static let stagedSecretsAssignment: String = "staged_secrets=/run/imagegen-staged-secrets\n"
  private static let restoreAssignments: String =
    "restore_data_script=\(shellWord(Resource.restoreData)) restore_scope=\(BundleManifest.RestorableData.taskUnit)\n"

  /// Returns the binary caches that a node cannot reach within a few seconds.
  public func findSilentCaches(of host: RemoteHost) async throws(ConnectionFailure) -> [String] {
    try await step(Resource.findSilentCaches, ["\(Self.cacheTimeoutSeconds)"], on: host).output.textLines
      .sorted()
  }

  /// Copies a system and everything it needs into the node's Nix store.
  ///
  /// - Parameter usesCaches: Whether the node fetches what it can from its binary caches.
  public func copy(system: String, to host: RemoteHost, usesCaches: Bool) async throws(ConnectionFailure)
    -> Outcome
  {
    var result = try await nixCopy(system, to: host, usesCaches ? ["--substitute-on-destination"] : [])
    // The node's Nix gives up if one of its caches fails, but this machine has every path.
    if usesCaches, result.status != 0, !HostInterruption.isWanted {
      result = try await nixCopy(system, to: host, [])
    }
    // Later errors only say that the node's Nix has ended.
    let first: String? = result.errors.textLines.first { $0.drop(while: \.isWhitespace).hasPrefix("error: ") }
    return first.map { Outcome(status: result.status, message: $0) } ?? Outcome(result)
  }

  private func nixCopy(_ system: String, to host: RemoteHost, _ flags: [String])
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    // Nix accepts unsigned paths only from root and from trusted users.
    let sudo: String = try await sudo(on: host).map { $0.replacing("=", with: "%3D") + "%20" }.joined()
    let program: String = sudo.isEmpty ? "" : "?remote-program=\(sudo)nix-store"
    let options = try await connections.connection(to: host, .shared).options
    let words: [String] = [
      "env", "NIX_SSHOPTS=" + options.joined(separator: " "), "nix", "--extra-experimental-features",
      "nix-command", "copy", "--to", "ssh://\(host.user)@\(host.bracketed)\(program)", system,
    ]
    return try await LocalProgram.run(words + flags, seconds: 4 * 3600)
  }
}

extension NodeCommand {
  /// Calls a function of the nixos-*.sh.
  public static func nixos(_ words: [String], seconds: Int = 600) -> NodeCommand {
    NodeCommand(script: NodeShell.nixosScript(), arguments: words, seconds: seconds)
  }

  /// Calls such a function as a unit of the node; see `begin`.
  public static func begin(nixos words: [String], secrets: [UInt8] = []) -> NodeCommand {
    begin(NodeShell.nixosScript(), words, secrets: secrets)
  }
}
