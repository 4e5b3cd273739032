internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import UnitInspection

/// `imagegen graph`.
enum GraphCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let request = try GraphRequest(session.arguments)
    guard let host = try session.unitHost() else { return .findings }
    try Console.print(request.drawing(of: host))
    return .done
  }
}

extension GraphRequest {
  fileprivate init(_ arguments: ParsedArguments) throws(CommandFailure) {
    self.init()
    if let word = arguments.value("format").flatMap(Format.init) { format = word }
    if let word = arguments.value("layout").flatMap(Layout.init) { layout = word }
    showsStock = arguments.flag("stock")
    showsImplied = arguments.flag("implied")
    focus = arguments.value("focus")
    guard let text = arguments.value("depth") else { return }
    guard let number = Int(text), (0...1000).contains(number) else {
      throw .usage("--depth needs a number from 0 to 1000, not \(text)")
    }
    depth = number
  }
}

extension Session {
  /// What `graph` and `simulate` work on: the units of a node, a path or a root. `nil` after showing why there are none.
  func unitHost() throws(CommandFailure) -> HostUnits? {
    let operand = arguments.operands.first
    if let root = arguments.value("root") {
      guard operand == nil else { throw .usage("--root cannot be combined with \(operand ?? "")") }
      var places = UnitPlaces(profiles: profiles)
      places.root = root
      return try unitHost(at: places)
    }
    guard let operand else {
      throw .usage(
        "\(arguments.verb) needs a node or path",
        help:
          "run `\(OfferedCommand(typed: arguments.verb, ["NODE"]))`, `imagegen \(arguments.verb) PATH`, or use --root DIR"
      )
    }
    return try unitHost(named: operand)
  }

  func unitHost(named word: String) throws(CommandFailure) -> HostUnits? {
    try unitHost(at: UnitPlaces(word, profiles: profiles))
  }

  private func unitHost(at places: UnitPlaces) throws(CommandFailure) -> HostUnits? {
    var places = places
    places.isClosed = arguments.flag("closed")
    places.isOfUsers = arguments.flag("user")
    let selection = try UnitSelection(places)
    guard var host = try selection.host else {
      try show(selection.report, sources: selection.registry)
      return nil
    }
    try host.include(packages: arguments.commaSeparatedValues("with"))
    try write(host.unread, sources: selection.registry, as: .text)
    if case let others = selection.directories(outside: host), !others.isEmpty {
      note(["left out the units in \(others.abridged(to: 3)), which may be for another host or manager"])
    }
    return host
  }
}
