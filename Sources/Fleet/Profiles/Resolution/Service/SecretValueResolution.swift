internal import Diagnostics
internal import Digests
internal import FleetModel
internal import YAMLSources

extension YAMLEntry {
  var isSecretValue: Bool { value["secret-value"] != nil }
}

extension YAMLNode {
  /// Whether a secret's value is anywhere below it.
  var hasSecretValue: Bool {
    self["secret-value"] != nil || elements.contains(where: \.hasSecretValue)
      || entries.contains(where: \.value.hasSecretValue)
  }
}

/// `{secret-value: CREDENTIAL}`.
extension ServiceResolution {
  /// The service's variables that are written so.
  private var secretEntries: [YAMLEntry] {
    [template.tree["environment"], template.tree["environment-file"]?["entries"]].flatMap {
      $0?.entries ?? []
    }
    .filter(\.isSecretValue)
  }

  /// Gives these variables a file of their own.
  mutating func secretEnvironment() {
    let entries = secretEntries.sorted { $0.key < $1.key }
    guard let first = entries.first else { return }
    let variables = secretVariables(entries)
    guard let path = environmentFile(of: variables, named: "\(evaluation.service.name.value)", first.origin)
    else { return }
    evaluation.service.secretEnvironment = SecretEnvironment(path: path, variables: variables)
    evaluation.service.secretPaths.append(path.value)
  }

  /// Delivers the file from which systemd reads such variables.
  mutating func environmentFile(of variables: [SecretVariable], named name: String, _ origin: Origin)
    -> Sourced<TargetPath>?
  {
    guard let path = secretsDirectory.appending("\(name).\(Self.digest(of: variables)).env") else {
      return nil
    }
    deliveries.append(
      Delivery(
        reference: .variables(variables), path: Sourced(path, origin), mode: FileMode(0o600), owner: .root))
    return Sourced(path, origin)
  }

  /// The names of variables and the text around secrets belong to a release, but a rollback leaves secret files as they
  /// are. With this in the file's name, each release finds the file that was made for it.
  private static func digest(of variables: [SecretVariable]) -> Substring {
    let lines = variables.map { variable in
      let parts = variable.parts.map { part in
        switch part {
        case .text(let text): text
        case .secret(let encoding): "\0\(variable.secret) \(encoding.rawValue)\0"
        }
      }
      return "\(variable.name)=\(parts.joined())\n"
    }
    return SHA256.digest(of: Array(lines.joined().utf8)).description.prefix(8)
  }

  mutating func secretVariables(_ entries: [YAMLEntry]) -> [SecretVariable] {
    entries.compactMap { entry in
      guard let name = VariableName(entry.key), let text = evaluation.secretText(entry.value) else {
        return nil
      }
      return SecretVariable(name, of: text.declaration, at: text.path, parts: text.parts)
    }
  }

  // MARK: Command lines

  /// Reports a word of the command that is a secret's value, itself or through a variable.
  mutating func refusesAsSecret(_ word: YAMLNode) -> Bool {
    let variable = word["env"].flatMap { name in secretEntries.first { $0.key == name.scalarText } }
    guard let credential = (variable?.value ?? word)["secret-value"]?.scalarText else { return false }
    refuseInCommand(credential, at: word.span)
    return true
  }

  /// The same for commands under `unit`, where systemd expands `${NAME}`, and `$NAME` as a word of its own.
  mutating func checkRawCommands() {
    for directive in evaluation.service.rawDirectives where directive.key.hasPrefix("Exec") {
      let line = directive.value.value.replacing("$$", with: "")
      let unquoted = line.split(omittingEmptySubsequences: false) { $0 == "'" || $0 == "\"" }.enumerated()
        .flatMap { $0.offset.isMultiple(of: 2) ? $0.element.split(separator: " ") : [$0.element] }
      for entry in secretEntries where line.contains("${\(entry.key)}") || unquoted.contains("$\(entry.key)")
      {
        refuseInCommand(entry.value["secret-value"]?.scalarText ?? "", at: directive.value.span)
      }
    }
  }

  private mutating func refuseInCommand(_ credential: String, at span: Span?) {
    evaluation.add(
      Diagnostic(
        SecretValueRules.misplaced,
        "the command line would contain the secret \(credential), and every user on the node can read it",
        at: span,
        help: """
          let the program read a variable of `environment` itself, or pass {secret: \(credential)} to an option \
          that takes a file
          """))
  }
}

extension Evaluation {
  fileprivate mutating func secretText(_ node: YAMLNode) -> (
    declaration: SecretDeclaration, path: TargetPath, parts: [SecretVariable.Part]
  )? {
    guard let word = node.sourced("secret-value", Name.init), let credential = textCredential(word),
      let declaration = credential.declaration, let path = credential.delivered
    else { return nil }
    if let form = node["as"] { checkTypedReferences(in: form) }
    let parts = Self.parts(
      of: node.text("as")?.value ?? "{value}",
      encoding: node.sourced("encode", SecretVariable.Encoding.init(rawValue:))?.value)
    return (declaration, path, parts)
  }

  /// In a file, a text with a marker where the node puts the secret.
  mutating func secretValue(_ node: YAMLNode, _ word: String) -> ConfigurationValue? {
    guard fileSecrets != nil, !isNixOS else {
      let instead: String =
        "move it to `environment`; {secret: \(word)} gives the path of a file, and suits only a setting that takes one"
      add(
        fileSecrets == nil
          ? Diagnostic(
            SecretValueRules.misplaced, "{secret-value: \(word)} only works in variables and files",
            at: node.span, help: instead)
          : Diagnostic(
            OwnSystemRules.notOnNixOS,
            "{secret-value: \(word)} does not work in a file on NixOS: \(NixOSDifference.secretInFile.reason)",
            at: node.span, help: instead))
      return nil
    }
    guard let (declaration, path, parts) = secretText(node) else { return nil }
    let pieces: [String] = parts.map { part in
      switch part {
      case .text(let text): return text
      case .secret(let encoding):
        let secret: ConfigurationFile.Secret = .init(
          path: path, isLine: !declaration.kind.value.isGiven, encoding: encoding)
        if fileSecrets?.contains(secret) == false { fileSecrets?.append(secret) }
        return secret.marker
      }
    }
    return .text(Sourced(pieces.joined(), node.origin))
  }

  private mutating func textCredential(_ word: Sourced<Name>) -> CredentialPaths? {
    let name = word.value
    guard let credential = credentialPaths[name] else {
      add(
        Diagnostic(
          ProfileRules.unknownReference, "\(service.name.value) has no credential named \(name)",
          at: word.span,
          help: context.fleet.secrets[name] != nil
            ? "add `\(name): {secret: \(name)}` to the service's credentials"
            : Evaluation.suggestion(
              for: "\(name)", among: credentialPaths.keys.map(\.description), declaredUnder: "credentials")
        ))
      return nil
    }
    if credential.secret == nil {
      add(
        Diagnostic(
          SecretValueRules.notText, "\(name) is a certificate, which has no single value", at: word.span,
          help: "give the program the paths {certificate: \(name)} and {key: \(name)}"))
    } else if credential.declaration?.kind.value == .key32 {
      add(
        Diagnostic(
          SecretValueRules.notText, "\(name) is a key32, and a variable cannot contain raw bytes",
          at: word.span,
          help: "give the program the path {secret: \(name)}, or declare another secret of kind hex32"))
    }
    return credential
  }

  /// Without an encoding, a secret is percent-encoded inside a URL: after `://`, up to a space, a quote or a semicolon.
  private static func parts(of form: String, encoding: SecretVariable.Encoding?) -> [SecretVariable.Part] {
    var parts: [SecretVariable.Part] = []
    var before: [UInt8] = []
    for text in Array(form.utf8).split(separator: Array("{value}".utf8), omittingEmptySubsequences: false) {
      if !text.isEmpty { parts.append(.text(String(decoding: text, as: UTF8.self))) }
      before += text
      let word = before[(before.lastIndex(where: " \"';".utf8.contains) ?? 0)...]
      parts.append(.secret(encoding ?? (word.contains(Array("://".utf8)) ? .url : .unchanged)))
    }
    return parts.dropLast()
  }
}
