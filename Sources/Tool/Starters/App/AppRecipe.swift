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
    let step: Step
    /// The directory with their commands.
    let programs: String
  }

  /// What Django collects.
  struct StaticFiles: Sendable {
    /// Relative to the app.
    let directory: String
    /// `/static/`.
    let url: String
    let step: Step
    let isServedByApp: Bool
  }

  var start: Start
  /// `nil` for a compiled program.
  var interpreter: Interpreter?
  /// Those that its lines for sh call.
  var otherInterpreters: [Interpreter] = []
  /// What the project asks of its interpreter.
  var versions: [DeclaredVersion] = []
  var libraries: Libraries?
  /// The file from which the steps take the versions of the libraries.
  var lock: String?
  /// The directories in which Python looks for modules.
  var modules: [String] = []
  /// Further variables that its server needs.
  var variables: [(String, String)] = []
  var staticFiles: StaticFiles?
  /// Whether a compiled program runs in a copy of the tracked files.
  var hasWorkingFiles: Bool = false
  /// A line for sh that starts a compiled program, which is its `$0`.
  var launcher: String?
  /// What the project wants to run before each rollout, for sh.
  var release: String?
  /// Tracked files that nodes do not get.
  var excluded: [String] = []
  /// Makes a directory beside the tracked files, such as JavaScript of TypeScript.
  var translation: Step?
  /// Whether the program takes its socket from systemd.
  var takesSocket: Bool = false
  /// What brings its database up to date, for sh.
  var migration: String?
  /// Directories that the steps write, and that git should ignore.
  var scratch: [String] = []
  var notes: AppNotes = AppNotes()

  /// Whether the image of a Dockerfile seems to run Python.
  var hasPythonImage: Bool = false

  var runsPython: Bool {
    hasPythonImage || interpreter?.language == .python
      || otherInterpreters.contains { $0.language == .python }
  }

  /// Those that a proxy has to serve.
  var unservedFiles: StaticFiles? { staticFiles.flatMap { $0.isServedByApp ? nil : $0 } }

  static func pages(of directory: String, step: Step? = nil) -> AppRecipe {
    AppRecipe(
      start: .pages(step), scratch: step.map { [$0.output] } ?? [],
      notes: AppNotes(assumed: [
        "a web server serves \(directory)/index.html and the files beside it, in place of its default site"
      ]))
  }
}
