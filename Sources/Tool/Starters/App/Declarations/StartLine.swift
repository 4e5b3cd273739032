internal import Diagnostics
internal import Encodings
internal import FleetModel

/// A line for sh that a node is to run in the app's directory.
struct StartLine {
  let text: String
  /// `web of Procfile`.
  let origin: String
  /// Of each command, with those of the repository's shell scripts that it names: the program and its arguments.
  let calls: [[String]]

  init(_ written: String, of origin: String, in project: AppProject) throws(CommandFailure) {
    var text: String = written.replacing("\\\n", with: " ").replacing("\t", with: " ").stripped
    // Nodes have no npm, which would only hand the script to sh.
    if project.has("package.json"), text.contains("npm") || text.contains("yarn") {
      let scripts: JSONValue? = try project.json("package.json")["scripts"]
      text = text.replacing(#/(^|\s)(?:npm|pnpm|yarn)\s+(?:run\s+)?([\w:-]+)(?=\s*(?:$|&&|;))/#) {
        match -> String in
        let name: String = String(match.2)
        guard let script = scripts?[name]?.text else { return String(match.0) }
        return String(match.1) + (scripts?["pre" + name]?.text.map { $0 + " && " } ?? "") + script
      }
    }
    var calls: [[String]] = ShellScript(text.utf8).calls
    for word in calls.flatMap({ $0.prefix(2) }) {
      let path: String = String(word.trimmingPrefix("./"))
      guard project.files.contains(path) else { continue }
      let first: String = String(
        decoding: try project.bytes(path, limit: 256).prefix { $0 != 10 }, as: UTF8.self)
      let program: String? =
        first.hasPrefix("#!") ? Interpreter(line: String(first.dropFirst(2)))?.program : nil
      if path.hasSuffix(".sh") || ShellScript.shells.contains(Self.name(program ?? "")) {
        calls += ShellScript(try project.text(path).utf8).calls
      } else if let program, calls.contains(where: { $0[0] == word }) {
        calls.append([program])
      }
    }
    (self.text, self.origin, self.calls) = (text, origin, calls)
  }

  static func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

  /// What it runs; for `python3 -m gunicorn`, that is gunicorn.
  var programs: [String] { calls.map { $0.count > 2 && $0[1] == "-m" ? $0[2] : Self.name($0[0]) } }
  var interpreters: [Interpreter] {
    calls.compactMap { Interpreter(line: $0[0]) }.filter { $0.package != nil }
  }
  var isOneProgram: Bool { ShellScript(text.utf8).isOneProgram }
  /// `exec` would end a longer line after its first command.
  var script: String { isOneProgram ? "exec " + text : text }
  var start: AppRecipe.Start { .installed(program: "/bin/sh", arguments: [.text("-c"), .text(script)]) }
  var shown: String { "\(origin), \(hasControls ? text.debugDescription : "`\(text)`")" }

  private var hasControls: Bool { text.unicodeScalars.contains { $0.properties.generalCategory == .control } }

  /// Why a node cannot run it.
  var flaw: String? {
    if hasControls { return "is not one line of text" }
    if calls.joined().contains("collectstatic") { return "runs collectstatic, but a release is read-only" }
    let tools: Set<String> = [
      "bun", "bundle", "cargo", "go", "npm", "npx", "pdm", "pip", "pip3", "pipenv", "pnpm", "poetry", "uv",
      "uvx", "yarn",
    ]
    return programs.first(where: tools.contains).map { "runs \($0), which nodes do not have" }
  }

  /// What may go wrong on a node without anyone noticing.
  var warnings: [String] {
    guard let words = ShellScript(text.utf8).uncheckedCommand, !hasControls else { return [] }
    return [
      "\(origin) goes on after a `;` even if `\(words.joined(separator: " "))` fails, and a release is read-only; "
        + "write `&&` for each `;` in the service, and move what writes files into a build step"
    ]
  }

  /// The line without its flaw, where leaving words out is enough.
  func mended(in project: AppProject) throws(CommandFailure) -> String? {
    // Of a script, its last command starts the server.
    let isScript: Bool = isOneProgram && project.files.contains(String(text.trimmingPrefix("./")))
    let line: String = isScript ? try project.lines(text).last ?? "" : text
    let rest: String = line.split(separator: #/&&|;|\n/#).filter { !$0.contains("collectstatic") }.map(
      \.stripped
    )
    .filter { !$0.isEmpty }.joined(separator: " && ")
    .replacing(
      #/(?:(?:uv|poetry|pipenv|pdm) +run|npx) +(?:--(?:frozen|locked|no-sync|no-dev)? +)*(?=\w)/#, with: "")
    return try StartLine(rest, of: origin, in: project).flaw == nil && !rest.isEmpty ? rest : nil
  }
}
