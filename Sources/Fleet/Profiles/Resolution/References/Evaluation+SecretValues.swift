internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension YAMLEntry {
  /// Whether the value is a `{secret-value: …}` reference.
  var isSecretValue: Bool { value.contains(ReferenceKeys.secretValue) }
}

extension YAMLNode {
  /// Whether a secret's value is anywhere below it.
  var hasSecretValue: Bool {
    contains(ReferenceKeys.secretValue) || elements.contains(where: \.hasSecretValue)
      || entries.contains(where: \.value.hasSecretValue)
  }
}

/// `{secret-value: CREDENTIAL}`.
extension Evaluation {
  /// Returns the secret that a `{secret-value: …}` names, its file on the node, and the text around it.
  mutating func secretText(_ node: YAMLNode) -> (
    declaration: SecretDeclaration, path: TargetPath, parts: [SecretVariable.Part]
  )? {
    guard let word = node[ReferenceKeys.secretValue], let credential = textCredential(word),
      let declaration = credential.declaration, let path = credential.delivered
    else { return nil }
    if let form = node[written: ReferenceKeys.secretValueFormat] { checkTypedReferences(in: form) }
    let parts = Self.parts(
      of: node[ReferenceKeys.secretValueFormat]?.value ?? "{value}",
      encoding: node[ReferenceKeys.encode]?.value)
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
    let pieces = parts.map { part in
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
            : Evaluation.suggestName(
              for: "\(name)", among: credentialPaths.keys.map(\.description),
              declaredUnder: ServiceKeys.credentials)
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
