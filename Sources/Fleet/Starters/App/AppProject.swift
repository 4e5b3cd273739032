internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host

/// The directory of an app. Its files say which kind of project it is, and its own tools say the rest.
struct AppProject {
  /// Absolute, without links.
  let directory: String
  /// As the operator has named it.
  let shown: String
  /// What is in it.
  private let names: [String]

  init(directory: String, shown: String) throws(CommandFailure) {
    (self.directory, self.shown) = (directory, shown)
    do throws(HostError) { names = try HostFile.list(directory).map(\.name) } catch {
      throw .environment(error)
    }
  }

  /// - Parameter command: What starts the app, for sh.
  func recipe(command: String?) throws(CommandFailure) -> AppRecipe {
    if let command {
      let interpreter: Interpreter? = pythonRequirements != nil ? .python : has("package.json") ? .node : nil
      let line: String = ShellScript(command.utf8).isOneProgram ? "exec " + command : command
      let start: AppRecipe.Start = .installed(program: "/bin/sh", arguments: [.text("-c"), .text(line)])
      return try withLibraries(AppRecipe(start: start, interpreter: interpreter))
    }
    if has("Cargo.toml") { return try cargo() }
    if has("go.mod") { return try go() }
    if pythonRequirements != nil { return try python() }
    if has("package.json") { return try node() }
    if !has("index.html"), let name = ["Dockerfile", "Containerfile"].first(where: has) {
      return AppContainer.recipe(name)
    }
    guard has("index.html") else {
      throw .refusal(
        "\(shown) is a directory without Cargo.toml, go.mod, requirements.txt, pyproject.toml, package.json or index.html",
        "name the file that starts the app, such as ./server.py, or a directory of pages; for a compiled program, write --app PROGRAM --build make"
      )
    }
    return AppRecipe(
      start: .pages(nil), assumptions: ["nginx serves the files of \(shown), in place of its default site"])
  }

  /// Adds those that the project lists for the recipe's interpreter.
  ///
  /// - Parameter server: A package that the app needs even if it does not list it.
  func withLibraries(_ recipe: AppRecipe, server: String? = nil) throws(CommandFailure) -> AppRecipe {
    var recipe: AppRecipe = recipe
    switch recipe.interpreter?.language {
    case .python:
      guard let source = pythonRequirements else { return recipe }
      recipe.libraries = try pip(source, server: server)
      recipe.assumptions.append(
        "pip fetches the libraries of \(source) on this machine, as wheels for each node's Python")
    case .node:
      guard has("package.json") else { return recipe }
      recipe.libraries = try npm()
      recipe.assumptions.append(
        "npm leaves only the production modules in your node_modules; those with compiled parts have to fit the nodes' Node.js"
      )
    case nil: return recipe
    }
    if let output = recipe.libraries?.step.output, !recipe.scratch.contains(output) {
      recipe.scratch.append(output)
    }
    return recipe
  }

  private func cargo() throws(CommandFailure) -> AppRecipe {
    let said: String = try ask(["cargo", "metadata", "--no-deps", "--format-version=1", "--offline"])
    let metadata: JSONValue = try json(Array(said.utf8), of: "the answer of cargo metadata")
    let packages: [JSONValue] = (metadata["packages"]?.elements ?? []).filter {
      WorkingFolder.relative($0["manifest_path"]?.text ?? "", to: directory) != nil
    }
    let programs: [(package: String, name: String)] = packages.flatMap { package in
      (package["targets"]?.elements ?? []).filter { $0["kind"] == .strings(["bin"]) }
        .map { (package["name"]?.text ?? "", $0["name"]?.text ?? "") }
        .filter { [nil, $0.1].contains(package["default_run"]?.text) }
    }
    let name: String = try only(
      programs.map(\.name), example: "target/release/NAME --build 'cargo build --release --bin NAME'")
    let script: [String] = [
      "triple=$IMAGEGEN_ARCHITECTURE-unknown-linux-gnu",
      "cargo rustc --release -p \(shellWord(programs[0].package)) --bin \(shellWord(name)) --target-dir target --target $triple -- -C target-feature=+crt-static",
      "cp target/$triple/release/\(shellWord(name)) target",
    ]
    return compiled(name, by: "cargo", script)
  }

  private func go() throws(CommandFailure) -> AppRecipe {
    let said: String = try ask([
      "go", "list", "-e", "-find", "-f", #"{{if eq .Name "main"}}{{.ImportPath}}{{end}}"#, "./...",
    ])
    let package: String = try only(
      said.split(separator: "\n").map(String.init),
      example: "NAME --build 'CGO_ENABLED=0 go build ./cmd/NAME'")
    let name: String = ProfileText.name(like: String(package.split(separator: "/").last ?? ""), stem: "app")
    let script: [String] = [
      "export CGO_ENABLED=0 GOOS=linux GOARCH=$(echo $IMAGEGEN_ARCHITECTURE | sed 's/x86_64/amd64/; s/aarch64/arm64/')",
      "go build -trimpath -buildvcs=false -o target/\(name) \(shellWord(package))",
    ]
    return compiled(name, by: "go", script)
  }

  private func compiled(_ name: String, by tool: String, _ script: [String]) -> AppRecipe {
    AppRecipe(
      start: .built(AppRecipe.Step(script: script, output: "target/" + name)), scratch: ["target"],
      assumptions: [
        "\(tool) compiles \(name) on this machine, and links it statically, so that it needs no library of the nodes"
      ])
  }

  private func python() throws(CommandFailure) -> AppRecipe {
    let isDjango: Bool = has("manage.py")
    let modules: [String] =
      isDjango
      ? names.map { $0 + "/wsgi" }.filter { canSee($0 + ".py") }
      : Array(["wsgi", "app"].filter { has($0 + ".py") }.prefix(1))
    guard modules.count == 1 else {
      throw .refusal(
        "\(shown) has \(modules.isEmpty ? "neither wsgi.py nor app.py" : "several wsgi.py")",
        "say what starts the app, such as --command 'python3 -m uvicorn main:app --host 0.0.0.0 --port $PORT'"
      )
    }
    let application: String = modules[0].replacing("/", with: ".") + (isDjango ? ":application" : ":app")
    var recipe: AppRecipe = AppRecipe(
      start: .installed(
        program: Interpreter.python.program,
        arguments: [.text("-m"), .text("gunicorn"), .text("--bind"), .listen, .text(application)]),
      interpreter: .python, assumptions: ["gunicorn runs the WSGI application \(application)"])
    recipe.takesSocket = true
    if isDjango {
      recipe.migration = "python3 manage.py migrate"
      recipe.assumptions.append(
        "Django's database and uploads cannot be in the app's directory; the comments in the service say where"
      )
    }
    return try withLibraries(recipe, server: "gunicorn")
  }

  private var pythonRequirements: String? { ["requirements.txt", "pyproject.toml"].first(where: has) }

  private func pip(_ source: String, server: String?) throws(CommandFailure) -> AppRecipe.Libraries {
    let output: String = ".libraries"
    var script: [String] = ["rm -rf \(output) && mkdir \(output)"]
    var list: String = source
    if source == "pyproject.toml" {
      let code: String =
        #"import tomllib; print(*tomllib.load(open("pyproject.toml", "rb"))["project"].get("dependencies", []), sep="\n")"#
      _ = try ask(
        ["python3", "-c", code],
        help: "write a requirements.txt; reading the [project] of pyproject.toml takes Python 3.11")
      list = output + "/requirements.txt"
      script.append("python3 -c \(shellWord(code)) >\(list)")
    }
    script += [
      "python3 -m pip install --quiet --target \(output) --no-compile --only-binary :all: --python-version \"${IMAGEGEN_PYTHON_VERSION:?}\" \\",
      "  --platform manylinux_2_28_$IMAGEGEN_ARCHITECTURE --platform manylinux2014_$IMAGEGEN_ARCHITECTURE -r \(list)"
        + (server.map { " " + $0 } ?? ""),
    ]
    return AppRecipe.Libraries(
      source: source, step: AppRecipe.Step(script: script, output: output), variable: "PYTHONPATH")
  }

  private func node() throws(CommandFailure) -> AppRecipe {
    let package: JSONValue = try manifest()
    let start: String? = package["scripts"]?["start"]?.text
    let words: [String] =
      start?.split(separator: " ").map(String.init) ?? [
        "node", package["main"]?.text.flatMap { has($0) || $0.contains("/") ? $0 : nil } ?? "server.js",
      ]
    let file: String = words.count == 2 && words[0] == "node" ? String(words[1].trimmingPrefix("./")) : ""
    let isTracked: Bool =
      !file.isEmpty && canSee(file) && Git(directory: directory).line("check-ignore", "--", file) == nil
    let hasBuild: Bool = package["scripts"]?["build"] != nil
    guard isTracked || hasBuild && file.contains("/") else {
      throw .refusal(
        "the start script of package.json in \(shown) is not `node FILE` with a file of the repository, or of the build script",
        "say what starts the app, such as --command 'node index.js'; or name a directory of pages, such as --app dist --build 'npm ci && npm run build'"
      )
    }
    var recipe: AppRecipe = AppRecipe(
      start: .installed(program: Interpreter.node.program, arguments: [.text(file)]), interpreter: .node,
      assumptions: ["the nodes' own Node.js runs \(file)"])
    if !isTracked {
      let output: String = String(file.prefix { $0 != "/" })
      let install: String = has("package-lock.json") ? "npm ci" : "npm install --no-save"
      recipe.translation = AppRecipe.Step(
        script: [install + " --include=dev", "npm run build"], output: output)
      recipe.scratch = [output, "node_modules"]
      recipe.assumptions.append("the build script of package.json makes \(output) on this machine")
    } else if hasBuild {
      recipe.assumptions.append(
        "the build script of package.json does not run, as git tracks \(file); see `imagegen explain files.NAME.build`"
      )
    }
    return try withLibraries(recipe)
  }

  /// `nil` without dependencies.
  private func npm() throws(CommandFailure) -> AppRecipe.Libraries? {
    let versions: [String] = (try manifest()["dependencies"]?.members ?? []).compactMap(\.value.text)
    guard !versions.isEmpty else { return nil }
    // npm would link local packages, and they change without the lock file.
    let isLocked: Bool = has("package-lock.json") && !versions.contains { $0.hasPrefix("file:") }
    let script: [String] =
      isLocked
      ? ["npm ci --omit=dev"] : ["rm -rf node_modules", "npm install --omit=dev --install-links --no-save"]
    return AppRecipe.Libraries(
      source: isLocked ? "package-lock.json" : ".",
      step: AppRecipe.Step(script: script, output: "node_modules"))
  }

  private func manifest() throws(CommandFailure) -> JSONValue {
    let bytes: [UInt8]
    do throws(HostError) { bytes = try HostFile.read(directory + "/package.json", limit: 1 << 20) } catch {
      throw .environment(error)
    }
    return try json(Array(bytes.trimmingPrefix([0xEF, 0xBB, 0xBF])), of: shown + "/package.json")
  }

  private func json(_ bytes: [UInt8], of subject: String) throws(CommandFailure) -> JSONValue {
    do throws(JSONError) {
      return try JSONReader.parse(bytes, limits: JSONLimits(bytes: 16 << 20, depth: 64, takesAnyNumber: true))
    } catch {
      throw .refusal("\(subject) is not JSON: \(error)", "correct it")
    }
  }

  private func only(_ programs: [String], example: String) throws(CommandFailure) -> String {
    guard programs.count == 1 else {
      throw .refusal(
        "\(shown) has " + (programs.isEmpty ? "no program" : "several programs: " + programs.abridged()),
        "name one, and the command that makes it: --app " + example)
    }
    return programs[0]
  }

  private func ask(_ words: [String], help: String? = nil) throws(CommandFailure) -> String {
    guard HostProgram.find(words[0]) != nil else {
      throw CommandFailure(
        status: .environment, message: "\(words[0]) is not installed",
        help: "install it: the app is built on this machine")
    }
    let result: HostProgram.Result
    do throws(HostError) { result = try HostProgram.run(words, directory: directory) } catch {
      throw .environment(error)
    }
    guard result.status == 0 else {
      let last: String = String(decoding: result.errors.split(separator: 10).last ?? [], as: UTF8.self)
      throw .refusal(
        "\(words[0]) cannot read the project in \(shown): \(last)",
        help ?? "make this work there: " + words.map(shellWord).joined(separator: " "))
    }
    return String(decoding: result.output, as: UTF8.self)
  }

  private func has(_ name: String) -> Bool { names.contains(name) }

  /// A directory that the operator may not read, such as a database's, is not part of the app.
  private func canSee(_ path: String) -> Bool { (try? HostFile.status(directory + "/" + path)) != nil }
}

extension CommandFailure {
  /// Of an app that cannot become a service as it is.
  static func refusal(_ message: String, _ help: String) -> CommandFailure {
    CommandFailure(status: .findings, message: message, help: help)
  }
}
