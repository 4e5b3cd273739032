internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import UnitInspection

extension OptionSpec {
  static let root: OptionSpec = .init("root", .one("DIR"), help: "lint the whole system in DIR")
  static let withPackage: OptionSpec = .init(
    "with", .many("PACKAGE"),
    help: "add the units of a package of Debian 12, such as cloud-init; PACKAGE/13 takes Debian 13's")
  static let closed: OptionSpec = .init("closed", help: "do not assume any unit that is not read here")
  static let user: OptionSpec = .init(
    "user", help: "the units are for the service manager of a user; default: in directories systemd/user")
}

/// The operand and options that choose the units for `graph` and `simulate`: those of a node, a path or a root.
struct UnitHostOptions {
  private enum Source {
    case root(String)
    case nodeOrPath(String)
  }

  private let source: Source
  private let isClosed: Bool
  private let isForUserManager: Bool
  /// The packages of `--with`. An error in them is reported after those in the units.
  private let packages: Result<[String], any Error>

  init(_ arguments: ParsedArguments) throws {
    switch (arguments.value(of: .root), arguments.operands.first) {
    case (let root?, nil): source = .root(root)
    case (nil, let operand?): source = .nodeOrPath(operand)
    case (_?, let operand?): throw CommandFailure.usage("--root cannot be combined with \(operand)")
    case (nil, nil):
      throw CommandFailure.usage(
        "\(arguments.verb) needs a node or path",
        help:
          "run `\(OfferedCommand(typed: arguments.verb, ["NODE"]))`, `imagegen \(arguments.verb) PATH`, or use --root DIR"
      )
    }
    isClosed = arguments.contains(.closed)
    isForUserManager = arguments.contains(.user)
    packages = Result { try arguments.commaSeparatedValues(of: .withPackage) }
  }

  /// Loads the chosen units. If there are none, prints the reason and returns nil.
  func loadUnits(in session: Session) throws -> HostUnits? {
    switch source {
    case .nodeOrPath(let word):
      return try loadUnits(of: word, in: session)
    case .root(let root):
      var places = UnitPlaces(profiles: session.profiles)
      places.root = root
      return try loadUnits(at: places, in: session)
    }
  }

  /// Loads the units of a node or path with these options. If there are none, prints the reason and returns nil.
  func loadUnits(of nodeOrPath: String, in session: Session) throws -> HostUnits? {
    try loadUnits(at: UnitPlaces(nodeOrPath, profiles: session.profiles), in: session)
  }

  /// Loads the units at `places`, adds those of the packages, and logs what was left out.
  private func loadUnits(at places: UnitPlaces, in session: Session) throws -> HostUnits? {
    var places = places
    places.isClosed = isClosed
    places.isOfUsers = isForUserManager
    let selection = try UnitSelection(places)
    guard var host = try selection.host else {
      try session.show(selection.report, sources: selection.registry)
      return nil
    }
    host.includeExistingUnits()
    try host.include(packages: packages.get())
    try session.write(host.unread, sources: selection.registry, as: .text)
    if let note = host.existingUnitsNote { session.note([note]) }
    if case let others = selection.directories(outside: host), !others.isEmpty {
      session.note([
        "left out the units in \(others.abridged(to: 3)), which may be for another host or manager"
      ])
    }
    return host
  }
}
