internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The meaning of each kind of reference.
extension Evaluation {
  /// Returns the value that a reference stands for, or `nil` if it has an error or the mapping is no reference.
  mutating func evaluateReference(_ node: YAMLNode) -> ConfigurationValue? {
    guard let leading = Reference.leadingEntry(node.entries), let kind = ReferenceKind(rawValue: leading.key),
      let name = leading.value.sourcedText
    else { return nil }
    let text: String?
    switch kind {
    case .each: return iteration(node, service: name.value)
    case .leader: return leader(node, group: name.value)
    case .node: return evaluateNodeFact(name.value, in: node)
    case .parameter: return evaluateParameter(named: name)
    case .secret, .certificate, .key, .authority:
      return findCredentialPath(kind, named: name).map { .text(Sourced($0, name.origin)) }
    case .secretValue: return secretValue(node, name.value)
    case .address where node.contains(ReferenceKeys.addressFormat): text = formatOwnAddress(node)
    case .port, .listen, .address: return evaluateEndpoint(kind, at: leading.value, origin: node.origin)
    case .posture: text = findPostureFact(named: name)
    case .program: text = findProgramPath(named: name)
    case .file: text = findFilePath(named: name)
    case .state: text = formatStatePath(named: name, in: node)
    case .env:
      add(
        Diagnostic(
          ProfileRules.unknownReference, "{env: \(name.value)} only works in the service's command",
          at: name.span,
          help: "write the value itself: systemd expands variables only in commands"))
      return nil
    }
    return text.map { .text(Sourced($0, node.origin)) }
  }

  /// Returns the value of `{node: FACT}`, such as the node's name or whether it bootstraps its cluster.
  private mutating func evaluateNodeFact(_ fact: String, in reference: YAMLNode) -> ConfigurationValue? {
    var bootstraps: Bool { context.fleet.mode(of: entry).value == .bootstrap }
    let text: String
    switch fact {
    case "name": text = entry.name.value.description
    case "host": text = entry.host.value
    case "fqdn": text = context.fleet.fullName(of: entry)
    case "fleet": text = context.fleet.name.value.description
    case "role": text = role
    case "bootstrap": return .boolean(Sourced(bootstraps, reference.origin))
    case "cluster-state": text = bootstraps ? "new" : "existing"
    case "data-directories": text = dataDirectories(at: reference.span)
    default: return nil
    }
    return .text(Sourced(text, reference.origin))
  }

  /// Returns the value of `{parameter: NAME}` with its declared type, and reports a parameter that is unknown or unset.
  private mutating func evaluateParameter(named word: Sourced<String>) -> ConfigurationValue? {
    guard let name = Name(word.value), let value = parameters[name] else {
      let isDeclared = Name(word.value).map { declaredParameters[$0] != nil } ?? false
      let known = declaredParameters.keys.map(\.description)
      add(
        Diagnostic(
          ProfileRules.unknownParameter,
          isDeclared
            ? "parameter \(word.value) has no value"
            : "\(service.name.value) has no parameter named \(word.value)",
          at: word.span,
          help: isDeclared
            ? "add a default, or set it under parameters in the fleet, a role or the node"
            : Self.suggestName(for: word.value, among: known, declaredUnder: ServiceKeys.parameters)))
      return nil
    }
    switch declaredParameters[name]?.type {
    case .string: return .text(value)
    case .boolean: return .boolean(value.map { Grammar.booleanSpellings[$0] == "true" })
    case .number where PlainScalar.isFraction(value.value): return .fraction(value)
    default: return Grammar.decimal(value.value).map { .integer(Sourced($0, value.origin)) } ?? .text(value)
    }
  }

  /// Returns the path at which the service reads a credential's secret, certificate, key or CA certificate.
  ///
  /// It reports a credential that has no such file.
  private mutating func findCredentialPath(_ kind: ReferenceKind, named name: Sourced<String>) -> String? {
    let paths = Name(name.value).flatMap { credentialPaths[$0] }
    let path =
      switch kind {
      case .secret: paths?.secret
      case .certificate: paths?.certificate
      case .key: paths?.key
      default: paths?.authority
      }
    if let path { return path }
    if paths?.declaration?.kind.value == .givenCertificate {
      add(
        Diagnostic(
          ProfileRules.unknownReference,
          "\(name.value) is a user-supplied certificate, which has no {\(kind.rawValue): …}", at: name.span,
          help:
            "write {certificate: \(name.value)} for the certificate and its chain, or {key: \(name.value)} for its key"
        ))
    } else {
      let known = credentialPaths.keys.map(\.description)
      reportUnknown(kind.rawValue, named: name, known: known, declaredUnder: ServiceKeys.credentials)
    }
    return nil
  }

  /// Returns a fact of the service's `posture`, and reports an unknown one.
  private mutating func findPostureFact(named name: Sourced<String>) -> String? {
    if let fact = posture[name.value] { return fact.value }
    reportUnknown("posture", named: name, known: Array(posture.keys), declaredUnder: ServiceKeys.posture)
    return nil
  }

  /// Returns the path of one of the service's programs on this node, and reports an unknown one.
  private mutating func findProgramPath(named name: Sourced<String>) -> String? {
    if let program = service.programs.first(where: { $0.name.value.description == name.value }) {
      return isNixOS ? program.pathOnNixOS : program.path.value.description
    }
    let known = service.programs.map(\.name.value.description)
    reportUnknown("program", named: name, known: known, declaredUnder: ServiceKeys.program)
    return nil
  }

  /// Returns the path of one of the service's files or directories, or of its environment file, and reports an unknown one.
  private mutating func findFilePath(named name: Sourced<String>) -> String? {
    if name.value == "environment", let file = service.environmentFile { return file.path.value.description }
    let entries = service.fileEntries
    if let entry = entries.first(where: { $0.name.description == name.value }) {
      return entry.path.value.description
    }
    let known = entries.map(\.name.description)
    reportUnknown("file", named: name, known: known, declaredUnder: ServiceKeys.files)
    return nil
  }

  /// Returns the path of a state directory, put into the reference's `as` if it has one, and reports an unknown directory.
  private mutating func formatStatePath(named name: Sourced<String>, in reference: YAMLNode) -> String? {
    guard let state = service.state.first(where: { $0.name.value.description == name.value }) else {
      let known = service.state.map(\.name.value.description)
      reportUnknown("state directory", named: name, known: known, declaredUnder: ServiceKeys.state)
      return nil
    }
    namedStates.append(reference.span)
    guard let format = reference[written: ReferenceKeys.stateFormat] else { return state.seenPath }
    checkTypedReferences(in: format)
    return (format.scalarText ?? "").replacing("{path}", with: state.seenPath)
  }
}
