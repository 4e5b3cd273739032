internal import Diagnostics
internal import Encodings

/// Which recipe a project's directory gets, and which of its declarations that uses.
struct RecipeChoice {
  private let project: AppProject
  private let declared: DeclaredCommands
  /// Until a recipe uses them.
  private var web: StartLine?
  private var dockerfile: String?
  private var notes: AppNotes

  /// - Parameter command: What starts the app, for sh.
  static func recipe(of project: AppProject, command: String?) throws(CommandFailure) -> AppRecipe {
    let declared: DeclaredCommands = DeclaredCommands(project)
    var choice: Self = Self(
      project: project, declared: declared, web: declared.web,
      dockerfile: ["Dockerfile", "Containerfile"].first(where: project.has),
      notes: AppNotes(passedOver: declared.passedOver))
    var recipe: AppRecipe
    if let command {
      let line: StartLine = try StartLine(command, of: "--command", in: project)
      recipe = try choice.lines.recipe(line)
      if let flaw = line.flaw {
        recipe.notes.warnings.append("--command \(flaw); change `command` in the service")
      }
    } else if let usual = try choice.usual() {
      recipe = usual
    } else {
      recipe = try choice.other()
    }
    try choice.addRelease(to: &recipe)
    choice.nameUnused(in: &recipe)
    try ProjectRemainder(project: project).excludeSecrets(from: &recipe)
    try ProjectRemainder(project: project).note(in: &recipe)
    return recipe
  }

  /// For a script that the operator has named.
  static func recipe(of project: AppProject, script: String, interpreter: Interpreter?) throws(CommandFailure)
    -> AppRecipe
  {
    var recipe: AppRecipe = AppRecipe(start: .file(script), interpreter: interpreter)
    switch interpreter?.language {
    case .python: try PythonLibraries(project, programs: [])?.add(to: &recipe, of: project)
    case .node where project.has("package.json"): try NodeRecipe(project).complete(&recipe, running: script)
    default: break
    }
    try ProjectRemainder(project: project).note(in: &recipe)
    return recipe
  }

  private var lines: LineRecipe { LineRecipe(project: project, release: declared.release) }
  private var python: PythonRecipe { PythonRecipe(project: project) }

  /// A project with the usual layout of its language runs without a container, even if it has a Dockerfile.
  private mutating func usual() throws(CommandFailure) -> AppRecipe? {
    if project.has("Cargo.toml") || project.has("go.mod") { return try compiled() }
    if project.has("requirements.txt") || project.has("pyproject.toml") {
      guard try python.hasRequirements(), python.applications.count == 1 else { return nil }
      if let recipe = try inPlaceOfGuess(.python) { return recipe }
      return try python.guess(release: declared.release)
    }
    if project.has("package.json") {
      let node: NodeRecipe = try NodeRecipe(project)
      guard node.main != nil else { return nil }
      if let recipe = try inPlaceOfGuess(.node) { return recipe }
      return try node.guess()
    }
    return project.has("index.html") ? .pages(of: project.shown) : nil
  }

  private mutating func compiled() throws(CommandFailure) -> AppRecipe? {
    let compiler: CompiledRecipe = CompiledRecipe(project: project)
    var recipe: AppRecipe
    do throws(CommandFailure) {
      recipe = project.has("Cargo.toml") ? try compiler.cargo() : try compiler.go()
    } catch {
      guard dockerfile != nil else { throw error }
      notes.passedOver.append("compiling without a container, as " + error.message)
      return nil
    }
    if let line = web, line.flaw == nil, CompiledRecipe.adopt(line, in: &recipe) { web = nil }
    return recipe
  }

  private mutating func inPlaceOfGuess(_ language: Interpreter.Language) throws(CommandFailure) -> AppRecipe?
  {
    guard let line = web else { return nil }
    if let flaw = line.flaw {
      notes.warnings.append(
        "\(line.shown), is not used: it \(flaw); if the app needs more than was assumed, delete the new fleet, and \(try help(for: line))"
      )
      web = nil
      return nil
    }
    let recipe: AppRecipe = try lines.recipe(line)
    guard recipe.interpreter?.language == language else { return nil }
    web = nil
    return recipe
  }

  private mutating func other() throws(CommandFailure) -> AppRecipe {
    if let name = dockerfile.take() { return AppContainer.recipe(name) }
    if let line = web.take() {
      if let flaw = line.flaw { throw .refusal("\(line.shown), \(flaw)", try help(for: line)) }
      return try lines.recipe(line)
    }
    do throws(CommandFailure) { return try lastGuess() } catch {
      throw CommandFailure(
        status: error.status,
        message: ([error.message] + notes.passedOver).joined(separator: "; passed over "), help: error.help)
    }
  }

  private func lastGuess() throws(CommandFailure) -> AppRecipe {
    let isPython: Bool = try python.hasRequirements()
    if project.has("package.json"), !isPython, python.applications.isEmpty {
      return try NodeRecipe(project).guess()
    }
    guard isPython || project.has("pyproject.toml") || project.has("Pipfile") else {
      throw .refusal(
        "\(project.shown) is a directory without Cargo.toml, go.mod, requirements.txt, pyproject.toml, package.json or index.html, and no Dockerfile or Procfile starts it",
        "name the file that starts the app, such as ./server.py, or a directory of pages; for a compiled program, write --app PROGRAM --build make"
      )
    }
    let recipe: AppRecipe = try python.guess(release: declared.release)
    guard recipe.libraries != nil else {
      throw .refusal(
        "pyproject.toml in \(project.shown) has no [project]",
        "list the libraries there, or in a requirements.txt")
    }
    return recipe
  }

  private func help(for line: StartLine) throws(CommandFailure) -> String {
    "say what starts the app, "
      + (try line.mended(in: project).map { "such as --command " + shellWord($0) }
        ?? "with --command, or write a Dockerfile")
  }

  private func addRelease(to recipe: inout AppRecipe) throws(CommandFailure) {
    guard let line = declared.release else { return }
    if case .installed = recipe.start, line.flaw == nil {
      recipe.release = line.text
      recipe.otherInterpreters += line.interpreters
      recipe.notes.assumed.append("\(line.shown), runs on one node before each rollout, as the task release")
      return
    }
    let reason: String = line.flaw ?? "may name what this recipe does not ship"
    let script: String = try line.mended(in: project).map { " for `\($0)`" } ?? ""
    recipe.notes.warnings.append(
      "\(line.shown), does not run: it \(reason); if the app needs it, add a task\(script) with `when: before-rollout`"
    )
  }

  private func nameUnused(in recipe: inout AppRecipe) {
    if let dockerfile {
      let path: String = project.shown == "." ? dockerfile : project.shown + "/" + dockerfile
      recipe.notes.passedOver.append("\(dockerfile); for a container, run init with --app \(shellWord(path))")
    }
    if let web {
      var hint: String = ""
      switch recipe.start {
      case .pages, .container:
        if web.flaw == nil { hint = "; to start the app so, run init with --command " + shellWord(web.text) }
      case .built, .installed, .file: hint = "; compare it with the service's `command`"
      }
      recipe.notes.passedOver.append(web.shown + hint)
    }
    recipe.notes.passedOver += notes.passedOver
    recipe.notes.warnings += notes.warnings
  }
}
