internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension NodeSettings {
  /// Gives a node root's password at the console, and the secret that it comes from.
  ///
  /// - Parameter directory: Where the node has its secrets.
  func addConsolePassword(to node: inout Node, in directory: TargetPath) -> Report {
    // Without the release's settings for sshd, the password might also work from afar.
    let isApplied =
      node.target.isNixOS || node.target.hasApt && node.outputs.isSuperset(of: [.files, .bundle])
    guard isApplied, let setting = tree["access"]?["password-hash"],
      let path = directory.appending("console-password")
    else { return Report() }
    guard let name = setting.sourced("secret", Name.init) else {
      node.access.consolePassword = tree["access"]?.text("password-hash").map {
        ConsolePassword(.hash($0), path: path)
      }
      return Report()
    }
    guard let secret = fleet.secrets[name.value] else { return Report(undeclaredSecret(name)) }
    let kind = secret.kind.value
    guard kind == .given || kind == .password && !node.target.isNixOS else {
      return Report(
        Diagnostic(
          ProfileRules.contradiction,
          "\(name.value) is a \(kind.rawValue), and "
            + (kind == .password ? "NixOS takes only a hash" : "not a password or a hash"),
          at: name.span, related: secret.kind.span.map { [Label("it is declared here", at: $0)] } ?? [],
          help:
            "use a secret of kind given, and store the output of `mkpasswd` with `\(imagegen: .secretsSet)`"))
    }
    node.access.consolePassword = ConsolePassword(
      kind == .given ? .givenHash(name) : .generated(name), path: path)
    node.deliveries.append(
      Delivery(
        reference: .secret(name.value, secret.scope.value), path: name.map { _ in path },
        mode: FileMode(0o600),
        owner: .root))
    return Report()
  }

  func undeclaredSecret(_ name: Sourced<Name>) -> Diagnostic {
    let nearest = Suggestion.nearest(to: "\(name.value)", in: fleet.secrets.keys.map(\.description).sorted())
    return Diagnostic(
      MeaningRules.unknownSecret, "no secret named \(name.value)", at: name.span,
      help: nearest.map { "did you mean \($0)?" } ?? "declare it in fleet.yaml")
  }
}
