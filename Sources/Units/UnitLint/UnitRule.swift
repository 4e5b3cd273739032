import Diagnostics
import SystemdUnits
import UnitGraphs

/// A rule and the code that checks it. Each is in the file of its topic, in its family's directory below Rules.
struct UnitRule: Sendable {
  /// What a check looks at, from the smallest thing to the largest.
  enum Check: Sendable {
    /// Every setting of the files asked about.
    case setting(@Sendable (SettingCase, inout Report) -> Void)
    /// Every setting of these directives in the files asked about.
    case settings(of: [SettingKey], @Sendable (SettingCase, inout Report) -> Void)
    /// Every setting whose value is of one of these kinds in the files asked about.
    case values(of: [DirectiveKind], @Sendable (SettingCase, inout Report) -> Void)
    /// Every command of the `Exec…=` settings of the files asked about; taken apart once for all rules.
    case command(@Sendable (CommandCase, inout Report) -> Void)
    /// Every file asked about that has bytes.
    case file(@Sendable (FileCase, inout Report) -> Void)
    /// Every unit with a file asked about.
    case unit(@Sendable (UnitCase, inout Report) -> Void)
    /// Every unit with a file asked about that has one of these settings.
    case units(having: [SettingKey], @Sendable (UnitCase, inout Report) -> Void)
    /// Everything at once.
    case host(@Sendable (LintContext, inout Report) -> Void)
  }

  let rule: Rule
  /// Rules of another severity that the same check reports.
  let splits: [Rule]
  let traits: [Trait]
  let check: Check

  init(_ rule: Rule, splits: [Rule] = [], traits: [Trait] = [], _ check: Check) {
    self.rule = rule
    self.splits = splits
    self.traits = traits
    self.check = check
  }
}

/// What rules may know: the units, their graph, what systemd ships, and what the user asked for. It
/// never changes; a class, because every case refers to it.
final class LintContext: Sendable {
  let set: UnitSet
  let graph: UnitGraph
  let stock: StockKnowledge
  let settings: LintSettings
  let placeholders: Placeholders
  let asked: Set<SourceID>?
  /// Answers about the graph.
  let index: GraphIndex
  /// The ordering cycles of the graph, found once for all rules.
  let cycles: CycleSurvey
  /// The folders that services have systemd make, and those above; none when no tree is known.
  let madeFolders: Set<String>
  let hasMounts: Bool
  /// By directive of the catalogue: whether it is newer than the systemd that the units are for, or gone from it.
  let isNewer: [Bool]
  let isGone: [Bool]
  /// The names behind `Also=`: units that are enabled along with another.
  let enabledAlong: Set<String>
  /// By template: the names of its instances that units and links name, in order.
  let instances: [String: [String]]
  /// The set's own names by type, in order, aliases among them: what a misspelt one may have been meant to be.
  /// Empty where there are more than anyone could look through for each name.
  let ownNames: [UnitType: [String]]

  init(
    _ graph: UnitGraph, asked: Set<SourceID>?, _ settings: LintSettings, stock: StockKnowledge,
    cycles: CycleSurvey = CycleSurvey()
  ) {
    self.cycles = cycles
    set = graph.set
    self.graph = graph
    self.stock = stock
    self.settings = settings
    self.asked = asked
    placeholders = Placeholders(settings, built: graph.set.built)
    index = GraphIndex(graph)
    let version = settings.systemdVersion
    isNewer = DirectiveCatalogue.standard.directives.map { $0.since > version }
    isGone = DirectiveCatalogue.standard.directives.map { $0.until.map { $0 < version } ?? false }
    madeFolders = settings.files.paths.isEmpty ? [] : ServiceDirectories.all(of: graph.set)
    hasMounts = graph.set.units.contains { $0.name.type == .mount || $0.name.type == .automount }
    var along = Set<String>()
    for unit in set.units {
      for value in unit.values(.also) { along.formUnion(UnitWords.names(value)) }
    }
    enabledAlong = along
    var instances: [String: [String]] = [:]
    for node in graph.nodes where node.name.isInstance {
      guard let template = node.name.template?.description, let instance = node.name.instance else {
        continue
      }
      instances[template, default: []].append(instance)
    }
    self.instances = instances.mapValues { $0.sorted() }
    ownNames = set.units.count > 4096 ? [:] : Self.names(of: set)
  }

  private static func names(of set: UnitSet) -> [UnitType: [String]] {
    var names: [UnitType: [String]] = [:]
    for unit in set.units {
      for name in [unit.name] + unit.aliases { names[name.type, default: []].append(name.description) }
    }
    return names.mapValues { $0.sorted() }
  }

  /// Whether packages that nobody read may be installed as well. Only what holds whatever they bring is said then.
  var isOpen: Bool { stock.isOpen }

  /// Whether a rule is switched on, and has what it needs.
  func runs(_ rule: Rule) -> Bool {
    settings.isReported(rule.code) && !(rule.needs == .root && isOpen)
      && (!settings.judgesOnlyLines || UnitLintRules.byCode[rule.code]?.entry.judgesOwnLine == true)
  }

  /// Whether a user's manager starts the units.
  var isUser: Bool { stock.manager == .user }

  /// Whether enabling another unit enables this one.
  func isAlso(_ name: UnitName) -> Bool { enabledAlong.contains(name.description) }

  func isAsked(_ fragment: UnitFragment) -> Bool {
    guard let asked, let source = fragment.source?.source ?? set.table(of: fragment) else { return true }
    return asked.contains(source)
  }

  func isAsked(_ unit: LoadedUnit) -> Bool { unit.fragments.contains(where: isAsked) }

  /// Whether there is, or may be, a unit of this name: in the set, shipped with systemd, from another package, or made
  /// by the manager or the kernel.
  func mayExist(_ name: UnitName) -> Bool {
    if set.index(providing: name) != nil || stock.has(name) { return true }
    if isOpen {
      // The graph has the answer for most names, which saves comparing them with all others.
      return graph.node(named: name.description).map { graph.nodes[$0].state != .missing } == true
        || !stock.isNowhere(name, set)
    }
    switch name.type {
    case .device, .slice, .scope: return true
    // What fstab and the partition table make.
    case .mount, .swap, .automount: return !stock.isClosed
    default: return false
    }
  }
}

/// A unit under check. A class, because the case of each of its settings refers to it.
final class UnitCase: Sendable {
  let context: LintContext
  let unit: LoadedUnit
  /// The unit's node in the graph.
  let node: Int?

  init(_ context: LintContext, _ unit: LoadedUnit) {
    self.context = context
    self.unit = unit
    node = context.graph.node(named: unit.name.description)
  }

  /// A unit of the set that a node of the graph stands for.
  init(_ context: LintContext, _ unit: LoadedUnit, node: Int) {
    self.context = context
    self.unit = unit
    self.node = node
  }

  /// A finding at a setting of the unit.
  func finding(
    _ rule: Rule, _ message: String, at setting: Int? = nil, related: [Label] = [], help: String? = nil,
    fix: Fix? = nil
  ) -> Diagnostic {
    Diagnostic(
      rule, message, at: setting.flatMap { unit.span(of: $0) } ?? unit.span, related: related, help: help,
      fix: fix, unit: unit.name.description)
  }

  /// Adds a line behind a setting, in the same file.
  func insertion(_ line: String, after setting: Int) -> Fix? {
    let fragment = unit.fragment(of: setting)
    guard let source = fragment.source, let assignment = unit.settings[setting].assignment else { return nil }
    let end = source.endOfElement(withAssignment: assignment)
    let isEnded = end > 0 && (source.bytes[end - 1] == 0x0a || source.bytes[end - 1] == 0x0d)
    let text = isEnded ? line + "\n" : "\n" + line
    return Fix(.unsafe, [.init(source.span(end..<end), text.replacing("\n", with: source.lineBreak))])
  }
}

/// A setting under check.
struct SettingCase: Sendable {
  /// The unit it belongs to.
  let owner: UnitCase
  /// Its place among the unit's settings.
  let index: Int
  let setting: UnitSetting

  var context: LintContext { owner.context }
  var unit: LoadedUnit { owner.unit }
  var fragment: UnitFragment { owner.unit.fragment(of: index) }
  /// The directive, when its section knows one of that name.
  var directive: Directive? { setting.directive.map { DirectiveCatalogue.standard[$0] } }
  /// The commands of a setting that holds some.
  var commands: [ExecCommand] { owner.unit.commands(at: index) }
  /// The words of a setting that lists units.
  var names: [String] { owner.unit.names(at: index) }

  /// The value without the syntax of a template's tags, which systemd never sees.
  var maskedValue: String {
    fragment.source?.isTemplate == true ? TemplateLines.masked(setting.value) : setting.value
  }

  /// A finding at the setting's name.
  func atName(
    _ rule: Rule, _ message: String, help: String? = nil, fix: Fix? = nil
  ) -> Diagnostic {
    finding(rule, message, at: fragment.nameSpan(setting), help: help, fix: fix)
  }

  /// A finding at the setting's value, or at a range of offsets in it.
  func atValue(
    _ rule: Rule, _ message: String, _ range: Range<Int>? = nil, help: String? = nil,
    fix: Fix? = nil
  ) -> Diagnostic {
    let span = range.map { fragment.span(setting, $0) } ?? fragment.valueSpan(setting)
    return finding(rule, message, at: span, help: help, fix: fix)
  }

  private func finding(
    _ rule: Rule, _ message: String, at span: Span?, help: String?, fix: Fix?
  ) -> Diagnostic {
    Diagnostic(
      rule, message, at: span ?? unit.span, help: help, fix: fix,
      unit: unit.name.description)
  }

  /// Replaces a range of offsets in the value; `nil` for generated units, whose text is nobody's.
  func replacing(_ range: Range<Int>, by text: String, _ applicability: Fix.Applicability) -> Fix? {
    guard fragment.source != nil, let span = fragment.span(setting, range) else { return nil }
    return Fix(applicability, [.init(span, text)])
  }

  /// Replaces the name.
  func renaming(to name: String, _ applicability: Fix.Applicability) -> Fix? {
    guard fragment.source != nil, let span = fragment.nameSpan(setting) else { return nil }
    return Fix(applicability, [.init(span, name)])
  }
}

/// A file under check.
struct FileCase: Sendable {
  let context: LintContext
  let unit: LoadedUnit
  let fragment: UnitFragment
  let source: UnitSource

  /// A finding at a range of bytes.
  func finding(
    _ rule: Rule, _ message: String, at range: Range<Int>, help: String? = nil,
    fix: Fix? = nil
  ) -> Diagnostic {
    Diagnostic(
      rule, message, at: source.span(range), help: help, fix: fix,
      unit: unit.name.description)
  }
}

extension UnitSource {
  /// What ends the file's first line.
  var lineBreak: String { bytes.prefix { $0 != 0x0a }.last == 0x0d ? "\r\n" : "\n" }

  /// The element that an assignment stands in.
  func element(withAssignment index: Int) -> Element? {
    // Elements stand in the file's order: the last one that starts at or before the name.
    let key = assignments[index].keyRange.lowerBound
    let next = elements.partitioningIndex { $0.range.lowerBound > key }
    return next > 0 && elements[next - 1].kind == .assignment(index) ? elements[next - 1] : nil
  }

  /// Where the element of an assignment ends.
  func endOfElement(withAssignment index: Int) -> Int {
    element(withAssignment: index)?.range.upperBound ?? bytes.count
  }
}
