public import Diagnostics
internal import SystemdUnits
internal import UnitGraphs

/// An option of NixOS with which one of the user's own files defines a unit, or some of its lines.
public struct OwnDefinition: Sendable {
  let unit: String
  let option: String
  let file: String
  /// The directives that the option sets. Without any, it defines the whole unit.
  let directives: [String]
  /// The words that it adds to a list, or `nil` if the whole line is the option's.
  let words: [String]?

  public init(unit: String, option: String, file: String, directives: [String], words: [String]?) {
    self.unit = unit
    self.option = option
    self.file = file
    self.directives = directives
    self.words = words
  }

  var place: String { "\(option), in \(file)" }
}

/// Tells the user's own lines in a NixOS system from those of nixpkgs, which the user cannot fix.
///
/// An error or a cycle in the lines of nixpkgs becomes a note, and lesser findings there are dropped. If nobody knows whose
/// the lines are, cycles stay as they are, and so do errors outside the files of packages.
public struct OwnDefinitions: Sendable {
  /// The name under which NixOS adds its lines to the unit of a package.
  private static let dropInSuffix: String = ".d/overrides.conf"

  private let byUnit: [String: [OwnDefinition]]?
  private let packageFiles: Set<SourceID>

  /// - Parameters:
  ///   - definitions: All of the user's definitions, or `nil` if they are not known.
  ///   - packageFiles: The unit files that come with packages, and are not made from options.
  public init(_ definitions: [OwnDefinition]?, packageFiles: Set<SourceID>) {
    self.packageFiles = packageFiles
    byUnit = definitions.map { Dictionary(grouping: $0, by: \.unit) }
  }

  /// Returns a finding other than a cycle with the option that causes it, or `nil` if it is not worth reporting.
  func attributed(_ found: Diagnostic, in context: LintContext) -> Diagnostic? {
    let set = context.set
    var finding = found
    finding.fix = nil
    let spans = [finding.span].compactMap(\.self) + finding.related.map(\.span)
    let unit = finding.unit.flatMap(set.index(of:)).map { set.units[$0] }
    guard let unit,
      let definition = spans.lazy.compactMap({ definition(at: $0, of: found, in: unit, set) }).first
    else {
      guard finding.severity == .error else { return nil }
      guard finding.span.map({ packageFiles.contains($0.source) }) == true else { return foreign(finding) }
      // Packages bring many units that the system never starts.
      let node = finding.unit.flatMap(context.graph.node(named:))
      return node.map(context.index.isStartedAtBoot) == true ? Self.note(onNixpkgs: finding) : nil
    }
    finding.message += " (\(definition.place))"
    return finding
  }

  /// Returns the finding for a cycle with the options that cause its steps, or `nil` if it is not worth reporting.
  func attributed(_ found: Diagnostic, to cycle: OrderingCycle, in graph: UnitGraph) -> Diagnostic? {
    let definitions = cycle.edges.map { definition(of: $0, in: graph) }
    guard definitions.contains(where: { $0 != nil }) else {
      return found.severity > .note ? foreign(found) : nil
    }
    var finding = found
    for case (let index, let definition?) in zip(finding.related.indices, definitions) {
      let step = found.related[index]
      finding.related[index] = Label("\(step.message) (\(definition.place))", at: step.span)
      finding.related[index].hasOwnLine = step.hasOwnLine
    }
    return finding
  }

  /// Returns whether a dependency may be the user's to change.
  func mayBeOwn(_ edge: DependencyEdge, in graph: UnitGraph) -> Bool {
    guard byUnit == nil else { return definition(of: edge, in: graph) != nil }
    let span = graph.span(of: edge) ?? graph.unit(of: edge)?.span
    return span.map { !packageFiles.contains($0.source) } ?? false
  }

  private func foreign(_ finding: Diagnostic) -> Diagnostic {
    byUnit == nil ? finding : Self.note(onNixpkgs: finding)
  }

  private static func note(onNixpkgs found: Diagnostic) -> Diagnostic {
    var finding = found
    finding.severity = .note
    finding.help = "none of your own files defines these lines; report it to nixpkgs"
    return finding
  }

  private func definition(at span: Span, of finding: Diagnostic, in unit: LoadedUnit, _ set: UnitSet)
    -> OwnDefinition?
  {
    let setting = unit.settings.firstIndex { setting in
      setting.span.map { $0.source == span.source && ($0.start...$0.end).contains(span.start) } ?? false
    }
    guard let setting else { return wholeDefinition(of: unit, in: set) }
    return definition(ofSetting: setting, in: unit, set) { finding.message.contains($0) }
  }

  private func definition(of edge: DependencyEdge, in graph: UnitGraph) -> OwnDefinition? {
    let (from, to) = (graph.nodes[Int(edge.from)], graph.nodes[Int(edge.to)])
    let leadsTo = { (node: Int32) in { (word: String) in graph.node(named: word) == Int(node) } }
    var specific: OwnDefinition?
    switch edge.origin {
    case .file(let setting), .implied(let setting), .derived(let setting), .install(let setting):
      guard setting >= 0, let unit = graph.unit(of: edge) else { break }
      let isWritten = edge.origin == .file(setting)
      specific = definition(ofSetting: Int(setting), in: unit, graph.set) {
        !isWritten || leadsTo(edge.to)($0)
      }
    case .standard where from.name.type == .target && edge.kind == .after:
      // A target waits for the units that it pulls in.
      specific =
        definition(of: to.name, settingOneOf: ["WantedBy", "RequiredBy", "UpheldBy"], to: leadsTo(edge.from))
        ?? definition(
          of: from.name, settingOneOf: ["Wants", "Requires", "BindsTo", "Upholds"], to: leadsTo(edge.to))
    case .standard: specific = definition(of: from.name, settingOneOf: ["DefaultDependencies"]) { _ in true }
    case .link: break
    }
    return specific
      ?? [from, to].lazy.compactMap(\.unit).compactMap {
        wholeDefinition(of: graph.set.units[$0], in: graph.set)
      }.first
  }

  /// - Parameter isMeant: Whether a word of a list is the one that matters.
  private func definition(
    ofSetting setting: Int, in unit: LoadedUnit, _ set: UnitSet, where isMeant: (String) -> Bool
  ) -> OwnDefinition? {
    let isAddedByNixOS = unit.fragment(of: setting).path.hasSuffix(Self.dropInSuffix)
    guard isAddedByNixOS || !Self.isFromPackage(unit) else { return nil }
    return definition(of: unit.name, settingOneOf: [unit.settings[setting].name], to: isMeant)
      ?? definitions(of: unit, in: set).first { $0.directives.isEmpty }
  }

  private func definition(of unit: UnitName, settingOneOf directives: [String], to isMeant: (String) -> Bool)
    -> OwnDefinition?
  {
    definitions(of: unit).first { definition in
      definition.directives.contains(where: directives.contains)
        && definition.words?.contains(where: isMeant) != false
    }
  }

  private func wholeDefinition(of unit: LoadedUnit, in set: UnitSet) -> OwnDefinition? {
    Self.isFromPackage(unit) ? nil : definitions(of: unit, in: set).first { $0.directives.isEmpty }
  }

  /// Returns the definitions of a unit, followed by those of the table that it is made of.
  private func definitions(of unit: LoadedUnit, in set: UnitSet) -> [OwnDefinition] {
    let table = unit.fragments.first.flatMap(set.table(of:)).flatMap { set.tables[$0]?.kind }
    return definitions(of: unit.name) + (table.flatMap { byUnit?[$0.fileName] } ?? [])
  }

  private func definitions(of unit: UnitName) -> [OwnDefinition] {
    [unit, unit.template].compactMap(\.self).flatMap { byUnit?[$0.description] ?? [] }
  }

  private static func isFromPackage(_ unit: LoadedUnit) -> Bool {
    unit.fragments.contains { $0.path == unit.name.description + dropInSuffix }
  }
}
