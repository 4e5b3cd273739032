import Diagnostics
import SystemdUnits
import UnitGraphs

/// What a build or an installation fills into a file, and what can be said of the file before that. Its filled-in values are
/// not known, and where the build adds or drops lines, neither is what a unit lacks or says twice.
struct Placeholders: Sendable {
  private let own: [String]
  private let built: Set<SourceID>
  private let isInstalled: Bool
  private let tagged: Set<SourceID>

  init(_ settings: LintSettings, built: Set<SourceID>) {
    (own, self.built, isInstalled) = (settings.placeholders, built, settings.isInstalled)
    tagged = settings.tagged
  }

  /// Whether the file has a template's suffix.
  func isBuilt(_ fragment: UnitFragment) -> Bool {
    fragment.source.map { built.contains($0.source) } ?? false
  }

  func areIn(_ name: String, _ value: String, of source: UnitSource) -> Bool {
    guard !isInstalled else { return false }
    if TemplateText.hasPlace(name) || TemplateText.hasPlace(value) || TemplateText.hasMarker(value) {
      return true
    }
    if own.contains(where: value.contains) || Self.hasBracedWord(name, value) { return true }
    let isBuilt: Bool = built.contains(source.source)
    return (isBuilt || source.isPartial) && TemplateText.hasPlainPlace(value)
      || isBuilt && !tagged.contains(source.source) && Self.hasBareWord(name, value)
  }

  /// Whether a finding holds whatever the build fills in.
  func leave(_ span: Span, of rule: UnitRule, in source: UnitSource) -> Bool {
    guard !isInstalled else { return true }
    let offset: Int = Int(span.start)
    if source.isPartial, !rule.check.isOfLines || !Self.hasNeighbours(rule, at: offset, in: source) {
      return false
    }
    guard let line = source.assignment(at: span) else {
      let text: String = String(decoding: source.bytes[offset..<Int(span.end)], as: UTF8.self)
      return !own.contains(where: text.contains)
    }
    // The `%D` of `%DIR%` is gone with it.
    let value: ArraySlice<UInt8> = source.bytes[line.valueRange]
    for range in own.flatMap({ value.ranges(of: $0.utf8) })
    where range.contains(offset) && Int(span.end) <= range.upperBound
      && !rule.traits.contains(.restsOnSecretName)
    {
      return false
    }
    // An option is a part of a command whose backslash is lost.
    if line.key.hasPrefix("-"), source.isTemplate, rule.traits.contains(.restsOnName) {
      return source.followsEndedSetting(offset)
    }
    // Any other name may be a placeholder itself.
    let mayBeDirective: Bool =
      line.key.allSatisfy { $0.isLetter || $0.isNumber } && line.key.contains(where: \.isLowercase)
    if source.isPartial && !mayBeDirective || own.contains(where: line.key.contains) { return false }
    return !areIn(line.key, line.value, of: source) || mayBeDirective && Self.holds(rule, forAny: line.value)
  }

  /// Returns whether a line lists the same units in every build, besides those that its placeholders add.
  func keepsUnitNames(at span: Span, in source: UnitSource) -> Bool {
    guard !source.isPartial, let line = source.assignment(at: span), !TemplateLines.hasStatement(line.value)
    else {
      return false
    }
    let kept = Set(UnitWords.plain(TemplateLines.masked(line.value)))
    return UnitWords.plain(line.value).allSatisfy { kept.contains($0) || UnitName($0) == nil }
  }

  /// `{name}` as a word of its own, which only a command or a variable may mean as it is.
  private static func hasBracedWord(_ name: String, _ value: String) -> Bool {
    guard value.utf8.contains(UInt8(ascii: "{")),
      let kind = DirectiveCatalogue.standard.directives(named: name).first?.kind, kind != .exec,
      kind != .environ
    else { return false }
    return value.split { " \t:-+\"".contains($0) }.contains { TemplateText.hasPlace(String($0)) }
  }

  /// `$NAME` or a word in capitals, where neither systemd nor a program gives them a meaning.
  private static func hasBareWord(_ name: String, _ value: String) -> Bool {
    let kind: DirectiveKind? = DirectiveCatalogue.standard.directives(named: name).first?.kind
    let text: Substring = kind == .exec ? value.prefix { $0 != " " } : value[...]
    if text.replacing("$PATH", with: "").replacing("${PATH}", with: "").contains("$") { return true }
    return kind != .environ && capitals(in: text) != nil
  }

  /// The first word in capitals that is none of the kernel's names.
  static func capitals(in text: Substring) -> Substring? {
    text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }.first { word in
      word.count(where: \.isUppercase) > 2 && !word.contains(where: \.isLowercase)
        && !["CAP_", "AF_", "SIG"].contains(where: word.hasPrefix)
    }
  }

  private static func holds(_ rule: UnitRule, forAny value: String) -> Bool {
    if rule.traits.contains(.restsOnName) { return true }
    if rule.traits.contains(.restsOnKeptWords) {
      return !value.contains("((")
        && !(rule.traits.contains(.restsOnContinuedLines) && TemplateLines.hasStatement(value))
    }
    // Unless the build fills in where the secret is.
    return rule.traits.contains(.restsOnSecretName)
      && !["/", "file", "path", "hash"].contains(where: value.lowercased().contains)
  }

  /// What a line continues or repeats depends on the lines around it that the build keeps.
  private static func hasNeighbours(_ rule: UnitRule, at offset: Int, in source: UnitSource) -> Bool {
    if rule.traits.contains(.restsOnFileStart) { return source.controls(from: 0, to: offset).isEmpty }
    if rule.traits.contains(.restsOnLineAbove) { return source.followsEndedSetting(offset) }
    guard rule.traits.contains(.restsOnContinuedLines) else { return true }
    return source.assignment(at: source.span(offset..<offset)).map {
      source.controls(from: $0.keyRange.lowerBound, to: $0.valueRange.upperBound).isEmpty
    } ?? false
  }
}

extension UnitSource {
  fileprivate func controls(from start: Int, to end: Int) -> ArraySlice<Range<Int>> {
    controls[controls.partitioningIndex { $0.lowerBound >= start }...].prefix { $0.lowerBound < end }
  }

  /// Whether a line comes after a setting that no build continues. In another branch, `--port=1` may well continue one.
  fileprivate func followsEndedSetting(_ offset: Int) -> Bool {
    let assignments = assignments
    let next = assignments.partitioningIndex { $0.keyRange.lowerBound >= offset }
    guard next > 0 else { return false }
    let former = assignments[next - 1]
    // A tag may leave a backslash.
    guard former.key.allSatisfy(\.isLetter), !TemplateLines.hasStatement(former.value),
      !former.value.contains("\\")
    else { return false }
    return controls(from: former.valueRange.upperBound, to: offset).allSatisfy {
      TemplateLines.opensBlock(bytes[$0])
    }
  }

  /// The setting that a finding points to.
  func assignment(at span: Span) -> Assignment? {
    let next = assignments.partitioningIndex { $0.keyRange.lowerBound > span.start }
    guard next > 0 else { return nil }
    let last = assignments[next - 1]
    return span.start <= max(last.keyRange.upperBound, last.valueRange.upperBound) ? last : nil
  }
}

extension UnitRule.Check {
  /// Whether a line of a file is enough to judge.
  var isOfLines: Bool {
    switch self {
    case .setting, .settings, .values, .command, .file: true
    case .unit, .units, .host: false
    }
  }
}
