internal import Diagnostics
internal import Encodings

/// The file that decides which libraries a Python project gets.
struct PythonRequirements {
  /// Relative to the app.
  let source: String
  /// Prints it as a requirements file; `nil` if the installer reads it as it is.
  var export: String?
  /// The way to the directory from which the paths in that list start.
  var workspace: String = ""
  /// Whether the export passes although the lock is older than pyproject.toml.
  var mayBeOutdated: Bool = false

  /// - Parameter programs: What the app runs. One of them may be a script of the project itself.
  static func forUV(of project: AppProject, programs: [String]) throws(CommandFailure) -> Self? {
    let outline: TOMLOutline = try TOMLOutline("pyproject.toml", in: project)
    let isInstalled: Bool = programs.contains { outline.has("project.scripts." + $0) }
    for way in [""] + project.parents where outline.has("project") && project.canSee(way + "uv.lock") {
      let isWorkspace: Bool = try TOMLOutline(way + "pyproject.toml", in: project).has("tool.uv.workspace")
      guard way.isEmpty || isWorkspace else { continue }
      return Self(
        source: way + "uv.lock",
        export: "uv export --frozen --no-dev --no-editable" + (isInstalled ? "" : " --no-emit-project"),
        workspace: way, mayBeOutdated: true)
    }
    let exports: [(lock: String, package: String, words: [String])] = [
      ("poetry.lock", "--with poetry-plugin-export ", ["poetry", "export"]),
      ("Pipfile.lock", "", ["pipenv", "requirements"]), ("pdm.lock", "", ["pdm", "export", "--prod"]),
    ]
    if let (lock, package, words) = exports.first(where: { project.has($0.lock) }) {
      let isAtHand: Bool = (try? project.ask(words + ["--help"])) != nil
      return Self(
        source: lock,
        export: (isAtHand ? "" : "uv tool run --quiet " + package) + words.joined(separator: " "))
    }
    if let list = list(of: project) { return list }
    guard outline.has("project") else { return nil }
    return Self(source: "pyproject.toml", export: isInstalled ? "echo ." : nil)
  }

  static func forPip(of project: AppProject) throws(CommandFailure) -> Self? {
    if let list = list(of: project) { return list }
    guard try TOMLOutline("pyproject.toml", in: project).has("project") else { return nil }
    let code: String =
      #"import tomllib; print(*tomllib.load(open("pyproject.toml", "rb"))["project"].get("dependencies", []), sep="\n")"#
    _ = try project.ask(
      ["python3", "-c", code],
      help:
        "install uv, or write a requirements.txt; reading the [project] of pyproject.toml takes Python 3.11")
    return Self(source: "pyproject.toml", export: "python3 -c " + shellWord(code))
  }

  private static func list(of project: AppProject) -> Self? {
    ["requirements.txt", "requirements/production.txt", "requirements/prod.txt"].first(where: project.canSee)
      .map { Self(source: $0) }
  }
}
