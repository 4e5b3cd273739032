internal import Diagnostics
internal import Encodings
internal import Host

/// The one program of a project for Cargo or Go.
struct CompiledRecipe {
  let project: AppProject

  /// Starts the program as a line does that names it. Returns whether the line is such a one.
  static func adopt(_ line: StartLine, in recipe: inout AppRecipe) -> Bool {
    guard case .built(let step) = recipe.start, line.calls.count == 1, let word = line.calls[0].first,
      StartLine.name(word) == StartLine.name(step.output)
    else { return false }
    var words: [String] = line.text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
    guard let index = words.firstIndex(of: word) else { return false }
    words[index] = (words[..<index].contains { $0 == "exec" || $0 == "env" } ? "" : "exec ") + "\"$0\""
    if words.count > 1 { recipe.launcher = words.joined(separator: " ") }
    recipe.notes.assumed.append("\(line.shown), starts that program")
    return true
  }

  func cargo() throws(CommandFailure) -> AppRecipe {
    let said: String = try project.ask(["cargo", "metadata", "--no-deps", "--format-version=1", "--offline"])
    let metadata: JSONValue = try AppProject.json(said, of: "the answer of cargo metadata")
    let packages: [JSONValue] = (metadata["packages"]?.elements ?? []).filter {
      WorkingFolder.relative($0["manifest_path"]?.text ?? "", to: project.directory) != nil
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
    return compiled(name, by: "cargo", of: "Cargo.toml", lock: "Cargo.lock", script)
  }

  func go() throws(CommandFailure) -> AppRecipe {
    let said: String = try project.ask([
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
    return compiled(name, by: "go", of: "go.mod", lock: "go.sum", script)
  }

  private func compiled(
    _ name: String, by tool: String, of manifest: String, lock: String, _ script: [String]
  ) -> AppRecipe {
    var recipe: AppRecipe = AppRecipe(
      start: .built(AppRecipe.Step(script: script, output: "target/" + name)), scratch: ["target"])
    recipe.lock = ([""] + project.parents).map { $0 + lock }.first(where: project.canSee)
    recipe.hasWorkingFiles = true
    recipe.notes.assumed = [
      "\(tool) compiles \(name) of \(manifest) on this machine, and links it statically, so that it needs no library of the nodes",
      "\(name) runs in a copy of the tracked files, as it may read templates there",
    ]
    return recipe
  }

  private func only(_ programs: [String], example: String) throws(CommandFailure) -> String {
    guard programs.count == 1 else {
      throw .refusal(
        "\(project.shown) has "
          + (programs.isEmpty ? "no program" : "several programs: " + programs.abridged()),
        "name one, and the command that makes it: --app " + example)
    }
    return programs[0]
  }
}
