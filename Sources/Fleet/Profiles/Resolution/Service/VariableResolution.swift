internal import Diagnostics
internal import Digests
internal import FleetModel
internal import YAMLSources

/// The stages that resolve a service's variables. Those with `{secret-value: …}` go into a file of their own.
enum VariableResolution {
  /// Returns the variables of `environment`, without those that hold a secret.
  static func resolveEnvironment(in tree: YAMLNode, using evaluation: inout Evaluation) -> [EnvironmentEntry]
  {
    guard let entries = tree[ServiceKeys.environment]?.entries else { return [] }
    return resolveVariables(entries.filter { !$0.isSecretValue }, as: .variable, using: &evaluation)
  }

  /// Returns the service's `environment-file` without the variables that hold a secret, or `nil` if it has none.
  static func resolveEnvironmentFile(in tree: YAMLNode, using evaluation: inout Evaluation)
    -> EnvironmentFile?
  {
    guard let node = tree[ServiceKeys.environmentFile], let path = node[EnvironmentFileKeys.path],
      let entries = node[EnvironmentFileKeys.entries]?.entries
    else { return nil }
    return EnvironmentFile(
      path: path,
      entries: resolveVariables(entries.filter { !$0.isSecretValue }, as: .variable, using: &evaluation),
      mode: node[EnvironmentFileKeys.mode], owner: node[EnvironmentFileKeys.owner])
  }

  /// Returns the service's variables that hold a secret with the file that gets them, or `nil` if there are none.
  static func resolveSecretEnvironment(
    in tree: YAMLNode, secretsDirectory: TargetPath, using evaluation: inout Evaluation
  ) -> SecretEnvironment? {
    let entries = listSecretEntries(in: tree).sorted { $0.key < $1.key }
    guard let first = entries.first else { return nil }
    return makeSecretFile(
      for: resolveSecretVariables(entries, using: &evaluation),
      named: evaluation.service.name.value.description,
      in: secretsDirectory, origin: first.origin)
  }

  /// Returns variables with their references replaced. A variable whose value has an error is left out.
  ///
  /// - Parameter kind: Where they stand, which decides the help for one that gets a secret's path by mistake.
  static func resolveVariables(
    _ entries: [YAMLEntry], as kind: Evaluation.NameKind, using evaluation: inout Evaluation
  ) -> [EnvironmentEntry] {
    entries.compactMap { entry in
      evaluation.checkSecretPath(entry.value, named: entry.key, kind)
      guard let name = VariableName(entry.key), let value = evaluation.evaluateText(entry.value) else {
        return nil
      }
      return EnvironmentEntry(
        name: Sourced(name, entry.origin), value: value, isLiteral: entry.value.isLiteral)
    }
  }

  /// Returns the variables whose values are `{secret-value: …}`. Each names its secret, and does not contain it.
  static func resolveSecretVariables(_ entries: [YAMLEntry], using evaluation: inout Evaluation)
    -> [SecretVariable]
  {
    entries.compactMap { entry in
      guard let name = VariableName(entry.key), let text = evaluation.secretText(entry.value) else {
        return nil
      }
      return SecretVariable(name, of: text.declaration, at: text.path, parts: text.parts)
    }
  }

  /// Returns the entries of `environment` and `environment-file` whose value is `{secret-value: …}`.
  static func listSecretEntries(in tree: YAMLNode) -> [YAMLEntry] {
    let inUnit = tree[ServiceKeys.environment]?.entries ?? []
    let inFile = tree[ServiceKeys.environmentFile]?[EnvironmentFileKeys.entries]?.entries ?? []
    return inUnit.filter(\.isSecretValue) + inFile.filter(\.isSecretValue)
  }

  /// Returns the file `NAME.DIGEST.env`, from which systemd reads secret variables.
  ///
  /// The variables' names and the text around their secrets belong to a release, but a rollback leaves secret files as they
  /// are. With a digest of these in its name, each release finds the file that was made for it.
  static func makeSecretFile(
    for variables: [SecretVariable], named name: String, in directory: TargetPath, origin: Origin
  ) -> SecretEnvironment? {
    let lines = variables.map { variable in
      let parts = variable.parts.map { part in
        switch part {
        case .text(let text): text
        case .secret(let encoding): "\0\(variable.secret) \(encoding.rawValue)\0"
        }
      }
      return "\(variable.name)=\(parts.joined())\n"
    }
    let digest = SHA256.digest(of: Array(lines.joined().utf8)).description.prefix(8)
    return directory.appending("\(name).\(digest).env").map { path in
      SecretEnvironment(path: Sourced(path, origin), variables: variables)
    }
  }
}

extension SecretEnvironment {
  /// The delivery of this file, which only root may read.
  var delivery: Delivery {
    Delivery(reference: .variables(variables), path: path, mode: FileMode(0o600), owner: .root)
  }
}
