public import Diagnostics
internal import SystemdUnits
public import UnitGraphs

/// A unit graph as SVG: units from top to bottom in the order they start, a line for each pair of them with its reasons
/// as a tooltip. Dependencies that follow from others are in the tooltips of their units. Nothing in it runs or is fetched, its text is text, and it follows the reader's light or
/// dark scheme. The same view gives the same bytes.
public struct UnitPicture {
  /// More units than this are no picture any more.
  public static let unitLimit = 1_500
  /// More dependencies than this are none either.
  public static let lineLimit = 10_000

  let view: GraphView
  let title: String
  /// In letters: all of the title that the picture's measures depend on.
  let titleLength: Int
  let place: (Span) -> String?
  let lines: [DirectLines.Pair]
  /// By unit: what it asks of others that has no line.
  let indirect: [Int: [GraphView.Line]]
  /// Units that are folded, at those that they touch.
  let outside: OutsideUnits
  /// Units that are not in the set, and that no unit needs: the host may have them or not.
  let optional: Set<Int>
  let graph: LayoutGraph

  static let letter = 12.0
  static let noteLetter = 10.0
  private static let boxHeight = 30.0
  /// Longer names are shortened; the tooltip has them whole.
  private static let longestName = 44

  /// A picture of a view.
  ///
  /// - Parameters:
  ///   - title: What it is a picture of: `plasmacloud/node01`.
  ///   - place: Names the line that a dependency comes from, `services/iam.yaml:12`.
  ///   - isPartOfHost: Whether the host has more units, so that one that is only wanted may be there.
  public init(
    _ view: GraphView, title: String, isPartOfHost: Bool = false, place: @escaping (Span) -> String?
  ) {
    self.view = view
    self.title = title
    titleLength = title.unicodeScalars.count
    self.place = place
    let direct = DirectLines(view)
    lines = direct.pairs
    indirect = direct.indirect
    let numbers = Dictionary(uniqueKeysWithValues: view.nodes.enumerated().map { ($1, $0) })
    let outside = OutsideUnits(view)
    self.outside = outside
    let needed = view.lines.filter {
      $0.kinds.contains { (isPartOfHost ? $0.isMandatory : $0.pullsIn) || $0 == .triggers }
    }.map(\.to)
    optional = Set(view.nodes.filter { view.graph.nodes[$0].state == .missing }).subtracting(needed)
    graph = LayoutGraph(
      sizes: view.nodes.map { node in
        let name = LetterWidth.of(Self.shown(view.graph.nodes[node].name), size: Self.letter)
        guard let note = outside.note(on: node) else { return (name + 24, Self.boxHeight) }
        return (max(name, LetterWidth.of(note, size: Self.noteLetter)) + 24, Self.boxHeight + 12)
      },
      levels: view.nodes.map { view.levels[$0] ?? 0 },
      edges: direct.pairs.map { LayoutGraph.Edge(tail: numbers[$0.tail] ?? 0, head: numbers[$0.head] ?? 0) })
  }

  /// Whether there are few enough units and dependencies to draw.
  public var fits: Bool { view.nodes.count <= Self.unitLimit && lines.count <= Self.lineLimit }

  /// A unit in the order of the boot.
  public struct Step: Sendable {
    /// From 1; units with the same number may start together.
    public let number: Int
    public let unit: String
    /// The units that it waits for, without those that these wait for.
    public let after: [String]
  }

  /// The same as a list, for where the picture is too wide.
  public var steps: [Step] {
    let waits = Dictionary(grouping: lines.filter { $0.later != nil }) { $0.head }
    let name = { (node: Int) in view.graph.nodes[node].name.description }
    return view.nodes.map { node in
      Step(
        number: (view.levels[node] ?? 0) + 1, unit: name(node),
        after: (waits[node] ?? []).map { name($0.tail) }.sorted())
    }
  }

  /// The picture, laid out here: the same bytes on every machine.
  public var svg: [UInt8] { svg(of: pieces) }

  /// The picture, without its title and the places of its dependencies.
  public var pieces: UnitPicturePieces { UnitDrawing(self, LayeredLayout.place(graph)).pieces }

  /// Fills pieces of this picture, or of one with the same key.
  public func svg(of pieces: UnitPicturePieces) -> [UInt8] {
    var svg = SVGText()
    for (index, text) in pieces.texts.enumerated() {
      svg.add(text)
      guard index < pieces.gaps.count else { continue }
      switch pieces.gaps[index] {
      case .title: svg.text(title)
      case .place(let number):
        guard let place = view.graph.span(of: view.graph.edges[number]).flatMap(place) else { continue }
        svg.text(" (")
        svg.text(place)
        svg.text(")")
      }
    }
    return svg.bytes
  }

  /// What Graphviz is to lay out: `dot -Tplain`. Boxes and lines are numbers, no name of a unit's.
  public var graphvizInput: String { GraphvizLayout.input(graph) }

  /// The picture, laid out by Graphviz; `nil` when its answer is not one to what it was asked.
  public func svg(graphviz plain: String) -> [UInt8]? {
    GraphvizLayout.place(graph, plain: plain).map { svg(of: UnitDrawing(self, $0).pieces) }
  }

  static func shown(_ name: UnitName) -> String {
    let text = name.description
    guard text.utf8.count > longestName else { return text }
    return text.prefix(longestName - 20) + "…" + text.suffix(19)
  }

  /// The reason of order that leads through folded units.
  func way(of line: GraphView.Line) -> String {
    let name = { (node: Int) in view.graph.nodes[node].name.description }
    return "\(name(line.to)) starts before \(name(line.from)), through "
      + line.way.map(name).joined(separator: ", ")
  }

  /// What a unit's tooltip begins with.
  func remark(on node: Int) -> String {
    let unit = view.graph.nodes[node]
    let state =
      switch unit.state {
      case .loaded: ""
      case .stock: ", part of the system"
      case .dynamic: ", created on demand"
      case .masked: ", masked"
      case .assumed: ", from another package"
      case .missing where optional.contains(node): ", which is optional and may be absent"
      case .missing: ", which does not exist"
      case .refused: ", which has a setting that systemd rejects"
      }
    let ring = view.cyclic.contains(node) ? ", part of an ordering cycle" : ""
    return "\(unit.name)\(state)\(ring)"
  }
}

/// The folded units that a picture's units touch: no boxes and lines, but a line of text in the box.
struct OutsideUnits {
  /// More names than these in one direction are counted.
  private static let limit = 2

  private let view: GraphView
  private var linesByNode: [Int: [GraphView.Line]] = [:]

  init(_ view: GraphView) {
    self.view = view
    let shown = Set(view.nodes)
    for line in view.foldedLines {
      linesByNode[shown.contains(line.from) ? line.from : line.to, default: []].append(line)
    }
  }

  var isEmpty: Bool { linesByNode.isEmpty }

  func lines(at node: Int) -> [GraphView.Line] { linesByNode[node] ?? [] }

  /// `↑` what starts before the unit, `↓` what starts after it, `↔` what has no order with it.
  func note(on node: Int) -> String? {
    guard let lines = linesByNode[node] else { return nil }
    var (before, after, others) = ([String](), [String](), [String]())
    for line in lines {
      let name = view.graph.nodes[line.from == node ? line.to : line.from].name
      let short = name.type == .target ? name.withoutType : UnitPicture.shown(name)
      if line.later == node {
        before.append(short)
      } else if line.earlier == node {
        after.append(short)
      } else {
        others.append(short)
      }
    }
    return [("↑", before), ("↓", after), ("↔", others)].filter { !$0.1.isEmpty }
      .map { "\($0.0) \(Self.listed($0.1))" }.joined(separator: "  ")
  }

  private static func listed(_ names: [String]) -> String {
    names.prefix(limit).joined(separator: " ") + (names.count > limit ? " +\(names.count - limit)" : "")
  }
}

/// How a dependency is drawn. What differs in kind differs in its stroke or its head, not in colour alone.
enum LineStyle: CaseIterable {
  case requires, binds, wants, order, triggers, partOf, conflicts

  init(_ kinds: [DependencyKind]) {
    if kinds.contains(.conflicts) {
      self = .conflicts
    } else if kinds.contains(.bindsTo) {
      self = .binds
    } else if kinds.contains(.requires) || kinds.contains(.requisite) {
      self = .requires
    } else if kinds.contains(.wants) || kinds.contains(.upholds) {
      self = .wants
    } else if kinds.contains(.triggers) {
      self = .triggers
    } else {
      self = kinds.allSatisfy(\.isOrdering) ? .order : .partOf
    }
  }

  /// The class of its strokes.
  var name: StaticString {
    switch self {
    case .requires: "req"
    case .binds: "bind"
    case .wants: "want"
    case .order: "ord"
    case .triggers: "trig"
    case .partOf: "part"
    case .conflicts: "conf"
    }
  }

  /// What the legend says.
  var meaning: String {
    switch self {
    case .requires: "requires"
    case .binds: "binds to"
    case .wants: "wants, upholds"
    case .order: "order only"
    case .triggers: "triggers"
    case .partOf: "part of, on failure, …"
    case .conflicts: "conflicts"
    }
  }
}
