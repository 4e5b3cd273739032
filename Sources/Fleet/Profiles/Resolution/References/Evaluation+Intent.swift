internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// Values that are valid, and most likely not what their author means.
extension Evaluation {
  // MARK: Paths of secrets

  /// Where a name stands, which decides what a program may offer in its place.
  enum NameKind {
    case variable, fileVariable, key, option, header, text
  }

  /// Reports a value that is the path of a secret, where its name means the secret itself.
  mutating func checkSecretPath(_ node: YAMLNode, named name: String, _ kind: NameKind) {
    for element in node.elements { checkSecretPath(element, named: name, kind) }
    guard let (key, credential) = secretReference(node),
      node[ReferenceKeys.asPath]?.value != true,
      SecretName(name).refusesPath(ofPrivateKey: key == .key, isOption: kind == .option)
    else { return }
    let hasValue = key == .secret && credentialPaths[credential]?.declaration?.kind.value != .key32
    let first =
      switch kind {
      case .variable where hasValue:
        "write {secret-value: \(credential)}, or use \(name)_FILE if the program reads it"
      case .fileVariable where hasValue:
        "move it to `environment` as {secret-value: \(credential)}, or use \(name)_FILE if the program reads it"
      case .variable, .fileVariable:
        "use \(name)_FILE if the program reads it, or start the program from a script that reads the file"
      case .text where hasValue: "write {secret-value: \(credential)}"
      case .key, .text: "use the program's key for a file that contains the secret, if it has one"
      case .option: "use the program's option for a file that contains the secret, if it has one"
      case .header: "remove the header, or use a `command` probe that reads the file"
      }
    add(
      Diagnostic(
        IntentRules.pathAsSecret, "\(name) would get the path of the secret's file, not the secret",
        at: node.span,
        help: "\(first); if \(name) does take a path, write {\(key.rawValue): \(credential), as-path: true}"))
  }

  /// The same for the words of a command line: `--password`, then the path.
  mutating func checkSecretPaths(inCommand words: [YAMLNode]) {
    for (before, word) in zip(words, words.dropFirst()) {
      guard let option = before.scalarText, option.hasPrefix("-"),
        !word.elements.isEmpty || secretReference(word) != nil, !option.contains("="),
        // Such options take no value, so what follows is an operand.
        !["-no-", "-ask-", "-skip-", "-stdin", "-prompt"].contains(where: { option.contains($0) })
      else { continue }
      checkSecretPath(word, named: option, .option)
    }
  }

  /// The same for an entry of `fill`. Its name is the word before its marker, as in `password = "@DB@"`.
  mutating func checkSecretPath(filling entry: YAMLEntry, into text: String) {
    guard secretReference(entry.value) != nil else { return }
    var names: Set<String> = []
    for line in text.split(whereSeparator: \.isNewline) where line.first(where: { !$0.isWhitespace }) != "#" {
      for place in line.ranges(of: entry.key) {
        let before: Substring = line[..<place.lowerBound]
        let isInURL: Bool =
          before.contains("://") && before.last == ":" && line[place.upperBound...].first == "@"
        let backwards: [Character] = Array(before.reversed().drop { " \t=:,>\"'".contains($0) })
        let word: ArraySlice<Character> = backwards.prefix {
          $0.isLetter || $0.isNumber || "_-.".contains($0)
        }
        names.insert(isInURL ? "the URL's password" : String(word.reversed()))
      }
    }
    for name in names.sorted() { checkSecretPath(entry.value, named: name, .text) }
  }

  /// `secret: NAME` or `key: NAME`, if the value is the path of one: by a reference, or typed out.
  private func secretReference(_ node: YAMLNode) -> (key: ReferenceKind, credential: Name)? {
    guard !credentialPaths.isEmpty, node.scalarText?.hasPrefix("/") ?? Reference.isReference(node.entries)
    else { return nil }
    return credentialPaths.compactMap { name, paths -> (key: ReferenceKind, credential: Name)? in
      let key: ReferenceKind = paths.secret == nil ? .key : .secret
      let isMeant =
        node.scalarText.map { $0 == paths.secret ?? paths.key }
        ?? (node.member(named: key.rawValue)?.scalarText == name.description)
      return isMeant ? (key, name) : nil
    }.min { ($0.key.rawValue, $0.credential) < ($1.key.rawValue, $1.credential) }
  }

  // MARK: References inside a text

  /// Reports `{port: http}` inside a text. Other languages have such braces too, so only what would work as a
  /// reference of this service counts.
  mutating func checkTypedReferences(in node: YAMLNode) {
    guard let text = node.scalarText else { return }
    for typed in Reference.typed(in: text) where knows(typed.key, typed.word, at: node.span) {
      // Unlike other braces, these would become a password that anyone can guess.
      if typed.key == ReferenceKeys.secretValue.name {
        add(
          Diagnostic(
            SecretValueRules.misplaced, "{secret-value: \(typed.word)} is not replaced inside a text",
            at: node.span,
            help:
              "set a variable to {secret-value: \(typed.word), as: \"…{value}…\"}, without quotes around it"))
        continue
      }
      let isOfPort = [.port, .listen, .address].contains(ReferenceKind(rawValue: typed.key))
      add(
        Diagnostic(
          IntentRules.referenceInText, "{\(typed.key): \(typed.word)} is not replaced inside a text",
          at: node.span,
          help: fileSecrets != nil && node.scalarText?.contains("\n") == true
            ? "put a marker such as @VALUE@ there, and add `fill: {\"@VALUE@\": {\(typed.key): \(typed.word)}}` to the file"
            : isOfPort
              ? "write the whole text as {address: \(typed.word), as: \"…\"}, with {address} and {port} in it"
              : "write the value itself; a reference only works in place of a whole value"))
    }
  }

  private func knows(_ key: String, _ word: String, at span: Span) -> Bool {
    guard let field = ReferenceKeys.variant(startedBy: key)?.fields.first,
      case .scalar(let grammar) = field.type,
      grammar.accepts(word)
    else { return false }
    switch ReferenceKind(rawValue: key) {
    case .each: return Name(word).flatMap { context.templates[$0] } != nil
    case .leader: return Name(word).flatMap { context.fleet.groups[$0] } != nil
    case .secretValue: return true
    case .env:
      let tree = context.templates[service.name.value]?.tree
      return tree?[ServiceKeys.environment]?.member(named: word) != nil
        || tree?[ServiceKeys.environmentFile]?[EnvironmentFileKeys.entries]?.member(named: word) != nil
    default:
      let value = YAMLNode(content: .scalar(word, isPlain: true), span: span)
      var trial = self
      return trial.evaluateText(
        YAMLNode(content: .mapping([YAMLEntry(key: key, keySpan: span, value: value)]), span: span))
        != nil
    }
  }
}

extension Reference {
  /// What looks like a reference inside a text: `{KEY: WORD}` or `{KEY: WORD, …`. A shell's `${…}` is not one.
  static func typed(in text: String) -> [(key: String, word: String)] {
    guard text.utf8.contains(UInt8(ascii: "{")) else { return [] }
    let bytes = Array(text.utf8)
    return bytes.indices.compactMap { start in
      guard bytes[start] == UInt8(ascii: "{"), start == 0 || bytes[start - 1] != UInt8(ascii: "$") else {
        return nil
      }
      var rest = bytes[(start + 1)...]
      func name() -> String {
        rest = rest.drop { $0 == 32 }
        let word = rest.prefix { isLetter($0) || isInner($0) }
        rest = rest.dropFirst(word.count).drop { $0 == 32 }
        return String(decoding: word, as: UTF8.self)
      }
      let key = name()
      guard let schema = ReferenceKeys.variant(startedBy: key), rest.popFirst() == UInt8(ascii: ":") else {
        return nil
      }
      let word = name()
      switch rest.popFirst() {
      case UInt8(ascii: "}"): return (key, word)
      case UInt8(ascii: ","): return schema.field(named: name()) == nil ? nil : (key, word)
      default: return nil
      }
    }
  }
}
