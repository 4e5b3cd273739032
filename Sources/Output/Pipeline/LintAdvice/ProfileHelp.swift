internal import Diagnostics
internal import FleetModel
internal import Hardening
internal import SandboxAdvice
internal import SystemdUnits

/// The help for a finding in a generated unit, in the words of the profile.
///
/// The linter's help is for people who edit unit files. This keeps those of its alternatives that a profile can express,
/// and writes each directive as the key that sets it. Where a profile has a better way, `ownAdvice` gives that.
struct ProfileHelp {
  let finding: Diagnostic
  let setting: GeneratedSetting
  /// The settings that make up a cycle, or none for another finding.
  private let steps: [GeneratedSetting]

  /// Words of advice that only the author of a unit file can follow.
  private static let fileTerms: [String] = [
    "[Install]", "[Unit]", "drop-in", "tmpfiles.d", "sysusers.d", "socket unit", "add a timer",
    "--systemd-version",
    "another unit", "other unit", "the unit", "line",
  ]
  /// Words of advice that needs systemd's own syntax, which a profile has only under `unit`.
  private static let syntaxTerms: [String] = ["put +", "put -", "prefix", "%", "$", "write -", "quote"]

  init(for finding: Diagnostic, at setting: GeneratedSetting, steps: [GeneratedSetting]) {
    self.finding = finding
    self.setting = setting
    self.steps = steps
  }

  /// The service's sandbox, if the finding is in the unit that has it.
  var sandbox: ServiceSandbox? {
    guard setting.unitKey == nil, let service = setting.service, service.container == nil else { return nil }
    return ServiceSandbox(service: service, on: setting.node)
  }

  var text: String {
    if let cycleAdvice { return cycleAdvice }
    if let ownAdvice { return "in \(setting.owner), \(ownAdvice)" }
    let advice = translatedAdvice
    let namesKey = ["set `", "add `", "remove `", "change `", "`\(setting.key)`"].contains(
      where: advice.contains)
    return namesKey ? "in \(setting.owner), \(advice)" : "in `\(setting.key)` of \(setting.owner), \(advice)"
  }

  /// Names the keys that close a cycle, and keeps what the linter says about assumptions.
  private var cycleAdvice: String? {
    var places: [String] = []
    for step in steps where step.isWritten {
      let place = "`\(step.key)` of \(step.owner)"
      if !places.contains(place) { places.append(place) }
    }
    guard !steps.isEmpty else { return nil }
    // Only directives under `unit` can make the defaults of a service close a cycle.
    if places.isEmpty { places = ["`unit` of \(setting.owner)"] }
    let settings = (finding.help ?? "").split(separator: "; or ").filter { $0.contains(".imagegen.yaml") }
    return
      (["remove a step of the cycle from " + places.joined(separator: ", or from ")]
      + settings.map(String.init))
      .joined(separator: "; or ")
  }

  private var translatedAdvice: String {
    let alternatives = (finding.help ?? "").split(separator: "; or ").flatMap { $0.split(separator: ", or ") }
    let translated = alternatives.compactMap { translate(String($0)) }
    return translated.isEmpty ? "change or remove `\(setting.key)`" : translated.joined(separator: ", or ")
  }

  /// Returns one alternative of the linter's help in the profile's words, or `nil` if a profile cannot follow it.
  private func translate(_ alternative: String) -> String? {
    // Rules that know of profiles write their keys in backticks.
    guard !alternative.contains("`") else { return alternative }
    if ["remove the line", "remove the assignment"].contains(where: alternative.hasPrefix) {
      return setting.isVerbatim ? "remove `\(setting.key)`" : setting.isWritten ? "remove it" : nil
    }
    if alternative.hasPrefix("move the line to ["), setting.isVerbatim {
      return "move it to `unit.\(alternative.drop { $0 != "[" }.dropFirst().prefix { $0 != "]" })`"
    }
    let words = alternative.split(separator: " ").map(String.init)
    if words.count == 2, words[0] == "remove", let mention = DirectiveMention(words[1]) {
      return advice(removing: mention.name)
    }
    guard !Self.fileTerms.contains(where: alternative.contains),
      setting.isVerbatim || !Self.syntaxTerms.contains(where: alternative.contains)
    else { return nil }
    return words.map { DirectiveMention($0).map(profileForm) ?? $0 }.joined(separator: " ")
  }

  /// Returns the way to get rid of a directive. One that a preset sets takes an exception.
  func advice(removing directive: String) -> String? {
    if let restriction = Restriction.named(directive) { return sandbox?.advice(lifting: restriction) }
    let written = setting.unit.sections.lazy.flatMap { section in
      section.directives.map { GeneratedSetting($0, in: section.name, of: setting.unit, on: setting.node) }
    }.last { $0.directive.key == directive && $0.isWritten }
    return written.map { "\($0.isVerbatim ? "remove" : "change") `\($0.key)`" }
  }

  /// Returns a directive as the key that sets it, or with a value as YAML.
  private func profileForm(of mention: DirectiveMention) -> String {
    let form = { (text: String) in "`\(text)`" + mention.punctuation }
    guard setting.unitKey == nil, let service = setting.service else { return form(setting.key) }
    let value = ProfileChange.scalar(mention.value)
    // The keys for dependencies take services, and the linter names units.
    let isVerbatim =
      service.rawDirectives.contains { $0.key == mention.name }
      || GeneratedSetting.dependencyDirectives.contains(mention.name)
        && (setting.isVerbatim || !mention.value.isEmpty)
    if !isVerbatim, mention.name == "DynamicUser" {
      return "a dynamic user (no `user`)" + mention.punctuation
    }
    if !isVerbatim, let key = GeneratedSetting.keysByDirective[mention.name],
      mention.name != "RemainAfterExit"
    {
      return form(mention.value.isEmpty ? key : Self.yaml(setting: key, to: mention.value) ?? key)
    }
    if !isVerbatim, service.isGenerated, EffectiveSandbox.includes(directive: mention.name) {
      guard !mention.value.isEmpty else { return form("sandbox.except.\(mention.name)") }
      return "`\(mention.name): {value: \(value), reason: the service needs it}` under "
        + form("sandbox.except")
    }
    return form(
      mention.value.isEmpty
        ? "unit.\(mention.section).\(mention.name)"
        : "unit: {\(mention.section): {\(mention.name): \(value)}}")
  }

  /// Returns the YAML that gives a key the value of its directive, or `nil` if the key takes another kind of value.
  private static func yaml(setting key: String, to text: String) -> String? {
    // systemd reads a bare number as seconds, but a profile needs the unit.
    let value = Int(text) == nil ? ProfileChange.scalar(text) : text + "s"
    return switch key {
    case "writes": "writes: [\(value)]"
    case "state": "state: {data: {path: \(value)}}"
    case "user", "working-directory", "runtime-directory": "\(key): \(value)"
    case _ where key.hasPrefix("start."): "start: {\(key.dropFirst("start.".count)): \(value)}"
    default: nil
    }
  }
}

/// A word of the linter's help that names a directive, such as `Restart=always,` or `PIDFile=`.
private struct DirectiveMention {
  let name: String
  let section: String
  let value: String
  /// The marks that follow it in the sentence.
  let punctuation: String

  init?(_ word: String) {
    guard let equals = word.firstIndex(of: "="),
      let sections = DirectiveCatalogue.standard.directives(named: String(word[..<equals])).first?.sections,
      let section = sections.contains(.service) ? .service : sections.first
    else { return nil }
    let rest = word[word.index(after: equals)...]
    name = String(word[..<equals])
    self.section = section.rawValue
    punctuation = String(rest.reversed().prefix { ",;:?".contains($0) }.reversed())
    value = String(rest.dropLast(punctuation.count))
  }
}
