internal import Bundles

/// The user, programs and environment of one unit, according to the release's unit file and drop-ins.
struct UnitSettings {
  private static let commandKeys: [String] = [
    "ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost",
  ]

  let name: String
  private(set) var user: String = "root"
  private(set) var workingDirectory: String = "/"
  /// The first word of each command line.
  private(set) var programs: [String] = []
  private(set) var environmentFiles: [String] = []
  private(set) var variables: [String: String] = [:]
  /// Whether the unit also gets variables whose names are not known here.
  var hasUnknownVariables: Bool = false

  var libraryPath: [String] { Self.entries(ofLibraryPath: variables["LD_LIBRARY_PATH"] ?? "") }

  init(name: String = "") {
    self.name = name
  }

  /// Returns the name of the unit that a unit file or drop-in belongs to.
  static func unitName(ofFile path: String) -> String {
    UnitText.isUnit(path)
      ? NodePaths.lastComponent(of: path)
      : String(NodePaths.lastComponent(of: NodePaths.parent(of: path)).dropLast(2))
  }

  /// Returns whether a directive, such as `ExecStart`, takes a command line.
  static func isCommand(_ key: String) -> Bool { commandKeys.contains(key) }

  /// Returns the program of a command line, and whether the unit goes on if it fails.
  static func program(of command: String) -> (path: String, isOptional: Bool) {
    let word = Array((UnitText.words(of: command).first ?? "").utf8)
    let prefixes = word.prefix { "-@+!:".utf8.contains($0) }
    let path = String(decoding: word.dropFirst(prefixes.count), as: UTF8.self)
    return (path, prefixes.contains(ASCII.hyphen))
  }

  /// Returns the assignments in the value of an `Environment=` line.
  static func variables(in line: String) -> [(key: String, value: String)] {
    UnitText.words(of: line).flatMap { UnitText.assignments(Array($0.utf8)) }
  }

  /// Splits the value of `LD_LIBRARY_PATH` at colons and semicolons, and keeps empty entries.
  static func entries(ofLibraryPath value: String) -> [String] {
    value.isEmpty ? [] : value.components(separatedBy: ":").flatMap { $0.components(separatedBy: ";") }
  }

  /// Applies the directives of a unit file or drop-in to these settings.
  mutating func addUnitFile(_ text: [UInt8]) {
    for (key, value) in UnitText.assignments(text) {
      switch key {
      case "User": user = value
      case "WorkingDirectory": workingDirectory = value.removingPrefix("-") ?? value
      case "Environment" where value.isEmpty: variables = [:]
      case "Environment":
        for variable in Self.variables(in: value) { variables[variable.key] = variable.value }
      case "EnvironmentFile": environmentFiles = value.isEmpty ? [] : environmentFiles + [value]
      case "PassEnvironment": hasUnknownVariables = true
      default: if Self.isCommand(key) { programs.append(Self.program(of: value).path) }
      }
    }
  }

  /// Adds the variables of an environment file, which take precedence over those of the unit.
  mutating func addEnvironmentFile(_ text: [UInt8]) {
    for (key, value) in UnitText.assignments(text) {
      variables[key] = UnitText.words(of: value).joined(separator: " ")
    }
  }
}
