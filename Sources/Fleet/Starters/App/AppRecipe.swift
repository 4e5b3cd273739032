/// How an app gets from its directory to a running service.
struct AppRecipe: Sendable {
  /// A build step: lines for sh, and what they leave in the app's directory.
  struct Step: Sendable {
    let script: [String]
    let output: String
  }

  /// What the service runs.
  enum Start: Sendable {
    /// A tracked file.
    case file(String)
    case built(Step)
    /// A program of the node, in the app's directory.
    case installed(program: String, arguments: [Argument])
    /// nginx, with the tracked files or with what a generator makes of them.
    case pages(Step?)
    /// The image of this Dockerfile.
    case container(String)
  }

  enum Argument: Sendable {
    case text(String)
    /// The address and port to listen on.
    case listen
  }

  /// A directory that a package manager fills.
  struct Libraries: Sendable {
    /// The step runs again when this file or directory changes.
    let source: String
    let step: Step
    /// That in which the interpreter looks for them.
    var variable: String?
  }

  var start: Start
  /// `nil` for a compiled program.
  var interpreter: Interpreter?
  var libraries: Libraries?
  /// Makes a directory beside the tracked files, such as JavaScript of TypeScript.
  var translation: Step?
  /// Whether the program takes its socket from systemd.
  var takesSocket: Bool = false
  /// What brings its database up to date, for sh.
  var migration: String?
  /// Directories that the steps write, and that git should ignore.
  var scratch: [String] = []
  /// Sentences for the operator.
  var assumptions: [String] = []
}
