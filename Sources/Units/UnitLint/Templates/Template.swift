public import Diagnostics
public import SystemdUnits
internal import UnitGraphs

/// A file that a build fills in, and the texts that its conditions and loops may leave. It is read, and never run: each
/// question gets both answers, and a loop runs once or not at all.
public struct Template {
  /// With more, a template is judged line by line.
  public static let mostRenderings: Int = 128

  /// Each has the offsets of the template, and its values still to be filled in. None for a template that has no
  /// conditions, or that is judged line by line.
  public private(set) var renderings: [[UInt8]] = []
  /// Whether it has lines that are not known, so that the rules about a whole file do not run on all that it may become.
  public private(set) var isJudgedByLine: Bool
  /// What is wrong with its tags.
  public private(set) var findings: [Diagnostic] = []
  /// Whether it has tags of a language that does not also replace `${NAME}`, and no other build follows.
  public private(set) var hasTags: Bool = false
  /// By rendering: the offset of its first section, to which findings about the whole file point.
  public private(set) var starts: [Int?] = []
  /// As it is written.
  public let text: UnitSource
  private var paths: [TemplateTree.Path] = []

  /// - Parameter path: Absolute, because its suffix and directories tell which program renders it.
  public init(_ bytes: [UInt8], source: SourceID, path: String) {
    text = UnitSource(bytes, source: source, isTemplate: true)
    isJudgedByLine = text.isPartial
    let whole: String = String(decoding: bytes, as: UTF8.self)
    // Ansible reads settings for Jinja from the first line.
    let header: String =
      whole.hasPrefix("#jinja2:")
      ? whole.prefix { !$0.isNewline }.lowercased().filter { !" \"'".contains($0) } : ""
    guard let language = TemplateLanguage(whole, suffix: path.split(separator: ".").last ?? ""),
      !header.contains("_string")
    else { return }
    let tree: TemplateTree
    do throws(TemplateTree.Failure) { tree = try TemplateTree(bytes, language) } catch {
      guard let (range, message, help) = error.problem, language != .erb, language != .terraform else {
        return
      }
      let span: Span = Span(source: source, start: range.lowerBound, end: range.upperBound)
      findings = [Diagnostic(TagRules.broken, message, at: span, help: help)]
      return
    }
    hasTags = !tree.tags.isEmpty && language != .terraform && !path.hasSuffix(".in")
    let all: [TemplateTree.Path]? = tree.paths(limit: Self.mostRenderings)
    let isOfAnsible: Bool =
      path.hasSuffix(".j2") && path.split(separator: "/").contains("templates") || !header.isEmpty
    let settings: [Bool] = isOfAnsible ? [!header.contains("trim_blocks:false")] : [true, false]
    let tried: [TemplateTree.Path] = (all ?? []) + [true, false].map { tree.path([:], otherwise: $0) }
    let joins: [[TemplateTree.Join]] = settings.map { trims in
      tried.flatMap { tree.joins(on: $0, trimsBlocks: trims) }
    }
    findings = Self.findings(of: joins, in: tree, source)
    // A rendering keeps the lines of the template.
    guard isJudgedByLine, tree.isOfLines, joins.joined().allSatisfy(\.isSetting), let all else { return }
    // Where nothing is left, the file is not meant to be a unit.
    let read: [(path: TemplateTree.Path, text: UnitSource)] = all.map {
      ($0, UnitSource(tree.text(of: $0), source: source, isTemplate: true))
    }.filter { !$0.1.assignments.isEmpty || $0.1.isPartial }
    isJudgedByLine = read.contains(where: \.text.isPartial)
    guard !read.allSatisfy(\.text.isPartial) else { return }
    (paths, renderings) = (read.map(\.path), read.map(\.text.bytes))
    starts = read.map { $0.text.sections.first?.text.lowerBound }
  }

  /// Those that happen with each of the settings of `trim_blocks`.
  private static func findings(of joins: [[TemplateTree.Join]], in tree: TemplateTree, _ source: SourceID)
    -> [Diagnostic]
  {
    let found: [[TemplateTree.Join]] = joins.map { $0.filter(\.isSetting) }
    let others: Set<Int> = Set(found[0].map(\.offset))
    var seen: Set<Int> = []
    return found[found.count - 1].filter { others.contains($0.offset) && seen.insert($0.tag).inserted }.map {
      join in
      let line: ArraySlice<UInt8> = tree.bytes[join.offset...]
      let name: ArraySlice<UInt8> = line[...(line.firstIndex(where: "=]".utf8.contains) ?? join.offset)]
      let tag: Range<Int> = tree.tags[join.tag].range
      return Diagnostic(
        TagRules.joined,
        "this tag removes a line break, which joins \(String(decoding: name, as: UTF8.self)) to the line before it",
        at: Span(source: source, start: tag.lowerBound, end: tag.upperBound),
        help: join.isByMark ? "remove the - from the tag" : "add an empty line after this one")
    }
  }

  /// Whether a finding misses a dependency that the build may fill in, as it does with `Requires={{ unit }}`.
  public func maySupply(_ finding: Diagnostic) -> Bool {
    guard let span = finding.span,
      let traits = UnitLintRules.byCode[finding.code]?.entry.traits,
      traits.contains(.missesDependency) || traits.contains(.missesUnlikelyDependency)
    else { return false }
    let isOrdering: (UnitSource.Assignment) -> Bool? = {
      SettingKey(rawValue: $0.key)?.dependency?.isOrdering
    }
    // At an order it misses a requirement, and the other way round.
    let own: Bool? = text.assignment(at: span).flatMap(isOrdering)
    return text.assignments.contains { line in
      TemplateText.hasPlace(line.value) && isOrdering(line).map { own == nil ? !$0 : $0 != own } == true
    }
  }

  /// Whether a rendering has the text at an offset.
  public func keeps(_ offset: Int, in rendering: Int) -> Bool {
    !paths[rendering].removed.contains { $0.contains(offset) }
  }

  /// The conditions under which a finding at an offset holds, besides those that its own line has. `nil` if no
  /// conditions give only renderings that have it, or if they may exclude each other.
  public func conditions(of holding: Set<Int>, at offset: Int) -> [String]? {
    let candidates: [Int] = paths.indices.filter { keeps(offset, in: $0) }
    guard !candidates.isEmpty else { return nil }
    if holding.isSuperset(of: candidates) { return [] }
    let found: [[String]] = holding.sorted().prefix(8).compactMap { rendering in
      let path: TemplateTree.Path = paths[rendering]
      let own: Set<TemplateQuestion> = Set(
        path.branches.filter { $0.range.contains(offset) }.flatMap(\.questions))
      var needed: [TemplateQuestion] = path.answers.keys.filter { !own.contains($0) }.sorted {
        ($0.text, $0.isLoop ? 1 : 0) < ($1.text, $1.isLoop ? 1 : 0)
      }
      for question in needed {
        let fewer: [TemplateQuestion] = needed.filter { $0 != question }
        let isEnough: Bool = candidates.allSatisfy { other in
          holding.contains(other) || fewer.contains { paths[other].answers[$0] == path.answers[$0].map(!) }
        }
        if isEnough { needed = fewer }
      }
      // What a whole file lacks may come from a list, whose items are in a file that was not read.
      if offset < 0, needed.contains(where: { $0.isLoop && path.answers[$0] == false }) { return nil }
      // Two questions about one variable may not have these answers together.
      var names: Set<Substring> = Set(own.flatMap(\.names))
      for question in needed {
        guard question != TemplateTree.arguments, names.isDisjoint(with: question.names) else { return nil }
        names.formUnion(question.names)
      }
      return needed.map { $0.sentence(path.answers[$0] == true) }
    }
    return found.min { $0.count < $1.count }
  }
}
