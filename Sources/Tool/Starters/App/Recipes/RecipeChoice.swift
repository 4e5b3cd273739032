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
    try checkLibraries(of: &recipe, in: project, isNamed: command != nil)
    try choice.addRelease(to: &recipe)
    try choice.nameUnused(in: &recipe)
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
    try checkLibraries(of: &recipe, in: project, isNamed: true)
    try ProjectRemainder(project: project).note(in: &recipe)
    return recipe
  }

  /// - Parameter isNamed: Whether the operator has said what starts the app, and so may take its libraries from Debian.
  private static func checkLibraries(of recipe: inout AppRecipe, in project: AppProject, isNamed: Bool)
    throws(CommandFailure)
  {
    guard recipe.interpreter?.language == .python, recipe.libraries == nil,
      let obstacle = try PythonLibraries.obstacle(in: project)
    else { return }
    guard isNamed else { throw obstacle }
    recipe.notes.warnings.append(
      "nodes get no libraries: \(obstacle.message); \(obstacle.help ?? ""), then run init again")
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
    if let name = dockerfile.take() { return try AppContainer.recipe(name, in: project) }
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
    guard isPython || ["pyproject.toml", "Pipfile", "manage.py"].contains(where: project.has) else {
      throw .refusal(
        "\(project.shown) is a directory without Cargo.toml, go.mod, requirements.txt, pyproject.toml, package.json or index.html, and no Dockerfile or Procfile starts it",
        "name the file that starts the app, such as ./server.py, or a directory of pages; for a compiled program, write --app PROGRAM --build make"
      )
    }
    let recipe: AppRecipe = try python.guess(release: declared.release)
    guard recipe.libraries != nil else {
      let obstacle: CommandFailure? = try PythonLibraries.obstacle(in: project)
      throw obstacle
        ?? CommandFailure.refusal(
          "\(project.shown) lists no libraries",
          "list them in a requirements.txt, or in the [project] of pyproject.toml")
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

  private func nameUnused(in recipe: inout AppRecipe) throws(CommandFailure) {
    if let dockerfile {
      let path: String = project.shown == "." ? dockerfile : project.shown + "/" + dockerfile
      recipe.notes.passedOver.append("\(dockerfile); for a container, run init with --app \(shellWord(path))")
    }
    let isListed: Bool = try python.hasRequirements() || project.has("Pipfile") || project.has("package.json")
    switch (recipe.start, web) {
    case (.pages, let line?), (.container, let line?):
      let canRun: Bool = line.flaw == nil && (isListed || !line.interpreters.isEmpty)
      recipe.notes.passedOver.append(
        line.shown + (canRun ? "; to start the app so, run init with --command " + shellWord(line.text) : ""))
    case (_, let line?):
      recipe.notes.passedOver.append(line.shown + "; compare it with the service's `command`")
    case (.container, nil) where isListed:
      recipe.notes.passedOver.append(
        "the project's list of libraries; to run the app without a container, run init with --command and the line that starts it"
      )
    default: break
    }
    if recipe.interpreter?.language == .python, project.has("package.json") {
      recipe.notes.passedOver.append(
        "package.json; if it builds files that the app needs, add a build step for them")
    }
    recipe.notes.passedOver += notes.passedOver
    recipe.notes.warnings += notes.warnings
  }
}
