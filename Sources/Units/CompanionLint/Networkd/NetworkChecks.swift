internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

extension Findings {
  mutating func check(network file: CompanionFile, _ format: NetworkFormat) {
    checkSyntax(of: file, NetworkRules.unreadableLine)
    let parts: [CompanionFile] = set.parts(of: set.owner(of: file) ?? file)
    let all: [Setting] = parts.flatMap(\.settings)
    let kind: String? =
      parts.allSatisfy(\.isComplete) ? all.last { $0.section == "NetDev" && $0.key == "Kind" }?.value : nil
    let sections: [String] = checkSections(of: file, format, kind: kind)
    for setting in file.settings where !setting.key.hasPrefix("X-") && !isOpen(name: setting.key, in: file) {
      guard let section = setting.section, sections.contains(section) else { continue }
      check(setting, in: section, format, sections: sections)
    }
    // An empty file masks another. A misspelt header or key has a finding of its own.
    guard !file.isDropIn, !file.text.sections.isEmpty, parts.allSatisfy(\.isComplete) else { return }
    checkSubject(of: file, format, all)
    if let whole = NetworkFile(file, among: set) { checkSections(of: whole) }
  }

  /// Returns the sections that the file may have.
  private mutating func checkSections(of file: CompanionFile, _ format: NetworkFormat, kind: String?)
    -> [String]
  {
    let catalogue: NetworkCatalogue = NetworkCatalogue.standard
    let all: [String] = catalogue.sections(of: format)
    let own: [String] = kind.flatMap { catalogue.kinds[$0] } ?? all
    for section in file.text.sections
    where !own.contains(section.name) && !section.name.hasPrefix("X-")
      && !isOpen(name: section.name, in: file)
    {
      let meant: String? = Suggestion.nearest(to: section.name, in: own)
      let other: NetworkFormat? = NetworkFormat.allCases.first {
        catalogue.keys(in: section.name, of: $0) != nil
      }
      let place: String =
        kind.flatMap { all.contains(section.name) ? "a netdev of Kind=\($0)" : nil } ?? "a .\(format) file"
      add(
        NetworkRules.unknownSection, "unknown section [\(section.name)] in \(place)",
        at: file.text.span(section.text),
        help: all.contains(section.name)
          ? "remove the section, or correct Kind="
          : other.map { "move the section to a .\($0) file" } ?? "remove the section, or rename it to [X-…]",
        meant: meant.map { "[\($0)]" })
    }
    return own
  }

  private mutating func check(
    _ setting: Setting, in section: String, _ format: NetworkFormat, sections: [String]
  ) {
    let catalogue: NetworkCatalogue = NetworkCatalogue.standard
    let version: Int = settings.systemdVersion
    let keys: [String: SampledKey] = catalogue.keys(in: section, of: format) ?? [:]
    let later: [(since: Int, grammar: SampledGrammar?)] =
      keys[setting.key]?.steps.filter { $0.since > version } ?? []
    var grammar: SampledGrammar? = keys[setting.key]?.grammar(in: version)
    if grammar == nil, let first = later.first(where: { $0.grammar != nil }) {
      // It came and went between two versions that were asked.
      if first.grammar?.shapes.contains(.ignored) == true { return }
      require(first.since, for: setting.key + "=", at: setting.keySpan, NetworkRules.versions)
      grammar = first.grammar
    }
    guard let grammar else {
      let homes: [String] = sections.filter {
        catalogue.keys(in: $0, of: format)?[setting.key]?.grammar(in: version) != nil
      }
      let known: [String] = keys.keys.filter { $0 != setting.key }.sorted()
      return add(
        NetworkRules.unknownKey, "unknown key \(setting.key)= in [\(section)]", at: setting.keySpan,
        help: homes.isEmpty
          ? "remove the line" : "move it to " + homes.prefix(3).map { "[\($0)]" }.joined(separator: " or "),
        meant: homes.isEmpty
          ? Suggestion.nearest(to: setting.key, in: known) : known.first { $0 == "Original" + setting.key })
    }
    let value: String = setting.value
    if section.hasPrefix("WireGuard"), setting.key.hasSuffix("Key") { return checkKey(setting) }
    if grammar.shapes.contains(.ignored) { return checkIgnored(setting, since: nil) }
    if let last = later.first(where: { $0.grammar?.shapes.contains(.ignored) == true }),
      !settings.isVersionGiven
    {
      checkIgnored(setting, since: last.since)
    }
    guard let flaw = grammar.flaw(in: value) else { return checkForMistake(in: setting, grammar: grammar) }
    guard !isOpen(value, in: setting.file) else { return }
    let part: Substring = flaw.part
    let span: Span = setting.span(of: part, in: value)
    // A private key does not belong into a log.
    let shown: String = setting.key.hasSuffix("Key") ? "this value" : part.quoted
    let newer = later.first { step in
      step.grammar.map { !$0.takesAnything && $0.flaw(in: value) == nil } == true
    }
    if let newer {
      return require(newer.since, for: "\(shown) in \(setting.key)=", at: span, NetworkRules.versions)
    }
    add(
      NetworkRules.invalidValue,
      value.isEmpty ? "\(setting.key)= cannot be empty" : "\(setting.key)= does not take \(shown)",
      at: span,
      help: part.hasPrefix("#") ? "move the comment to a line of its own" : flaw.help ?? grammar.help,
      meant: flaw.help != nil
        ? nil
        : Suggestion.nearest(
          to: String(part),
          in: grammar.words + (grammar.shapes.contains(.boolean) ? ["yes", "true", "false"] : [])))
  }

  private mutating func checkForMistake(in setting: Setting, grammar: SampledGrammar) {
    guard let mistake = NetworkValueMistake.find(in: setting.value, grammar: grammar),
      !isOpen(setting.value, in: setting.file)
    else { return }
    add(
      NetworkRules.invalidValue, "\(setting.key)= does not take \(mistake.part.quoted)",
      at: setting.span(of: mistake.part, in: setting.value), help: mistake.help)
  }

  /// - Parameter since: The later version that ignores the key; `nil` if the file's own does.
  private mutating func checkIgnored(_ setting: Setting, since: Int?) {
    let successor: String? =
      setting.key == "IPForward"
      ? "IPv4Forwarding= and IPv6Forwarding=, here and in networkd.conf" : nil
    guard let since else {
      return add(
        NetworkRules.ignoredKey, "systemd \(settings.systemdVersion) ignores \(setting.key)=",
        at: setting.keySpan,
        help: successor.map { "replace it with " + $0 } ?? "remove the line")
    }
    add(
      NetworkRules.outdatedKey, "systemd \(since) ignores \(setting.key)=", at: setting.keySpan,
      help: "before you upgrade, "
        + (successor.map { "add " + $0 } ?? "look up its replacement in systemd.network(5)"))
  }

  /// 32 bytes in Base64, or `@` and the name of a credential (systemd.netdev(5)).
  private mutating func checkKey(_ setting: Setting) {
    let key: String = setting.value.filter { !$0.isWhitespace }
    let isKey: Bool =
      key.count == 44 && key.hasSuffix("=") && key.dropLast().last.map("AEIMQUYcgkosw048".contains) == true
      && key.dropLast().allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || "+/".contains($0) }
    guard !isKey, !key.isEmpty, !key.hasPrefix("@"), !isOpen(setting.value, in: setting.file) else { return }
    add(
      NetworkRules.invalidValue, "\(setting.key)= does not take this value", at: setting.valueSpan,
      help: "write the 44 characters that wg prints, or name a file with \(setting.key)File=")
  }

  /// Whether the file says which interface it is for.
  private mutating func checkSubject(of file: CompanionFile, _ format: NetworkFormat, _ all: [Setting]) {
    let section: String = format == .netdev ? "NetDev" : "Match"
    var given: Set<String> = []
    for setting in all where setting.section.flatMap({ Suggestion.nearest(to: $0, in: [section]) }) != nil {
      if setting.value.isEmpty { given.remove(setting.key) } else { given.insert(setting.key) }
    }
    let lacking: String? =
      format == .netdev
      ? ["Name", "Kind"].first { Suggestion.nearest(to: $0, in: given) == nil }.map { $0 + "=" }
      : given.isEmpty ? "a setting" : nil
    guard let lacking else { return }
    add(
      NetworkRules.ignoredFile, "\(format.program) ignores a file without \(lacking) in [\(section)]",
      at: file.span(of: section),
      help: format == .netdev
        ? "add \(lacking) to [NetDev]"
        : "name the interfaces in [Match]; \(format == .link ? "OriginalName" : "Name")=* matches all")
  }
}
