internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Replaces the references of one service on one node.
struct Evaluation {
  @Indirect private(set) var context: FleetContext
  /// This node's entry.
  @Indirect private(set) var entry: NodeEntry
  /// The node's role in words, for `{node: role}`.
  let role: String
  /// The service, as far as it is resolved: ports, files, programs.
  var service: Service
  let parameters: [Name: Sourced<String>]
  /// As the service declares them on this node.
  var declaredParameters: [Name: ServiceTemplate.Parameter] = [:]
  /// Paths of delivered files, by credential and part.
  var credentialPaths: [Name: CredentialPaths] = [:]
  var posture: [String: Sourced<String>] = [:]
  /// Nodes that the service calls by names that their hosts file must have.
  var namedPeers: Set<Name> = []
  /// For those that it calls at a port that is bound to a network: that network.
  var peerNetworks: [Name: Sourced<Name>] = [:]
  /// The service's own ports that references have named.
  var namedPorts: Set<Name> = []
  /// The ports that `{listen: …}` references have named.
  var listenPorts: Set<Name> = []
  /// Where references have named a state directory.
  private(set) var namedStates: [Span] = []
  /// Whether a reference has asked for what only the whole node can say. The node is then resolved again, with `draft`.
  var needsDraft: Bool = false
  @Indirect var draft: Node? = nil
  /// Whether the node runs NixOS.
  var isNixOS = false
  /// The secrets in the file that is being evaluated; `nil` anywhere else.
  var fileSecrets: [ConfigurationFile.Secret]?
  private(set) var report = Report()

  /// Where a service finds what was delivered for it.
  struct CredentialPaths {
    var certificate: String?
    var key: String?
    var authority: String?
    var secret: String?
    /// Of a secret or a given certificate.
    var declaration: SecretDeclaration?
    /// A secret's own file, of which `secret` may be systemd's copy.
    var delivered: TargetPath?
  }

  init(
    context: FleetContext, entry: NodeEntry, role: String, service: Service,
    parameters: [Name: Sourced<String>]
  ) {
    self.context = context
    self.entry = entry
    self.role = role
    self.service = service
    self.parameters = parameters
  }

  /// The text of a scalar or a reference.
  mutating func text(_ node: YAMLNode) -> Sourced<String>? {
    checkTypedReferences(in: node)
    return switch node.content {
    case .scalar(let text, _): Sourced(text, node.origin)
    case .mapping(let entries):
      switch reference(node, entries) {
      case .text(let text)?: text
      case .integer(let number)?: number.map { String($0) }
      case .list(let elements, let origin)?:
        Sourced(
          elements.compactMap { if case .text(let text) = $0 { text.value } else { nil } }.joined(
            separator: " "), origin)
      case .fraction(let digits)?: digits
      case .boolean(let flag)?: flag.map { $0 ? "true" : "false" }
      case .table, nil: nil
      }
    case .sequence: nil
    }
  }

  /// Returns the text of a key that accepts a reference, or `nil` if the key is unset or has an error.
  mutating func text(of key: some ScalarKeyDeclaration, in mapping: YAMLNode) -> Sourced<String>? {
    mapping[written: key].flatMap { text($0, checkedAgainst: key.grammar.scalarType) }
  }

  /// Returns the text of a scalar or a reference. Validation cannot see a reference's value, so that is checked here.
  mutating func text(_ node: YAMLNode, checkedAgainst grammar: ScalarType) -> Sourced<String>? {
    guard let text = text(node) else { return nil }
    guard node.scalarText == nil, !grammar.accepts(text.value) else { return text }
    add(
      Diagnostic(
        ProfileRules.invalidValue, "\"\(text.value)\" is not \(grammar.expected)", at: node.span,
        related: text.span.flatMap { $0 == node.span ? nil : [Label("the value comes from here", at: $0)] }
          ?? [],
        help: "correct the value that the reference stands for, or refer to another"))
    return nil
  }

  /// The content of a configuration file: plain numbers and truths keep their type.
  mutating func content(_ node: YAMLNode) -> ConfigurationValue? {
    switch node.content {
    case .scalar(let text, let isPlain):
      if isPlain, let number = Grammar.decimal(text) { return .integer(Sourced(number, node.origin)) }
      if isPlain, PlainScalar.isFraction(text) { return .fraction(Sourced(text, node.origin)) }
      if isPlain, let flag = Grammar.truth(text) { return .boolean(Sourced(flag, node.origin)) }
      checkTypedReferences(in: node)
      return .text(Sourced(text, node.origin))
    case .sequence(let elements):
      var values: [ConfigurationValue] = []
      for element in elements {
        // A reference that gives a list inside a list gives its elements.
        guard let value = content(element) else { continue }
        if case .list(let inner, _) = value, case .mapping = element.content {
          values += inner
        } else {
          values.append(value)
        }
      }
      return .list(values, node.origin)
    case .mapping(let entries):
      if Reference.isReference(entries), !isQuotedContent(node, entries) {
        let value = reference(node, entries)
        if let value, let name = node[written: ReferenceKeys.parameter]?.scalarText {
          checkType(of: value, parameter: name, at: node.span)
        }
        return value
      }
      reportNearReference(entries)
      var members: [(key: Sourced<String>, value: ConfigurationValue)] = []
      for entry in entries {
        checkSecretPath(entry.value, named: entry.key, .key)
        guard let value = content(entry.value) else { continue }
        members.append((Sourced(entry.key, entry.origin), value))
      }
      return .table(members, node.origin)
    }
  }

  /// Whether a table such as `{file: "stdout"}` only looks like a reference: its value is quoted, and names nothing.
  private func isQuotedContent(_ node: YAMLNode, _ entries: [YAMLEntry]) -> Bool {
    guard entries.count == 1, case .scalar(_, isPlain: false) = entries[0].value.content else { return false }
    var trial = self
    trial.report = Report()
    _ = trial.reference(node, entries)
    return trial.report.diagnostics.contains { $0.code == ProfileRules.unknownReference.code }
  }

  /// A table with a form for `as` was meant as a reference, and one wrong key keeps it from being one.
  private mutating func reportNearReference(_ entries: [YAMLEntry]) {
    guard
      entries.contains(where: {
        $0.key == ReferenceKeys.eachFormat.name && $0.value.scalarText?.contains("{") == true
      }),
      let leading = Reference.leadingEntry(entries),
      let schema = ReferenceKeys.variant(startedBy: leading.key),
      let other = entries.first(where: { schema.field(named: $0.key) == nil })
    else { return }
    report.add(
      Diagnostic(
        ProfileRules.unknownReference,
        "{\(leading.key): …} has no key \(other.key), so it is written as a table",
        at: other.keySpan, help: Self.suggestion(for: other.key, among: schema.fields.map(\.name)),
        severity: .warning))
  }

  /// The arguments that an item of a command stands for. A list of options gives one for each.
  mutating func arguments(_ node: YAMLNode) -> [Sourced<String>] {
    guard node.contains(ReferenceKeys.each), !node.contains(ReferenceKeys.join),
      node[ReferenceKeys.eachFormat]?.value.hasPrefix("-") == true
    else {
      return text(node).map { [$0] } ?? []
    }
    guard case .list(let items, _)? = reference(node, node.entries) else { return [] }
    if items.count != 1 {
      noteChangedMeaning(
        "this is one argument for each node", formerly: "made one argument of all", at: node.span,
        edit: "add `join: \" \"` for one argument")
    }
    return items.compactMap { if case .text(let text) = $0 { text } else { nil } }
  }

  private mutating func reference(_ node: YAMLNode, _ entries: [YAMLEntry]) -> ConfigurationValue? {
    guard let leading = Reference.leadingEntry(entries), let kind = ReferenceKind(rawValue: leading.key),
      let word = leading.value.scalarText
    else {
      return nil
    }
    let text = { (value: String?) -> ConfigurationValue? in value.map { .text(Sourced($0, node.origin)) } }
    switch kind {
    case .each: return iteration(node, service: word)
    case .leader: return leader(node, group: word)
    case .node where word == "bootstrap":
      return .boolean(Sourced(context.fleet.mode(of: entry).value == .bootstrap, node.origin))
    case .node where word == "cluster-state":
      let isNew = context.fleet.mode(of: entry).value == .bootstrap
      return .text(Sourced(isNew ? "new" : "existing", node.origin))
    case .node where word == "data-directories": return text(dataDirectories(at: node.span))
    case .node: return text(fact(word))
    case .parameter: return parameter(leading, word)
    case .posture:
      guard let fact = posture[word] else {
        return unknown(leading, "posture", word, Array(posture.keys), declaredUnder: "posture")
      }
      return text(fact.value)
    case .program:
      let program = service.programs.first { $0.name.value.description == word }
      guard let program else {
        let names = service.programs.map(\.name.value.description)
        return unknown(leading, "program", word, names, declaredUnder: "program")
      }
      return text(isNixOS ? program.pathOnNixOS : program.path.value.description)
    case .file:
      if word == "environment", let file = service.environmentFile {
        return text(file.path.value.description)
      }
      let file = service.files.first { $0.name.value.description == word }
      guard
        let path = file?.path ?? service.directories.first(where: { $0.name.value.description == word })?.path
      else {
        let names: [Sourced<Name>] = service.files.map(\.name) + service.directories.map(\.name)
        return unknown(leading, "file", word, names.map(\.value.description), declaredUnder: "files")
      }
      return text(path.value.description)
    case .state:
      let state = service.state.first { $0.name.value.description == word }
      guard let state else {
        let names = service.state.map(\.name.value.description)
        return unknown(leading, "state directory", word, names, declaredUnder: "state")
      }
      namedStates.append(node.span)
      return text(path(state.seenPath, in: node))
    case .env:
      report.add(
        Diagnostic(
          ProfileRules.unknownReference, "{env: \(word)} only works in the service's command",
          at: leading.value.span,
          help: "write the value itself: systemd expands variables only in commands"))
      return nil
    case .secret, .certificate, .key, .authority: return credential(leading, word, kind: kind)
    case .secretValue: return secretValue(node, word)
    case .address where node.contains(ReferenceKeys.addressFormat): return ownAddress(node, word)
    case .port, .listen, .address: return endpoint(leading, word, kind: kind, origin: node.origin)
    }
  }

  /// A path, in the form that `as` gives it.
  private mutating func path(_ path: String, in node: YAMLNode) -> String {
    guard let form = node[written: ReferenceKeys.stateFormat] else { return path }
    checkTypedReferences(in: form)
    return (form.scalarText ?? "").replacing("{path}", with: path)
  }

  private func fact(_ word: String) -> String? {
    switch word {
    case "name": entry.name.value.description
    case "host": entry.host.value
    case "fqdn": context.fleet.fullName(of: entry)
    case "fleet": context.fleet.name.value.description
    case "role": role
    default: nil
    }
  }

  private mutating func parameter(_ leading: YAMLEntry, _ word: String) -> ConfigurationValue? {
    guard let name = Name(word), let value = parameters[name] else {
      let declared = declaredParameters
      let isDeclared = Name(word).map { declared[$0] != nil } ?? false
      report.add(
        Diagnostic(
          ProfileRules.unknownParameter,
          isDeclared
            ? "parameter \(word) has no value" : "\(service.name.value) has no parameter named \(word)",
          at: leading.value.span,
          help: isDeclared
            ? "add a default, or set it under parameters in the fleet, a role or the node"
            : Self.suggestion(for: word, among: declared.keys.map(\.description), declaredUnder: "parameters")
        ))
      return nil
    }
    switch declaredParameters[name]?.type {
    case .string: return .text(value)
    case .boolean: return .boolean(value.map { Grammar.booleanSpellings[$0] == "true" })
    case .number where PlainScalar.isFraction(value.value): return .fraction(value)
    default: return Grammar.decimal(value.value).map { .integer(Sourced($0, value.origin)) } ?? .text(value)
    }
  }

  private mutating func credential(_ leading: YAMLEntry, _ word: String, kind: ReferenceKind)
    -> ConfigurationValue?
  {
    let paths = Name(word).flatMap { credentialPaths[$0] }
    let path =
      switch kind {
      case .secret: paths?.secret
      case .certificate: paths?.certificate
      case .key: paths?.key
      default: paths?.authority
      }
    if path == nil, paths?.declaration?.kind.value == .givenCertificate {
      report.add(
        Diagnostic(
          ProfileRules.unknownReference,
          "\(word) is a user-supplied certificate, which has no {\(leading.key): …}",
          at: leading.value.span,
          help:
            "write {certificate: \(word)} for the certificate and its chain, or {key: \(word)} for its key"))
      return nil
    }
    guard let path else {
      let names = credentialPaths.keys.map(\.description)
      return unknown(leading, leading.key, word, names, declaredUnder: "credentials")
    }
    return .text(Sourced(path, leading.value.origin))
  }

  private mutating func endpoint(_ leading: YAMLEntry, _ word: String, kind: ReferenceKind, origin: Origin)
    -> ConfigurationValue?
  {
    let port = service.ports.first { $0.name.value.description == word }
    if kind == .address, port == nil, let network = Name(word), context.fleet.networks[network] != nil {
      guard let address = entry.address(in: network) else {
        return unreachable(
          "\(lack(of: entry)) in network \(word)", at: leading.value.span,
          help: "add a fixed address in that network to \(entry.name.value)")
      }
      return .text(Sourced(address.value.description, origin))
    }
    guard let port else {
      let names = service.ports.map(\.name.value.description)
      return unknown(leading, "port", word, names, declaredUnder: "ports")
    }
    guard requireSingleNumber(of: port, for: "a reference", at: leading.value.span) else { return nil }
    namedPorts.insert(port.name.value)
    if kind == .listen { listenPorts.insert(port.name.value) }
    if kind == .port { return .integer(Sourced(Int(port.number.value.value), origin)) }
    if port.isLoopback { return .text(Sourced("127.0.0.1:\(port.number.value)", origin)) }
    if kind == .listen, let wildcard = wildcard(for: port) {
      if wildcard == "[::]", port.network == nil, entry.automatic.isEmpty {
        noteChangedMeaning(
          "{listen: \(word)} is [::] on a node with IPv6", formerly: "wrote 0.0.0.0", at: leading.value.span,
          edit: "write {address: \(word), as: \"0.0.0.0:{port}\"} for IPv4 alone")
      }
      return .text(Sourced("\(wildcard):\(port.number.value)", origin))
    }
    return ownAddress(of: port, at: leading.value.span).map { .text(Sourced($0, origin)) }
  }

  /// What `{listen: PORT}` would say.
  mutating func socketAddress(of port: Port, at span: Span) -> String? {
    (port.isLoopback ? "127.0.0.1" : wildcard(for: port)).map { "\($0):\(port.number.value)" }
      ?? ownAddress(of: port, at: span)
  }

  private mutating func ownAddress(of port: Port, at span: Span) -> String? {
    guard let address = chooseOwnAddress(for: port) else {
      _ = unreachable("\(lack(of: entry)) for port \(port.name.value)", at: span)
      return nil
    }
    return "\(address.bracketed):\(port.number.value)"
  }

  /// Returns the fixed address at which other nodes reach one of the service's ports.
  ///
  /// The program may bind it, and a probe of a port without a network asks the node's name, so that name leads there too.
  mutating func chooseOwnAddress(for port: Port) -> IPAddress? {
    let network = requiredNetwork(for: port, on: entry)
    if port.network == nil {
      namedPeers.insert(entry.name.value)
      peerNetworks[entry.name.value] = peerNetworks[entry.name.value] ?? network
    }
    return entry.addresses.first { network == nil || $0.network == network?.value }?.address.value
  }

  /// Where a service listens that is bound to no address: all of those that the node has, or will be given. The kernel
  /// takes IPv4 at IPv6's wildcard address as well.
  private func wildcard(for port: Port) -> String? {
    let isMeant = { (network: Name) in port.network.map { $0.value == network } ?? true }
    let automatic = entry.automatic.filter { isMeant($0.network) }
    let known = entry.addresses.filter { isMeant($0.network) }
    guard port.network == nil || (known.isEmpty && !automatic.isEmpty) else { return nil }
    let hasIPv6 =
      known.contains { $0.address.value.width == 128 }
      || automatic.contains { $0.method.value.width(in: context.fleet.networks[$0.network]) == 128 }
    return hasIPv6 ? "[::]" : "0.0.0.0"
  }

  /// What a form may call a node.
  func names(of node: NodeEntry) -> Reference.Words {
    Reference.Words(
      name: node.name.value.description, host: node.host.value, fqdn: context.fleet.fullName(of: node))
  }

  /// Why a node's address is not known.
  func lack(of node: NodeEntry) -> String {
    node.automatic.isEmpty
      ? "\(node.name.value) has no address" : "\(node.name.value) has no address that the profile knows"
  }

  /// `{address: PORT, as: FORM}`: a text with this node's names and address in it.
  private mutating func ownAddress(_ node: YAMLNode, _ word: String) -> ConfigurationValue? {
    guard let place = node[written: ReferenceKeys.address], let form = node[ReferenceKeys.addressFormat]
    else { return nil }
    checkTypedReferences(in: node[written: ReferenceKeys.addressFormat] ?? place)
    let port = service.ports.first { $0.name.value.description == word }
    let network = Name(word).flatMap { context.fleet.networks[$0]?.name.value }
    if port == nil, network == nil {
      let known = service.ports.map(\.name.value.description) + context.fleet.networks.keys.map(\.description)
      return unknown(
        YAMLEntry(key: ReferenceKeys.address.name, keySpan: place.span, value: place), "port or network",
        word, known,
        declaredUnder: "ports")
    }
    var words = names(of: entry)
    words.port = port?.number.value.description
    if let port, Reference.form(form.value, has: "port") {
      guard requireSingleNumber(of: port, for: "{port}", at: form.span) else { return nil }
      namedPorts.insert(port.name.value)
    }
    if port?.isLoopback ?? false {
      words.address = "127.0.0.1"
    } else if let port {
      words.address = chooseOwnAddress(for: port)?.bracketed
    } else {
      words.address = network.flatMap(entry.address(in:))?.value.bracketed
    }
    let (text, missing) = Reference.insert(words, into: form.value)
    guard let missing else { return .text(Sourced(text, node.origin)) }
    if missing == "address" {
      return unreachable("\(lack(of: entry)) for \(word)", at: place.span)
    }
    report.add(
      Diagnostic(
        ProfileRules.unknownPlaceholder, "{port} has no value: \(word) is a network", at: form.span,
        help: "name one of the service's ports: {address: PORT, as: …}"))
    return nil
  }

  mutating func unknown(
    _ leading: YAMLEntry, _ kind: String, _ word: String, _ known: [String], declaredUnder key: String
  ) -> ConfigurationValue? {
    report.add(
      Diagnostic(
        ProfileRules.unknownReference, "\(service.name.value) has no \(kind) named \(word)",
        at: leading.value.span,
        help: Self.suggestion(for: word, among: known, declaredUnder: key)))
    return nil
  }

  /// Returns the help for a name that the service lacks. `key` is where a service declares such names.
  static func suggestion(for word: String, among known: [String], declaredUnder key: String) -> String {
    known.isEmpty ? "declare it under `\(key)` in the service" : suggestion(for: word, among: known)
  }

  private static func suggestion(for word: String, among known: [String]) -> String {
    let known = known.sorted()
    if let nearest = Suggestion.nearest(to: word, in: known) { return "did you mean \(nearest)?" }
    return "known: " + known.joined(separator: ", ")
  }

  mutating func unreachable(
    _ message: String, at span: Span, help: String = "give the nodes addresses in a common network"
  ) -> ConfigurationValue? {
    report.add(
      Diagnostic(
        MeaningRules.unresolvablePeer, message, at: span,
        related: entry.name.span.map { [Label("the node is declared here", at: $0)] } ?? [],
        help: help, node: entry.name.value.description))
    return nil
  }

  mutating func add(_ diagnostic: Diagnostic) { report.add(diagnostic) }
}
