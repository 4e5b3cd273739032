/// The program that a script's `#!` line names.
struct Interpreter: Sendable {
  enum Language: String {
    case python = "Python"
    case node = "Node.js"
  }

  static let python: Interpreter = Interpreter(program: "/usr/bin/python3")
  static let node: Interpreter = Interpreter(program: "/usr/bin/node")

  /// A path, or a name that env(1) looks for.
  let program: String

  private init(program: String) { self.program = program }

  /// - Parameter line: What follows `#!`.
  init?(line: String) {
    let words = line.split(whereSeparator: \.isWhitespace)
    guard let first = words.first else { return nil }
    // Before its program, env takes options and variables.
    let program =
      first.hasSuffix("/env") ? words.dropFirst().first { !$0.hasPrefix("-") && !$0.contains("=") } : first
    guard let program else { return nil }
    self.program = String(program)
  }

  /// The package of Debian and Ubuntu that has it; `nil` if that is not known.
  var package: String? {
    let parts = program.split(separator: "/").map(String.init)
    guard [[], ["bin"], ["usr", "bin"]].contains(Array(parts.dropLast())) else { return nil }
    return parts.last.flatMap { Self.packages[$0] }
  }

  /// `nil` for one whose libraries imagegen cannot fetch.
  var language: Language? {
    package.flatMap { ["python3": .python, "python-is-python3": .python, "nodejs": .node][$0] }
  }

  private static let packages = [
    "bash": "bash", "node": "nodejs", "nodejs": "nodejs", "perl": "perl", "php": "php-cli",
    "python": "python-is-python3", "python3": "python3", "ruby": "ruby", "zsh": "zsh",
  ]
}
