internal import Encodings
public import NodeConnections

extension OwnFlake {
  /// The outputs in which colmena and deploy-rs declare how to reach machines. Later ones take precedence.
  ///
  /// Each has a Nix function from that output to `{ NAME = { host; user; port; }; }`.
  private static let loginSources: [(output: String, function: String)] = [
    ("nixosConfigurations", "builtins.mapAttrs (name: node: colmena (node.config.deployment or { }))"),
    (
      // A node of a hive is a module. Only values that need no module arguments are read from it and its imports.
      "colmena",
      """
      hive: let tried = value: fallback: if (builtins.tryEval value).success then value else fallback; \
      load = name: module: if builtins.isFunction module then module (builtins.mapAttrs (_: _: throw "") \
      (builtins.functionArgs module // { config = 0; lib = 0; options = 0; pkgs = 0; }) // { inherit name; }) \
      else if builtins.isAttrs module then module else load name (import module); \
      read = seen: name: given: let module = tried (if builtins.isPath given && builtins.elem given seen then { } \
      else load name given) { }; in builtins.foldl' (all: one: all // read (seen ++ [ given ]) name one) { } \
      (tried (module.imports or [ ]) [ ]) // tried (module.deployment or module.config.deployment or { }) { }; own = read [ ]; \
      in builtins.mapAttrs (name: node: colmena (own name (hive.defaults or { }) // own name node)) (removeAttrs hive [ "meta" "defaults" ])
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

  /// The Nix helper functions that the functions in `loginSources` use.
  private static let nixHelpers: String = """
    let plain = value: let tried = builtins.tryEval value; in \
    if tried.success && (builtins.isString value || builtins.isInt value) then value else null; \
    colmena = set: { host = plain (set.targetHost or null); user = plain (set.targetUser or null); port = plain (set.targetPort or null); \
    options = let tried = builtins.tryEval (set.sshOptions or [ ]); in if tried.success then map plain tried.value else [ ]; }; in
    """

  /// Reads the ssh logins that the flake declares for colmena or deploy-rs.
  ///
  /// - Returns: The logins by configuration name, and a message for each declaration that was left out.
  public func readDeclaredLogins(
    of configurations: [String]
  ) async -> (logins: [String: RemoteHost], omissions: [String]) {
    var logins: [String: RemoteHost] = [:]
    var omissions: [String] = []
    for (output, function) in Self.loginSources {
      do throws(FlakeError) {
        for node in try await evaluate([output], applying: "\(Self.nixHelpers) \(function)")?.members ?? [] {
          guard configurations.contains(node.key) else {
            omissions.append(
              "`\(output)` has \(node.key.debugDescription), and no configuration has that name, so its address is left out"
            )
            continue
          }
          let options = DeclaredSSHOptions(parsing: node.value["options"]?.elements?.compactMap(\.text) ?? [])
          logins[node.key] = Self.makeLogin(from: node, options: options, fallback: logins[node.key])
          guard !options.unsupportedArguments.isEmpty else { continue }
          omissions.append(
            "put these options of \(node.key.debugDescription) into your ssh configuration: \(options.unsupportedArguments.joined(separator: " ").debugDescription)"
          )
        }
      } catch {
        if !error.isAttributeMissing {
          omissions.append("Nix cannot evaluate the addresses in `\(output)`, so they are left out")
        }
      }
    }
    return (logins, omissions)
  }

  /// Returns the login that a node's declaration and ssh options describe, with missing values from `fallback`.
  private static func makeLogin(
    from declaration: JSONValue.Member, options: DeclaredSSHOptions, fallback: RemoteHost?
  ) -> RemoteHost {
    var host = RemoteHost(
      node: declaration.key, destination: declaration.value["host"]?.text ?? fallback?.destination ?? "",
      user: declaration.value["user"]?.text ?? fallback?.user ?? "")
    host.port = declaration.value["port"]?.number ?? options.port ?? fallback?.port
    host.jump = options.jumpHost ?? fallback?.jump
    return host
  }
}
