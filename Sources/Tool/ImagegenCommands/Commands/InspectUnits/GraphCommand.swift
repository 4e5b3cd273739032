internal import CommandLineKit
internal import Diagnostics
internal import UnitInspection

/// `imagegen graph` draws the dependencies of units.
struct GraphCommand: Command {
  private enum Options {
    static let focus: OptionSpec = .init(
      "focus", .one("UNIT"), help: "draw only this unit and its neighbours")
    static let depth: OptionSpec = .init(
      "depth", .one("N"), defaultValue: "1", help: "distance from the --focus unit, in dependencies")
    static let stock: OptionSpec = .init("stock", help: "include units that systemd ships")
    static let implied: OptionSpec = .init("implied", help: "include default and implicit dependencies")
    static let layout: OptionSpec = .init(
      "layout", .choice(["own", "graphviz"]), defaultValue: "own",
      help: "layout engine for SVG; Graphviz output depends on its version")
  }

  static let spec: CommandSpec = .init(
    "graph", summary: "draw the unit graph of a node, a directory or a root file system",
    discussion: """
      Draws units in start order, with the dependencies that the unit files declare. --format dot (the same \
      as text) is for Graphviz, mermaid for Markdown, json for programs, svg for browsers. Hides units that \
      systemd ships unless they are part of an ordering cycle, but keeps the order that leads through them.
      """,
    operands: [
      OperandSpec("NODE|PATH", .optional, help: "a node, a unit or a directory of units")
    ],
    options: [
      .root.withHelp("draw the units of this root file system"), .withPackage,
      .closed, .user, Options.focus, Options.depth, Options.stock, Options.implied, Options.layout,
    ],
    examples: [
      .init("imagegen graph --format svg node01 > node01.svg", "draw node01's units"),
      .init("imagegen graph --format mermaid node01", "draw them for a Markdown page"),
      .init(
        "imagegen graph --root / --focus dbus.service --depth 2",
        "print dbus.service and its surroundings for Graphviz"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.profiles, .findings]
  static let formats: [String] = ["dot", "mermaid", "svg"]

  private var request: GraphRequest = .init()
  private let units: UnitHostOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    if let format = arguments.value(of: .format).flatMap(GraphRequest.Format.init) { request.format = format }
    if let layout = arguments.value(of: Options.layout).flatMap(GraphRequest.Layout.init) {
      request.layout = layout
    }
    request.showsStock = arguments.contains(Options.stock)
    request.showsImplied = arguments.contains(Options.implied)
    request.focus = arguments.value(of: Options.focus)
    if let text = arguments.value(of: Options.depth) {
      guard let number = Int(text), (0...1000).contains(number) else {
        throw CommandFailure.usage("--depth needs a number from 0 to 1000, not \(text)")
      }
      request.depth = number
    }
    units = try UnitHostOptions(arguments)
  }

  func run(in session: Session) throws -> ExitStatus {
    guard let host = try units.loadUnits(in: session) else { return .findings }
    try Console.print(request.drawing(of: host))
    return .done
  }
}
