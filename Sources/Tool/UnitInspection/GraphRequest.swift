internal import DiagnosticRendering
public import Diagnostics
internal import Host
internal import Pictures
internal import SystemdUnits
internal import UnitGraphs

/// What `imagegen graph` is asked to draw, and how.
public struct GraphRequest: Sendable {
  public enum Format: String, Sendable {
    case text, dot, mermaid, json, svg
  }

  public enum Layout: String, Sendable {
    case own, graphviz
  }

  public var format = Format.text
  /// How an SVG is laid out.
  public var layout = Layout.own
  /// Whether units that systemd ships are drawn.
  public var showsStock = false
  /// Whether default and implicit dependencies are drawn.
  public var showsImplied = false
  /// The unit whose neighbourhood is drawn; everything is when `nil`.
  public var focus: String?
  /// How many dependencies away from `focus` units are drawn.
  public var depth = 1

  public init() {}

  /// The units of a host, drawn.
  public func drawing(of host: HostUnits) throws(CommandFailure) -> [UInt8] {
    let graph = UnitGraph(host.set, stock: host.stock)
    var options = GraphViewOptions()
    options.showsStock = showsStock || host.stock.isClosed
    options.showsImplied = showsImplied
    options.folded = options.showsStock ? [] : host.shippedUnits
    options.focus = try focus(in: graph)
    options.showsFullOrder = format == .json
    switch format {
    case .text, .dot: return Array(GraphFormat.dot.render(graph, options).utf8)
    case .mermaid: return Array(GraphFormat.mermaid.render(graph, options).utf8)
    case .json: return Array(GraphFormat.json.render(graph, options).utf8)
    case .svg: return try picture(of: graph, options, host)
    }
  }

  private func focus(in graph: UnitGraph) throws(CommandFailure) -> GraphViewOptions.Focus? {
    guard let word = focus else { return nil }
    // As systemctl has it: a name without a type is a service.
    guard let node = graph.node(named: word) ?? graph.node(named: word + ".service") else {
      let names = graph.nodes.map { word.contains(".") ? $0.name.description : $0.name.withoutType }
      throw .usage(
        "--focus: no unit is named \(word) or refers to that name",
        help: Suggestion.nearest(to: word, in: names).map { "did you mean \($0)?" })
    }
    return GraphViewOptions.Focus(node: node, depth: depth)
  }

  private func picture(
    of graph: UnitGraph, _ options: GraphViewOptions, _ host: HostUnits
  ) throws(CommandFailure) -> [UInt8] {
    let places = host.places
    let picture = UnitPicture(GraphView(graph, options), title: host.title) { span in
      let (file, line, _) = places.text(of: span)
      return line > 0 ? "\(file):\(line)" : file
    }
    guard picture.fits else {
      throw .usage(
        """
        too many units to draw (more than \(UnitPicture.unitLimit) units or \(UnitPicture.lineLimit) \
        dependencies)
        """,
        help: "use --focus UNIT to draw a part, or --format json to get everything")
    }
    guard layout == .graphviz else { return picture.svg }
    let answer: HostProgram.Result
    do throws(HostError) {
      answer = try HostProgram.run(
        ["dot", "-Tplain"], input: Array(picture.graphvizInput.utf8), seconds: 120)
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message, help: "use --layout own, which does not need Graphviz")
    }
    guard answer.status == 0, let svg = picture.svg(graphviz: String(decoding: answer.output, as: UTF8.self))
    else {
      throw CommandFailure(
        status: .environment, message: "cannot read Graphviz's output",
        help: "use --layout own, which does not need Graphviz")
    }
    return svg
  }
}

extension HostUnits {
  /// The units of a root that come with systemd itself. What an administrator has put in the place of one, or
  /// added to it, is worth seeing.
  fileprivate var shippedUnits: Set<UnitName> {
    guard let root else { return [] }
    let base = root == "/" ? "" : WorkingFolder.trimmed(root)
    let own = [base + "/etc/", base + "/run/", base + "/usr/local/"]
    let shipped = set.units.lazy.filter { unit in
      let paths = unit.fragments.compactMap { $0.span.flatMap { registry.path(of: $0.source) } }
      return StockKnowledge.standard.has(unit.name)
        && !paths.contains { path in own.contains { path.hasPrefix($0) } }
    }
    return Set(shipped.map(\.name))
  }
}
