internal import Encodings
public import NodeConnections

/// How colmena and deploy-rs reach the machines of a flake.
extension OwnFlake {
  /// For each output that may say it, a Nix function from that output to `{ NAME = { host; user; port; }; }`. Later ones win.
  private static let sources: [(output: String, function: String)] = [
    ("nixosConfigurations", "builtins.mapAttrs (name: node: colmena (node.config.deployment or { }))"),
    (
      // A node of a hive is a module. Only what it says without its arguments is read.
      "colmena",
      """
      hive: let own = name: module: (if builtins.isFunction module then module (builtins.mapAttrs (_: _: throw "") \
      (builtins.functionArgs module) // { inherit name; }) else if builtins.isAttrs module then module else { }).deployment or { }; \
      in builtins.mapAttrs (name: node: colmena (own name (hive.defaults or { }) // own name node)) (removeAttrs hive [ "meta" ])
      """
    ),
    ("colmenaHive", "hive: builtins.mapAttrs (name: colmena) hive.deploymentConfig"),
    (
      "deploy",
      """
      all: builtins.mapAttrs (name: node: let profile = node.profiles.system or { }; in { host = node.hostname or null; \
      user = profile.sshUser or node.sshUser or all.sshUser or null; \
      options = profile.sshOpts or [ ] ++ node.sshOpts or [ ] ++ all.sshOpts or [ ]; }) all.nodes or { }
      """
    ),
  ]

  private static let definitions: String = """
    let plain = value: let tried = builtins.tryEval value; in \
    if tried.success && (builtins.isString value || builtins.isInt value) then value else null; \
    colmena = set: { host = plain (set.targetHost or null); user = plain (set.targetUser or null); port = plain (set.targetPort or null); }; in
    """

  /// By configuration, for those of which the flake says anything; and the outputs that Nix could not evaluate.
  public func statedLogins(of configurations: [String]) async -> (
    logins: [String: RemoteHost], unread: [String]
  ) {
    var (logins, unread): ([String: RemoteHost], [String]) = ([:], [])
    for (output, function) in Self.sources {
      do throws(FlakeFailure) {
        for node in try await evaluate([output], applying: "\(Self.definitions) \(function)")?.members ?? []
        where configurations.contains(node.key) {
          var host: RemoteHost = logins[node.key] ?? RemoteHost(node: node.key, destination: "", user: "")
          let options: [String] = node.value["options"]?.elements?.compactMap(\.text) ?? []
          let port: Int? =
            node.value["port"]?.number ?? zip(options, options.dropFirst()).first { $0.0 == "-p" }.flatMap {
              Int($0.1)
            } ?? host.port
          host = RemoteHost(
            node: node.key, destination: node.value["host"]?.text ?? host.destination,
            user: node.value["user"]?.text ?? host.user)
          host.port = port
          logins[node.key] = host
        }
      } catch {
        if !error.isAboutMissingOutput { unread.append(output) }
      }
    }
    return (logins, unread)
  }
}
