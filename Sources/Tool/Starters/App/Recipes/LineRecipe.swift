internal import Diagnostics

/// An app that a line for sh starts, with the libraries of the language that the line is about.
struct LineRecipe {
  let project: AppProject
  /// Runs with the same libraries.
  let release: StartLine?

  func recipe(_ line: StartLine) throws(CommandFailure) -> AppRecipe {
    let python: PythonRecipe = PythonRecipe(project: project)
    let isPython: Bool =
      try python.hasRequirements() || ["Pipfile", "poetry.lock", "manage.py"].contains(where: project.has)
    let listed: [Interpreter] = (isPython ? [.python] : []) + (project.has("package.json") ? [.node] : [])
    let named: [Interpreter] = line.interpreters.filter { $0.language != nil }
    let both: Interpreter? = listed.first { $0.language == named.last?.language }
    var recipe: AppRecipe = AppRecipe(
      start: line.start, interpreter: both ?? listed.first ?? named.last ?? line.interpreters.last,
      notes: AppNotes(assumed: ["\(line.shown), starts the app"], warnings: line.warnings))
    recipe.otherInterpreters = line.interpreters
    switch recipe.interpreter?.language {
    case .python:
      if line.isOneProgram, line.programs == ["gunicorn"] {
        recipe.takesSocket = try python.canPassSocket(to: line.calls[0])
      }
      if let index = line.programs.firstIndex(of: "gunicorn"), python.needsThreads(beside: line.calls[index])
      {
        recipe.variables.append(
          ("GUNICORN_CMD_ARGS", ProfileText.scalar(PythonRecipe.threadOptions.joined(separator: " "))))
        recipe.notes.assumed.append(
          "the app can run in threads, so that one slow visitor does not block the others")
      }
      try python.complete(&recipe, programs: line.programs + (release?.programs ?? []))
    case .node where project.has("package.json"):
      let call: [String] = line.calls.last { $0[0] == "node" } ?? []
      let files: [String] = zip(call, call.dropFirst()).filter {
        !["-r", "--require", "--import"].contains($0) && !$1.hasPrefix("-")
      }.map { $0.1 }
      try NodeRecipe(project).complete(&recipe, running: files.first)
    case .node: break
    case nil:
      recipe.notes.warnings.append(
        "nothing is compiled or fetched for \(line.origin), as the project lists no libraries for Python or Node.js; name what it needs in the service's `packages`"
      )
    }
    return recipe
  }
}
