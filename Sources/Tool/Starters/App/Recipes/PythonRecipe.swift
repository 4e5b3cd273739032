internal import Diagnostics

/// How a Python project is started.
struct PythonRecipe {
  let project: AppProject

  /// Whether it lists libraries. Other projects have a pyproject.toml too, for their tools.
  func hasRequirements() throws(CommandFailure) -> Bool {
    let outline: TOMLOutline = try TOMLOutline("pyproject.toml", in: project)
    return project.has("requirements.txt") || outline.has("project")
  }

  /// The usual files with an application.
  var applications: [String] {
    project.has("manage.py")
      ? project.names.map { $0 + "/wsgi.py" }.filter(project.canSee)
      : Array(["wsgi.py", "app.py"].filter(project.has).prefix(1))
  }

  /// - Parameter release: Runs with the same libraries.
  func guess(release: StartLine?) throws(CommandFailure) -> AppRecipe {
    guard applications.count == 1, let file = applications.first else {
      let main: String = project.files.first { StartLine.name($0) == "main.py" } ?? "main.py"
      throw .refusal(
        "\(project.shown) has \(applications.isEmpty ? "neither wsgi.py nor app.py" : "several wsgi.py")",
        "say what starts the app, such as --command 'python3 -m uvicorn \(Self.module(main)):app --host 0.0.0.0 --port $PORT'"
      )
    }
    let code: String = try project.text(file)
    let isApplication: Bool = project.has("manage.py") || code.contains(#/(?m)^application\s*=/#)
    let application: String = Self.module(file) + (isApplication ? ":application" : ":app")
    if code.contains(#/(?m)^app\w*\s*=\s*(?:\w+\.)?(?:FastAPI|Litestar|Quart|Starlette)\(/#) {
      let text: String = "python3 -m uvicorn \(application) --host 0.0.0.0 --port $PORT"
      return try LineRecipe(project: project, release: release).recipe(
        try StartLine(text, of: "a line for the ASGI application of \(file)", in: project))
    }
    let threads = needsThreads(beside: []) ? Self.threadOptions.map(AppRecipe.Argument.text) : []
    var recipe: AppRecipe = AppRecipe(
      start: .installed(
        program: Interpreter.python.program,
        arguments: [.text("-m"), .text("gunicorn"), .text("--bind"), .listen] + threads + [.text(application)]
      ),
      interpreter: .python,
      notes: AppNotes(assumed: ["gunicorn runs the WSGI application \(application) of \(file)"]))
    recipe.takesSocket = try canPassSocket(to: [])
    try complete(&recipe, programs: ["gunicorn"] + (release?.programs ?? []))
    return recipe
  }

  /// With gunicorn's single synchronous worker, one idle connection blocks all other visitors.
  static let threadOptions: [String] = ["--threads", "8"]

  /// Returns whether neither the project nor these arguments choose gunicorn's kind of worker.
  func needsThreads(beside arguments: [String]) -> Bool {
    let options = ["--threads", "--worker-class", "-k", "--config", "-c"]
    return !project.has("gunicorn.conf.py") && !arguments.contains { options.contains(where: $0.hasPrefix) }
  }

  /// With `reuse_port`, each worker of gunicorn binds the port itself.
  func canPassSocket(to arguments: [String]) throws(CommandFailure) -> Bool {
    for file in ["gunicorn.conf.py"] + arguments.filter({ project.files.contains($0) }) {
      if try project.lines(file).contains(where: { $0.hasPrefix("reuse_port") }) { return false }
    }
    return !arguments.contains("--reuse-port")
  }

  /// Adds the libraries, and what Django needs.
  func complete(_ recipe: inout AppRecipe, programs: [String]) throws(CommandFailure) {
    if project.files.contains(where: { $0.hasPrefix("src/") && $0.hasSuffix(".py") }),
      !project.ships("src/__init__.py")
    {
      recipe.modules.append("src")
      recipe.notes.assumed.append("Python finds the project's own modules in src")
    }
    recipe.notes.signingKey = try DjangoSigningKey(in: project)
    guard let libraries = try PythonLibraries(project, programs: programs) else {
      recipe.notes.assumed.append(
        "the app needs no library, as neither requirements.txt nor pyproject.toml lists any")
      return
    }
    try libraries.add(to: &recipe, of: project)
    // Without a place for its control socket it logs an error, for which each failed release would blame the sandbox.
    if programs.contains("gunicorn") { recipe.variables.append(("XDG_RUNTIME_DIR", "/tmp")) }
    if project.has("manage.py") {
      try DjangoRecipe(project).complete(&recipe, libraries: libraries)
    } else if let other = project.files.first(where: { $0.hasSuffix("/manage.py") }) {
      recipe.notes.warnings.append(
        "collectstatic does not run, as \(other) is not at the top of the app; if it has static files, add a build step for them"
      )
    }
  }

  private static func module(_ file: String) -> String { String(file.dropLast(3)).replacing("/", with: ".") }
}
