internal import Encodings
public import NodeConnections

/// How colmena and deploy-rs reach the machines of a flake.
extension OwnFlake {
  /// For each output that may say it, a Nix function from that output to `{ NAME = { host; user; port; }; }`. Later ones win.
  private static let sources: [(output: String, function: String)] = [
    ("nixosConfigurations", "builtins.mapAttrs (name: node: colmena (node.config.deployment or { }))"),
    (
      // A node of a hive is a module. Only what it and its imports say without their arguments is read.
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

  private static let definitions: String = """
    let plain = value: let tried = builtins.tryEval value; in \
    if tried.success && (builtins.isString value || builtins.isInt value) then value else null; \
    colmena = set: { host = plain (set.targetHost or null); user = plain (set.targetUser or null); port = plain (set.targetPort or null); \
    options = let tried = builtins.tryEval (set.sshOptions or [ ]); in if tried.success then map plain tried.value else [ ]; }; in
    """

  /// By configuration, for those of which the flake says anything; and a sentence for each thing that is left out.
  public func readDeclaredLogins(of configurations: [String]) async -> (
    logins: [String: RemoteHost], omissions: [String]
  ) {
    var (logins, omissions): ([String: RemoteHost], [String]) = ([:], [])
    for (output, function) in Self.sources {
      do throws(FlakeError) {
        for node in try await evaluate([output], applying: "\(Self.definitions) \(function)")?.members ?? [] {
          guard configurations.contains(node.key) else {
            omissions.append(
              "`\(output)` has \(node.key.debugDescription), and no configuration has that name, so its address is left out"
            )
            continue
          }
          let former: RemoteHost? = logins[node.key]
          let options: StatedOptions = StatedOptions(
            node.value["options"]?.elements?.compactMap(\.text) ?? [])
          var host: RemoteHost = RemoteHost(
            node: node.key, destination: node.value["host"]?.text ?? former?.destination ?? "",
            user: node.value["user"]?.text ?? former?.user ?? "")
          (host.port, host.jump) = (
            node.value["port"]?.number ?? options.port ?? former?.port, options.jump ?? former?.jump
          )
          logins[node.key] = host
          guard !options.others.isEmpty else { continue }
          omissions.append(
            "put these options of \(node.key.debugDescription) into your ssh configuration: \(options.others.joined(separator: " ").debugDescription)"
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
}

/// Options for ssh. As there, the first value of each counts.
private struct StatedOptions {
  private(set) var port: Int?
  private(set) var jump: String?
  /// Those that a profile cannot have.
  private(set) var others: [String] = []

  init(_ words: [String]) {
    var rest: ArraySlice<String> = words[...]
    while let word = rest.popFirst() {
      let given: [String] = ["-p", "-J", "-o"].contains(word) ? [word, rest.popFirst() ?? ""] : [word]
      let text: String = given.joined()
      let setting: [Substring] = text.dropFirst(2).split(maxSplits: 1) { $0 == "=" || $0 == " " }
      let (name, value): (String, String) =
        text.hasPrefix("-o") && setting.count == 2
        ? (setting[0].lowercased(), String(setting[1])) : (String(text.prefix(2)), String(text.dropFirst(2)))
      if ["-p", "port"].contains(name), let number = Int(value) {
        port = port ?? number
      } else if ["-J", "proxyjump"].contains(name) {
        jump = jump ?? value
      } else {
        others += given
      }
    }
  }
}
