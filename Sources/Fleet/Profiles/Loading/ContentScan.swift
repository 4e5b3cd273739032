internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What is wrong with a text wherever it stands in a profile: placeholders and secrets.
enum ContentScan {
  private static let commandHelp: String =
    "pass {secret: NAME}, the path of a file, to an option that reads one: every user on the node can read command lines"

  static func report(on tree: YAMLNode) -> Report {
    var scan = Scan()
    scan.visit(tree, key: "", isCommand: false)
    return scan.report
  }

  private struct Scan {
    var report = Report()
    /// Whether the node that is visited is among the variables of a service or a task.
    var inVariables = false
    /// Whether it is among the inputs of the fleet's flake.
    var inInputs = false
    /// The entries of `fill`, if it is the text of a file.
    var markers: [YAMLEntry] = []

    /// - Parameter inContent: whether it is what a program reads, where a key is just a text.
    mutating func visit(
      _ node: YAMLNode, key: String, isCommand: Bool, inContent: Bool = false, isName: Bool = false
    ) {
      switch node.content {
      case .scalar(let text, _):
        if let placeholder = ContentScan.placeholder(in: text) {
          report.add(
            Diagnostic(
              ContentRules.placeholder, "\(placeholder) is a placeholder", at: node.span,
              help: "replace it with the real value; nothing is built while a placeholder remains"))
        } else if isName {
          return
        } else if inInputs, ContentScan.hasCredentials(text) || ContentScan.hasToken(text) {
          report.add(
            Diagnostic(
              ContentRules.secretInProfile, "\(key) contains credentials, which would be in the Nix store",
              at: node.span,
              help:
                "remove them; use git+ssh, git's credential helper, or `access-tokens` or `netrc-file` in nix.conf"
            ))
        } else if ContentScan.isPrivateKey(text) || hasOwnCredentials(text)
          || (ContentScan.looksLikeValue(text) && SecretName(key).isSecret)
        {
          report.add(
            Diagnostic(
              isCommand ? ContentRules.secretInCommand : ContentRules.secretInProfile,
              "\(key.isEmpty ? "this" : key) contains a secret in plain text", at: node.span,
              help: ContentScan.help(
                on: key, isVariable: inVariables, isURL: ContentScan.hasCredentials(text))))
        } else {
          reportPasswordInLaterURL(of: text, at: node.span, key: key, isCommand: isCommand)
        }
      case .sequence(let elements):
        for (index, element) in elements.enumerated() {
          let flag = index > 0 ? elements[index - 1].scalarText : nil
          visitWord(
            element, after: flag, key: key, isCommand: isCommand || key == ServiceKeys.command.name,
            inContent: inContent)
        }
      case .mapping(let entries):
        let isReference = Reference.isReference(entries)
        for entry in entries {
          let isName =
            inContent
            ? isReference && entry.key != ReferenceKeys.addressFormat.name
            : ContentScan.isReferenceKey(entry.key)
          let isContent =
            inContent || ["toml", "json", "yaml", "env", "environment", "entries"].contains(entry.key)
          if key.isEmpty { inInputs = entry.key == FleetKeys.inputs.name }
          if !inContent { inVariables = ["environment", "entries"].contains(entry.key) }
          markers = entry.key == FileKeys.text.name && !inContent ? node[FileKeys.fill]?.entries ?? [] : []
          visit(entry.value, key: entry.key, isCommand: isCommand, inContent: isContent, isName: isName)
        }
        markers = []
      }
    }

    /// The marker of a reference is not a password, and an `@` in it does not end one.
    private func hasOwnCredentials(_ text: String) -> Bool {
      ContentScan.hasCredentials(text) && hasPasswordInURL(text, endingAt: \.isNewline)
    }

    /// Reports a password in a URL that is not the first of its text.
    private mutating func reportPasswordInLaterURL(
      of text: String, at span: Span, key: String, isCommand: Bool
    ) {
      guard text.utf8.contains(UInt8(ascii: "@")),
        hasPasswordInURL(text, endingAt: { $0.isWhitespace || "\"',;?".contains($0) })
      else { return }
      var finding = Diagnostic(
        isCommand ? ContentRules.secretInCommand : ContentRules.secretInProfile,
        "\(key.isEmpty ? "this" : key) contains a URL with a password in plain text", at: span,
        help: isCommand
          ? ContentScan.commandHelp : ContentScan.help(on: key, isVariable: inVariables, isURL: true))
      finding.stopsOnlyReleases = true
      report.add(finding)
    }

    private func hasPasswordInURL(_ text: String, endingAt isEnd: (Character) -> Bool) -> Bool {
      var filled: String = text
      for marker in markers.sorted(by: { $0.key.count > $1.key.count }) where !marker.key.isEmpty {
        filled = filled.replacing(marker.key, with: marker.value.scalarText ?? "$")
      }
      return filled.ranges(of: "://").contains {
        let url = "://" + String(filled[$0.upperBound...].prefix { $0 != "/" && !isEnd($0) })
        return ContentScan.hasCredentials(url) && !ContentScan.hasMarkerAfterColon(url)
      }
    }

    private mutating func visitWord(
      _ node: YAMLNode, after flag: String?, key: String, isCommand: Bool, inContent: Bool
    ) {
      guard isCommand, let text = node.scalarText else {
        return visit(node, key: key, isCommand: isCommand, inContent: inContent)
      }
      if ContentScan.placeholder(in: text) != nil { return visit(node, key: key, isCommand: true) }
      let parts = text.split(separator: "=", maxSplits: 1)
      let isAssigned =
        parts.count == 2 && SecretName(String(parts[0])).isSecret
        && ContentScan.looksLikeValue(String(parts[1]))
      let followsFlag =
        (flag?.hasPrefix("-") ?? false) && !(flag ?? "").contains("=")
        && SecretName(flag ?? "").isSecret && !text.hasPrefix("-") && ContentScan.looksLikeValue(text)
      if isAssigned || followsFlag || hasOwnCredentials(text) {
        report.add(
          Diagnostic(
            ContentRules.secretInCommand, "the command line contains a secret", at: node.span,
            help: ContentScan.commandHelp))
      } else {
        reportPasswordInLaterURL(of: text, at: node.span, key: key, isCommand: true)
      }
    }
  }

  /// Only a variable can have the secret itself; elsewhere the program must take the path of a file.
  private static func help(on key: String, isVariable: Bool, isURL: Bool) -> String {
    let declare = "declare it under secrets in fleet.yaml and in the service's credentials, and "
    if isVariable {
      return declare + "write {secret-value: NAME\(isURL ? ", as: \"…:{value}@…\"" : "")} here"
    }
    let name = Grammar.variable.accepts(key) && key == key.uppercased() ? key + "_FILE" : "password_file"
    return declare + "give the program the path of that file, as in `\(name): {secret: NAME}`, "
      + "or {secret-value: NAME} in `environment`"
  }

  /// Keys of the profile language whose value is a name, not a value; `credentials` and `secrets` hold names alone.
  private static func isReferenceKey(_ key: String) -> Bool {
    ["secret", "secret-value", "secrets-directory", "key", "authorized-keys", "reason", "description"]
      .contains(key)
  }

  /// `<LIKE_THIS>`, CHANGEME or TODO as a word of its own.
  static func placeholder(in text: String) -> String? {
    // Most texts have neither capitals nor brackets, and thousands of nodes have many texts.
    guard text.utf8.contains(where: { $0 == 60 || (65...90).contains($0) }) else { return nil }
    let bytes = Array(text.utf8)
    let isWord = { (byte: UInt8) in
      (65...90).contains(byte) || (48...57).contains(byte) || byte == 95
    }
    for start in bytes.indices where bytes[start] == 60 {
      guard let end = bytes[start...].firstIndex(of: 62), end - start >= 3, end - start <= 80 else {
        continue
      }
      let inner = bytes[(start + 1)..<end]
      if inner.allSatisfy({ isWord($0) || $0 == 45 || $0 == 32 }),
        inner.contains(where: { (65...90).contains($0) })
      {
        return String(decoding: bytes[start...end], as: UTF8.self)
      }
    }
    var word: [UInt8] = []
    for byte in bytes + [0] {
      if isWord(byte) || (97...122).contains(byte) {
        word.append(byte)
        continue
      }
      let found = String(decoding: word, as: UTF8.self)
      if ["CHANGEME", "CHANGE_ME", "TODO", "FIXME", "REPLACEME", "REPLACE_ME"].contains(found) {
        return found
      }
      word.removeAll(keepingCapacity: true)
    }
    return nil
  }

  private static func isPrivateKey(_ text: String) -> Bool {
    // Few texts of this length have a blank, and looking for a text in a text is slow.
    text.utf8.count > 30 && text.utf8.contains(32) && text.contains("-----BEGIN")
      && text.contains("PRIVATE KEY-----")
  }

  /// Whether a text is a secret's value: no path, no variable, no plain word for on or off.
  private static func looksLikeValue(_ text: String) -> Bool {
    !text.isEmpty && !text.hasPrefix("/") && !text.hasPrefix("$") && !text.hasPrefix("./")
      && Grammar.booleanSpellings[text] == nil && !["none", "enforce"].contains(text) && Int(text) == nil
  }

  /// A flake reference with `https://TOKEN@host` or `?private_token=…`.
  private static func hasToken(_ text: String) -> Bool {
    guard let source = FlakeReference(url: text) else { return false }
    let parts = (source["url"] ?? "").split(separator: "/")
    if parts.count > 1, parts[0].hasPrefix("http"), parts[1].contains("@") { return true }
    return source.attributes.keys.contains { key in
      SecretName(key).isSecret || ["token", "sig", "signature"].contains { key.lowercased().hasSuffix($0) }
    }
  }

  /// Returns whether the password or the port of a URL is a marker, as in `://user:@PASSWORD@@host`. The `fill` of another
  /// profile may replace it, or a script.
  private static func hasMarkerAfterColon(_ url: String) -> Bool {
    let authority = url.dropFirst("://".count).prefix { $0 != "/" && !$0.isWhitespace }
    let afterColon = authority.drop { $0 != ":" }.dropFirst()
    guard afterColon.first == "@" else { return false }
    let name = afterColon.dropFirst().prefix { $0.isUppercase || $0.isNumber || $0 == "_" }
    let rest = afterColon[name.endIndex...]
    return name.first?.isUppercase == true && (rest == "@" || rest.hasPrefix("@@"))
  }

  /// `scheme://user:password@host`.
  private static func hasCredentials(_ text: String) -> Bool {
    // Few texts have both, and looking for a text in a text is slow.
    guard text.utf8.contains(64), text.utf8.contains(58), let scheme = text.firstRange(of: "://") else {
      return false
    }
    let authority = text[scheme.upperBound...].prefix { $0 != "/" }
    guard let at = authority.lastIndex(of: "@") else { return false }
    guard let colon = authority[..<at].firstIndex(of: ":") else { return false }
    // What is put in there later is no secret yet.
    let password = authority[authority.index(after: colon)..<at]
    return !password.isEmpty && !password.hasPrefix("$") && !password.hasPrefix("{")
  }
}
