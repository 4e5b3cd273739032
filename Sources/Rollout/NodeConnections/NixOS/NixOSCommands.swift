internal import Host

/// The steps of a rollout on a NixOS node.
extension NodeShell {
  /// The nixos-*.sh as one script.
  ///
  /// - Parameter checks: See `NodeQuestion.checks`.
  static func nixosScript(checks: [String: [ScriptProbe]] = [:]) -> String {
    [
      Resource.blank, Resource.nixosSystem, Resource.nixosLease, Resource.nixosHealth,
      Resource.nixosActivation,
      Resource.nixosSwitch, Resource.nixosBootLoader, Resource.nixosTrial, ScriptProbe.functions(checks),
      callingArguments,
    ].joined()
  }

  /// Copies a system and everything it needs into the node's Nix store.
  public func copy(system: String, to host: RemoteHost) async throws(ConnectionFailure) -> Outcome {
    // Nix accepts unsigned paths only from root and from trusted users.
    let sudo: String = try await sudo(on: host).map { $0.replacing("=", with: "%3D") + "%20" }.joined()
    let program: String = sudo.isEmpty ? "" : "?remote-program=\(sudo)nix-store"
    let options = try await connections.connection(to: host, .shared).options
    return Outcome(
      try await LocalProgram.run(
        [
          "env", "NIX_SSHOPTS=" + options.joined(separator: " "), "nix",
          "--extra-experimental-features",
          "nix-command", "copy", "--substitute-on-destination", "--to",
          "ssh://\(host.user)@\(host.bracketed)\(program)", system,
        ], seconds: 4 * 3600))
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
