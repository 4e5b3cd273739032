internal import Diagnostics
internal import Encodings

/// How a project with a package.json is built and started.
struct NodeRecipe {
  private let project: AppProject
  private let manifest: JSONValue
  private let modules: NodeModules

  init(_ project: AppProject) throws(CommandFailure) {
    (self.project, manifest) = (project, try project.json("package.json"))
    modules = try NodeModules(project, manifest: manifest)
  }

  private var start: String? { manifest["scripts"]?["start"]?.text }
  private var hasBuild: Bool { manifest["scripts"]?["build"] != nil }

  /// The file of `node FILE`, if the repository has it or the build script may make it.
  var main: String? {
    let named: String? = manifest["main"]?.text.flatMap { project.has($0) || $0.contains("/") ? $0 : nil }
    let words: [String] = start?.split(separator: " ").map(String.init) ?? ["node", named ?? "server.js"]
    guard words.count == 2, words[0] == "node" else { return nil }
    let file: String = String(words[1].trimmingPrefix("./"))
    return file == "." || project.ships(file) || hasBuild && file.contains("/") ? file : nil
  }

  func guess() throws(CommandFailure) -> AppRecipe {
    if let main {
      var recipe: AppRecipe = AppRecipe(
        start: .installed(program: Interpreter.node.program, arguments: [.text(main)]), interpreter: .node,
        notes: AppNotes(assumed: ["the nodes' own Node.js runs \(main), as package.json says"]))
      complete(&recipe, running: main)
      return recipe
    }
    guard start == nil, project.has("index.html") else {
      throw .refusal(
        "the start script of package.json in \(project.shown) is not `node FILE` with a file of the repository, or of the build script",
        "say what starts the app, such as --command 'node index.js'; or name a directory of pages, such as --app dist --build 'npm ci && npm run build'"
      )
    }
    guard hasBuild else {
      var recipe: AppRecipe = .pages(of: project.shown)
      recipe.notes.passedOver.append(
        "package.json, which has neither a start nor a build script; the pages get no node_modules")
      return recipe
    }
    var recipe: AppRecipe = .pages(of: "dist", step: modules.build(output: "dist"))
    recipe.notes.assumed.append("the build script of package.json makes dist on this machine")
    modules.note(in: &recipe)
    return recipe
  }

  /// Adds the modules, and the build script if that makes the file to run.
  func complete(_ recipe: inout AppRecipe, running path: String?) {
    let file: String = String((path ?? "").trimmingPrefix("./"))
    let output: String = String(file.prefix { $0 != "/" })
    if hasBuild, !["", ".", "..", "node_modules"].contains(output), !project.ships(output),
      !project.ships(file + ".js")
    {
      recipe.translation = modules.build(output: output)
      recipe.scratch.append(output)
      recipe.notes.assumed.append("the build script of package.json makes \(output) on this machine")
    } else if hasBuild {
      recipe.notes.passedOver.append(
        "the build script of package.json, as its output is not known; if the app needs it, see `imagegen explain files.NAME.build`"
      )
    }
    modules.add(to: &recipe)
    if recipe.libraries != nil || recipe.translation != nil { modules.note(in: &recipe) }
  }
}
