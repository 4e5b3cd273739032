internal import Host

/// The entries of an app's profile that ship its files, with their build steps.
struct AppFiles {
  let recipe: AppRecipe
  /// The app's directory, as a profile has it.
  let source: String
  /// Where nodes have it.
  let home: String
  /// What each step has to be told of the hosts.
  private let preamble: [String]

  init(of program: AppProgram, in fleet: NewFleet, systems: [HostSystem]) {
    (recipe, home) = (program.recipe, "/opt/" + fleet.name)
    source = ProfileText.scalar(WorkingFolder.way(from: HostFile.real(fleet.folder), to: program.directory))
    preamble = program.recipe.interpreter?.language == .python ? systems.compactMap(\.pythonLine) : []
  }

  /// The key `exclude` between two texts; nothing if no file is excluded.
  func exclusion(after start: String, before end: String = "") -> String {
    let paths: String = recipe.excluded.map(ProfileText.scalar).joined(separator: ", ")
    return paths.isEmpty ? "" : "\(start)exclude: [\(paths)]\(end)"
  }

  /// The entry of `files` for what git tracks.
  func tracked(at path: String) -> String {
    "  app: {source: \(source), path: \(path)\(exclusion(after: ", "))}\n"
  }

  /// The entries of `files` for what steps make beside that.
  var built: String {
    let entries: [String?] = [
      recipe.translation.map { entry("built", $0, at: $0.output) },
      recipe.libraries.map { entry("libraries", $0.step, at: $0.step.output) },
      recipe.staticFiles.map { entry("static", $0.step, at: $0.directory) },
    ]
    return entries.compactMap(\.self).joined()
  }

  /// The variables with which the app finds them.
  var searchPaths: [(String, String)] {
    let modules: [String] = recipe.modules.map { home + "/" + $0 }
    let programs: [String] =
      recipe.libraries.map {
        [home + "/" + $0.programs, "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"]
      } ?? []
    let lists: [(String, [String])] = [("PATH", programs), ("PYTHONPATH", modules)]
    return lists.filter { !$1.isEmpty }.map { ($0, $1.joined(separator: ":")) }
  }

  func text(of step: AppRecipe.Step) -> String {
    let lines: [Substring] = (preamble + step.script).flatMap { $0.split(separator: "\n") }
    return """
          build:
            command:
              - sh
              - -ec
              - |
      \(lines.map { "          \($0)" }.joined(separator: "\n"))
            output: \(ProfileText.scalar(step.output))
            inputs: repository

      """
  }

  private func entry(_ name: String, _ step: AppRecipe.Step, at path: String) -> String {
    "  \(name):\n    source: \(source)\n    path: \(ProfileText.scalar(home + "/" + path))\n" + text(of: step)
  }
}
