internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// The stages that resolve a service's command lines, and that keep secrets out of them.
enum CommandResolution {
  /// Returns the words of `command`. Programs and variables stay symbolic, because each output writes them in its own way.
  static func resolveCommand(in tree: YAMLNode, using evaluation: inout Evaluation) -> [CommandWord] {
    let written = tree[ServiceKeys.command]?.elements ?? []
    evaluation.checkSecretPaths(inCommand: written)
    var words: [CommandWord] = []
    for node in written {
      if let credential = findSecret(inWord: node, of: tree) {
        evaluation.add(makeExposedSecretError(credential: credential, at: node.span))
      } else if let program = node[ReferenceKeys.program],
        evaluation.service.programs.contains(where: { $0.name.value == program.value })
      {
        words.append(CommandWord(Sourced(.program(program.value), node.origin)))
      } else if let variable = node[ReferenceKeys.env] {
        checkThatServiceSets(variable, using: &evaluation)
        words.append(CommandWord(Sourced(.variable(variable.value), node.origin)))
      } else {
        words += evaluation.evaluateArguments(node).map { CommandWord($0.map(CommandWord.Content.text)) }
      }
    }
    return words
  }

  /// Returns the words of the `validate` command, or none if the service has no such command.
  static func resolveValidation(in tree: YAMLNode, using evaluation: inout Evaluation) -> [Sourced<String>] {
    resolveCommandLine(of: ServiceKeys.validate, in: tree, using: &evaluation)
  }

  /// Returns how the service reads changed files without a restart, or `nil` if it cannot.
  static func resolveReload(in tree: YAMLNode, using evaluation: inout Evaluation) -> Sourced<Service.Reload>?
  {
    guard let node = tree[ServiceKeys.reload], evaluation.service.hasProcess else { return nil }
    guard let word = node.scalarText else {
      let command = resolveCommandLine(of: ServiceKeys.reload, in: tree, using: &evaluation)
      return Sourced(.command(command.map(\.value)), node.origin)
    }
    guard let usesOwnCommand = Grammar.truth(word) else {
      return Sourced(.signal(String(word.trimmingPrefix("SIG"))), node.origin)
    }
    guard usesOwnCommand else { return nil }
    if evaluation.service.isGenerated,
      !evaluation.service.rawDirectives.contains(where: { $0.key == "ExecReload" })
    {
      evaluation.add(
        Diagnostic(
          ProfileRules.contradiction, "the unit of \(evaluation.service.name.value) has no ExecReload=",
          at: node.span,
          help: "set `reload` to the signal or the command that the program expects, such as SIGHUP"))
    }
    return Sourced(.own, node.origin)
  }

  /// Reports each `Exec…=` under `unit` that uses a secret variable. systemd expands `${NAME}`, and `$NAME` as a whole word.
  static func checkRawCommandsForSecrets(in tree: YAMLNode, using evaluation: inout Evaluation) {
    for directive in evaluation.service.rawDirectives where directive.key.hasPrefix("Exec") {
      let line = directive.value.value.replacing("$$", with: "")
      let words = line.split(omittingEmptySubsequences: false) { $0 == "'" || $0 == "\"" }.enumerated()
        .flatMap { $0.offset.isMultiple(of: 2) ? $0.element.split(separator: " ") : [$0.element] }
      for entry in VariableResolution.listSecretEntries(in: tree)
      where line.contains("${\(entry.key)}") || words.contains("$\(entry.key)") {
        let credential = entry.value[written: ReferenceKeys.secretValue]?.scalarText ?? ""
        evaluation.add(makeExposedSecretError(credential: credential, at: directive.value.span))
      }
    }
  }

  /// Reports what looks like a reference in the directives under `unit`, where none is replaced.
  static func checkRawDirectivesForReferences(in tree: YAMLNode, using evaluation: inout Evaluation) {
    for directive in (tree[ServiceKeys.unit]?.entries ?? []).flatMap(\.value.entries) {
      for value in [directive.value] + directive.value.elements { evaluation.checkTypedReferences(in: value) }
    }
  }

  /// Returns the words of the command under `key`, and reports a first word that is not an absolute path.
  static func resolveCommandLine(
    of key: Field, in tree: YAMLNode, using evaluation: inout Evaluation
  ) -> [Sourced<String>] {
    let written = tree[key]?.elements ?? []
    evaluation.checkSecretPaths(inCommand: written)
    let words = written.flatMap { evaluation.evaluateArguments($0) }
    if let first = words.first, !first.value.hasPrefix("/"), evaluation.service.container == nil {
      evaluation.add(
        Diagnostic(
          ProfileRules.commandStart, "the command of \(key.name) must start with an absolute path",
          at: first.span,
          help: "write the full path of \(first.value): no shell runs this command"))
    }
    return words
  }

  /// Reports an `{env: NAME}` whose variable is set neither by the service nor by systemd.
  private static func checkThatServiceSets(
    _ variable: Sourced<VariableName>, using evaluation: inout Evaluation
  ) {
    let known = evaluation.service.plainVariables.map(\.name.value.description)
    let name = variable.value.description
    guard !known.contains(name), name != "INSTANCE", !UnitText.systemVariables.contains(name) else { return }
    let nearest = Suggestion.nearest(to: name, in: known.sorted())
    evaluation.add(
      Diagnostic(
        ProfileRules.unknownReference, "\(evaluation.service.name.value) has no variable named \(name)",
        at: variable.span,
        help: nearest.map { "did you mean \($0)?" } ?? "set it in environment or environment-file"))
  }

  /// Returns the credential whose secret a word of the command would contain, itself or through a variable.
  private static func findSecret(inWord word: YAMLNode, of tree: YAMLNode) -> String? {
    let variable = word[written: ReferenceKeys.env].flatMap { name in
      VariableResolution.listSecretEntries(in: tree).first { $0.key == name.scalarText }
    }
    return (variable?.value ?? word)[written: ReferenceKeys.secretValue]?.scalarText
  }

  /// Returns the error for a secret in a command line, where every user of the node could read it.
  private static func makeExposedSecretError(credential: String, at span: Span?) -> Diagnostic {
    Diagnostic(
      SecretValueRules.misplaced,
      "the command line would contain the secret \(credential), and every user on the node can read it",
      at: span,
      help: """
        let the program read a variable of `environment` itself, or pass {secret: \(credential)} to an option \
        that takes a file
        """)
  }
}
