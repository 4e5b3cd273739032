internal import Bundles
internal import FleetModel
internal import YAMLSources

/// Says what to write in a profile instead of a variable or a specifier.
struct ExpansionAdvice {
  /// The key that a command is written under.
  enum Place {
    case command, entrypoint, reload, validation, probe, build
  }

  /// What a system unit's specifiers for directories stand for.
  private static let directories: [Character: String] = [
    "C": "/var/cache", "E": "/etc", "L": "/var/log", "S": "/var/lib", "T": "/tmp", "V": "/var/tmp",
    "t": "/run",
  ]
  /// The variables that hold the values of other specifiers.
  private static let specifierVariables: [Character: String] = [
    "I": "INSTANCE", "i": "INSTANCE", "d": "CREDENTIALS_DIRECTORY", "h": "HOME", "u": "USER",
  ]

  /// The names of the service's variables.
  let declaredNames: Set<String>
  private let service: YAMLNode
  private let variables: [YAMLEntry]

  init(service: YAMLNode) {
    self.service = service
    let fileVariables = service[ServiceKeys.environmentFile]?[EnvironmentFileKeys.entries]?.entries ?? []
    variables = (service[ServiceKeys.environment]?.entries ?? []) + fileVariables
    declaredNames = Set(variables.map(\.key))
  }

  private var isContainer: Bool { service.contains(ServiceKeys.container) }
  private var hasInstances: Bool { !service[ServiceKeys.instances].isEmpty }

  // MARK: Commands

  /// Returns the help for the expansions in the argument at `index`.
  func help(for expansions: [Expansion], at index: Int, of command: [YAMLNode], in place: Place) -> String {
    let text = command[index].scalarText ?? ""
    if place == .reload, let signal = signal(sentBy: command) { return "write `reload: \(signal)`" }
    let names = expansions.compactMap(variableName)
    if let secret = names.first(where: { value(of: $0)?.contains(ReferenceKeys.secretValue) == true }) {
      return "let the program read \(secret) from its environment, because every user can read command lines"
    }
    if names.contains("INSTANCE"), !hasInstances, !declaredNames.contains("INSTANCE") {
      return "write the value itself, as the service has no `instances`"
    }
    if place != .build, let items = replacement(for: text, expansions: expansions, in: place) {
      return "write `\(items)`"
    }
    let unset = names.first { !isSet($0, in: place) && !text.contains("${\($0):-") }
    if place == .command, let unset, let option = option(before: expansions, in: text) {
      return "set \(unset) in `environment`, and write `\(option){env: \(unset)}`"
    }
    // A probe does not get the service's variables, and an image need not have a shell.
    guard place != .probe, place == .build || !isContainer else { return "write the value itself" }
    let step = unset.map { "set \($0) in `environment`, and run" } ?? "run"
    return "\(step) the command in a shell: `\(shellCommand(for: command, in: place))`"
  }

  /// Returns the items that give the program what systemd would have made of an argument, if that needs no shell.
  private func replacement(for text: String, expansions: [Expansion], in place: Place) -> String? {
    let takesReferences = place != .entrypoint
    if text.hasPrefix("%d/"), takesReferences,
      service[ServiceKeys.credentials]?.member(named: String(text.dropFirst(3)))?[CredentialKeys.secret]
        != nil
    {
      return "{secret: \(text.dropFirst(3))}"
    }
    if let option = option(before: expansions, in: text), takesReferences {
      if expansions[0].kind == .specifier("H") { return option + "{node: host}" }
      if let name = variableName(of: expansions[0]) {
        let value = value(of: name)
        // systemd splits `$NAME` into words, but not `${NAME}`.
        if text == "$" + name, let words = value?.scalarText?.split(separator: " "), words.count > 1 {
          return YAMLScalar.items(words.map(String.init))
        }
        if place == .command, isSet(name, in: place) { return option + "{env: \(name)}" }
        if let value, value.scalarText == nil { return option + Self.flowText(of: value) }
      }
    }
    return expanded(text, expansions: expansions).map { YAMLScalar.items([$0]) }
  }

  /// Returns the item for `--name` if the text is `--name=` and one expansion, or an empty text if it is only that expansion.
  private func option(before expansions: [Expansion], in text: String) -> String? {
    guard expansions.count == 1, let range = expansions.first?.range, range.upperBound == text.endIndex,
      !text[range].contains(":-")
    else { return nil }
    let prefix = text[..<range.lowerBound]
    if prefix.isEmpty { return "" }
    guard prefix.hasPrefix("--"), prefix.firstIndex(of: "=") == prefix.indices.last else { return nil }
    return YAMLScalar.items([String(prefix.dropLast())]) + ", "
  }

  /// Returns the signal that a `kill` command sends to the main process, if `reload` can name it.
  private func signal(sentBy command: [YAMLNode]) -> String? {
    let words = command.compactMap(\.scalarText).filter { !["-s", "--signal"].contains($0) }
    guard words.count == 3, words[0].split(separator: "/").last == "kill",
      ["$MAINPID", "${MAINPID}"].contains(words[2])
    else { return nil }
    let name = words[1] == "-1" ? "HUP" : String(words[1].trimmingPrefix("-"))
    let signal = Grammar.reloadMethod.canonicalForm(of: name, isPlain: true)
    return signal.hasPrefix("SIG") && Grammar.reloadMethod.accepts(signal) ? signal : nil
  }

  /// Returns the command as a script for `sh -c`. References follow the script, which names them by position.
  private func shellCommand(for command: [YAMLNode], in place: Place) -> String {
    var references: [String] = []
    let words = command.map { item in
      guard let text = item.scalarText else {
        references.append(Self.flowText(of: item))
        return "\"${\(references.count - 1)}\""
      }
      let specifiers = place == .build ? [] : Expansion.specifiers(in: text)
      let expansions =
        item.isLiteral ? [] : Expansion.variables(in: text, declared: declaredNames) + specifiers
      return shellWord(for: text, expansions: expansions.sorted { $0.range.lowerBound < $1.range.lowerBound })
    }
    let script = "'" + "exec \(words.joined(separator: " "))".replacing("'", with: "''") + "'"
    return "[" + (["/bin/sh", "-c", script] + references).joined(separator: ", ") + "]"
  }

  private func shellWord(for text: String, expansions: [Expansion]) -> String {
    if !text.isEmpty,
      text.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_-./=:,".contains($0)) })
    {
      return text
    }
    let escape = { (part: Substring) in part.map { "\"$\\`".contains($0) ? "\\\($0)" : String($0) }.joined() }
    var word = ""
    var position = text.startIndex
    for expansion in expansions where expansion.range.lowerBound >= position {
      word += escape(text[position..<expansion.range.lowerBound]) + shellText(of: expansion, in: text)
      position = expansion.range.upperBound
    }
    return "\"" + word + escape(text[position...]) + "\""
  }

  private func shellText(of expansion: Expansion, in text: String) -> String {
    guard case .specifier(let letter) = expansion.kind else { return String(text[expansion.range]) }
    if let name = Self.specifierVariables[letter] { return "${\(name)}" }
    if letter == "H" { return "$(uname -n)" }
    return fixedValue(of: expansion) ?? "\(unitName)@${INSTANCE}\(letter == "n" ? ".service" : "")"
  }

  // MARK: Variables

  /// Returns the help for the expansions in the value of a variable.
  func help(for expansions: [Expansion], in entry: YAMLEntry, isInUnit: Bool) -> String {
    let text = entry.value.scalarText ?? ""
    if text == "%H" { return "write `{node: host}`" }
    if let expanded = expanded(text, expansions: expansions) {
      return "write `\(YAMLScalar.items([expanded]))`"
    }
    guard isInUnit, !text.contains(where: "$\"'\\".contains) else { return "write the value itself" }
    let assignment = text.contains(" ") ? "\(entry.key)='\(text)'" : "\(entry.key)=\(text)"
    return
      "remove it here, and write `unit: {Service: {Environment: \(YAMLScalar.quoted(assignment))}}`"
  }

  // MARK: Values

  private var unitName: String {
    let unit = service[ServiceKeys.unitName] ?? service[ServiceKeys.existingUnit]
    let name = unit?.value ?? service[ServiceKeys.service]?.value.description ?? ""
    return name.hasSuffix(".service") ? String(name.dropLast(".service".count)) : name
  }

  private func value(of name: String) -> YAMLNode? { variables.first { $0.key == name }?.value }

  private func variableName(of expansion: Expansion) -> String? {
    switch expansion.kind {
    case .variable(let name): name
    case .specifier(let letter): Self.specifierVariables[letter]
    }
  }

  /// Returns whether a variable has a value where the command runs. A build step has the operator's variables.
  private func isSet(_ name: String, in place: Place) -> Bool {
    if place == .build || declaredNames.contains(name) { return true }
    return !isContainer && (name == "INSTANCE" || UnitText.systemVariables.contains(name))
  }

  /// Returns the text with its expansions replaced, if the profile alone decides all their values.
  private func expanded(_ text: String, expansions: [Expansion]) -> String? {
    var result = ""
    var position = text.startIndex
    for expansion in expansions {
      guard expansion.range.lowerBound >= position, let value = fixedValue(of: expansion) else { return nil }
      result += text[position..<expansion.range.lowerBound] + value
      position = expansion.range.upperBound
    }
    return result + text[position...]
  }

  private func fixedValue(of expansion: Expansion) -> String? {
    switch expansion.kind {
    case .variable(let name):
      value(of: name)?.scalarText.flatMap { $0.contains(where: "$%".contains) ? nil : $0 }
    case .specifier("p"): unitName
    case .specifier("N"): hasInstances ? nil : unitName
    case .specifier("n"): hasInstances ? nil : unitName + ".service"
    case .specifier("u"): service[ServiceKeys.user]?.value.description
    case .specifier(let letter): Self.directories[letter]
    }
  }

  /// Returns a value as YAML on one line.
  private static func flowText(of node: YAMLNode) -> String {
    if let text = node.scalarText { return YAMLScalar.items([text]) }
    return "{" + node.entries.map { "\($0.key): \(flowText(of: $0.value))" }.joined(separator: ", ") + "}"
  }
}
