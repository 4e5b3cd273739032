internal import Diagnostics
internal import YAMLSources

/// Warns about variables and specifiers in a service's commands and variables, which reach the program unexpanded.
struct ExpansionCheck {
  private let service: YAMLNode
  private let advice: ExpansionAdvice
  private var report: Report = .init()

  /// Returns a warning for each text of a service that has a variable or a specifier that nothing expands.
  static func report(on service: YAMLNode) -> Report {
    var check = ExpansionCheck(service: service, advice: ExpansionAdvice(service: service))
    check.checkCommands()
    check.checkVariables()
    check.checkPaths()
    return check.report
  }

  /// Checks every command line of the service.
  private mutating func checkCommands() {
    let entrypoint = service[ServiceKeys.container]?[written: ContainerKeys.entrypoint]?.elements ?? []
    check(entrypoint, in: .entrypoint)
    check(service[ServiceKeys.command]?.elements ?? [], in: .command, after: entrypoint)
    check(service[ServiceKeys.reload]?.elements ?? [], in: .reload)
    check(service[ServiceKeys.validate]?.elements ?? [], in: .validation)
    for probe in service[ServiceKeys.health]?.entries ?? [] {
      check(probe.value[ProbeKeys.command]?.elements ?? [], in: .probe)
    }
    for (_, node) in service.namedEntries(in: ServiceKeys.program)
      + service.namedEntries(in: ServiceKeys.files)
    {
      check(node[ProgramKeys.build]?[written: BuildKeys.command]?.elements ?? [], in: .build)
    }
  }

  /// Warns about the arguments of a command that have an expansion and are not scripts.
  ///
  /// - Parameter prefix: The arguments that precede the command when it runs, such as a container's entrypoint.
  private mutating func check(
    _ command: [YAMLNode], in place: ExpansionAdvice.Place, after prefix: [YAMLNode] = []
  ) {
    guard command.contains(where: mayHaveExpansion) else { return }
    let arguments = ScriptArguments((prefix + command).map(word))
    for (index, item) in command.enumerated() where mayHaveExpansion(item) {
      let position = prefix.count + index
      guard let text = item.scalarText, !arguments.isScript(at: position) else { continue }
      let variables = Expansion.variables(in: text, declared: advice.declaredNames)
      // A build step does not run in a unit.
      let specifiers =
        place == .build || arguments.isFormat(at: position) ? [] : Expansion.specifiers(in: text)
      let expansions = (variables + specifiers).sorted { $0.range.lowerBound < $1.range.lowerBound }
      guard let first = expansions.first else { continue }
      warn(about: first, in: item, help: advice.help(for: expansions, at: index, of: command, in: place))
    }
  }

  /// Checks the variables of the service, of its environment file and of its tasks.
  private mutating func checkVariables() {
    // EN005 reports the variables in a unit's Environment=. Those of a container are not the unit's.
    let isInUnit = !service.contains(ServiceKeys.container) && !ServiceShape.isFilesOnly(service)
    check(variables: service[ServiceKeys.environment], areInUnit: isInUnit)
    check(variables: service[ServiceKeys.environmentFile]?[EnvironmentFileKeys.entries], areInUnit: false)
    for (_, task) in service.namedEntries(in: ServiceKeys.tasks) {
      check(variables: task[TaskKeys.environment], areInUnit: false)
    }
  }

  /// Warns about the values that have an expansion, unless lint reports it in the unit.
  private mutating func check(variables: YAMLNode?, areInUnit: Bool) {
    for entry in variables?.entries ?? [] where mayHaveExpansion(entry.value) {
      guard let text = entry.value.scalarText, !ScriptArguments.namesFormat(entry.key) else { continue }
      let variables = Expansion.variables(in: text, declared: advice.declaredNames)
      if areInUnit, variables.contains(where: isReportedByLint) { continue }
      let expansions = (variables + Expansion.specifiers(in: text)).sorted {
        $0.range.lowerBound < $1.range.lowerBound
      }
      guard let first = expansions.first else { continue }
      warn(about: first, in: entry.value, help: advice.help(for: expansions, in: entry, isInUnit: areInUnit))
    }
  }

  /// Warns about specifiers in `pid-file` and `working-directory`.
  private mutating func checkPaths() {
    let paths = [
      ("PIDFile", service[ServiceKeys.start]?[written: StartKeys.pidFile]),
      ("WorkingDirectory", service[written: ServiceKeys.workingDirectory]),
    ]
    for case (let directive, let node?) in paths {
      guard let text = node.scalarText, let specifier = Expansion.specifiers(in: text).first else { continue }
      report.add(
        Diagnostic(
          InputRules.unexpandedText, "\(text[specifier.range]) is not expanded, so it is a part of the path",
          at: node.span,
          help: "remove it here, and write `unit: {Service: {\(directive): \(YAMLScalar.quoted(text))}}`"))
    }
  }

  /// Returns whether EN005 reports this expansion in a unit's Environment=.
  private func isReportedByLint(_ expansion: Expansion) -> Bool {
    guard case .variable(let name) = expansion.kind else { return false }
    return name.prefix { !$0.isLowercase }.count > 1
  }

  /// Returns whether a node is a text with `$` or `%` that is not marked as literal.
  private func mayHaveExpansion(_ node: YAMLNode) -> Bool {
    !node.isLiteral && node.scalarText?.utf8.contains(where: "$%".utf8.contains) == true
  }

  /// Returns the text of an argument, the file of a program, or an empty text for any other reference.
  private func word(of item: YAMLNode) -> String {
    guard let name = item[written: ReferenceKeys.program]?.scalarText else { return item.scalarText ?? "" }
    let program = service[ServiceKeys.program]?.member(named: name)
    return (program?[written: ProgramKeys.path] ?? program?[written: ProgramKeys.executable])?.scalarText
      ?? name
  }

  private mutating func warn(about expansion: Expansion, in node: YAMLNode, help: String) {
    let text = node.scalarText ?? ""
    report.add(
      Diagnostic(
        InputRules.unexpandedText, "\(text[expansion.range]) is not expanded, so the program gets it as text",
        at: node.span,
        help: "\(help); if the text is meant, write `{literal: \(YAMLScalar.quoted(text))}`"))
  }
}
