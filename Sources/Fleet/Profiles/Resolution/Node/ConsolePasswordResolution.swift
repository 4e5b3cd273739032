internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Resolves `access.password-hash`, which is root's password at the console.
struct ConsolePasswordResolution {
  /// The node's merged settings.
  let settings: YAMLNode
  /// The fleet's secrets, by name.
  let secrets: [Name: SecretDeclaration]
  let secretsDirectory: TargetPath

  /// Returns the node's password, with a delivery if it comes from a secret. Returns `nil` if the node gets none.
  func resolve(for node: Node, report: inout Report) -> (password: ConsolePassword, delivery: Delivery?)? {
    // Without the release's settings for sshd, the password might also work over ssh.
    let isApplied =
      node.target.isNixOS || node.target.hasApt && node.outputs.isSuperset(of: [.files, .bundle])
    guard isApplied, let setting = settings[NodeKeys.access]?[AccessKeys.passwordHash],
      let path = secretsDirectory.appending("console-password")
    else { return nil }
    guard let name = setting[PasswordSecretKeys.secret] else {
      return setting.sourcedText.map { (ConsolePassword(.hash($0), path: path), nil) }
    }
    guard let secret = secrets[name.value] else {
      report.add(.undeclaredSecret(name, among: secrets))
      return nil
    }
    let kind = secret.kind.value
    guard kind == .given || kind == .password && !node.target.isNixOS else {
      report.add(
        Diagnostic(
          ProfileRules.contradiction,
          "\(name.value) is a \(kind.rawValue), and "
            + (kind == .password ? "NixOS takes only a hash" : "not a password or a hash"),
          at: name.span, related: secret.kind.span.map { [Label("it is declared here", at: $0)] } ?? [],
          help:
            "use a secret of kind given, and store the output of `mkpasswd` with `\(imagegen: .secretsSet)`"))
      return nil
    }
    let delivery = Delivery(
      reference: .secret(name.value, secret.scope.value), path: Sourced(path, name.origin),
      mode: FileMode(0o600), owner: .root)
    return (ConsolePassword(kind == .given ? .givenHash(name) : .generated(name), path: path), delivery)
  }
}
