/// What no file of a repository says for certain.
enum AppQuestions {
  static func lines(of recipe: AppRecipe, settings: AppSettings, service: String) -> [String] {
    if case .pages = recipe.start { return [] }
    var lines: [String] = [
      "which variables and which database it needs: `environment`, with `credentials` for secrets",
      "where it writes, as nothing stays but its `state`",
    ]
    if !recipe.takesSocket {
      lines.append(
        "whether it listens on $PORT; if it has a port of its own, write that for \(settings.port) in `ports`"
      )
    }
    if let domain = settings.domain {
      lines.append("which host names it allows; \(domain) has to be one, also for `health.ready`")
    } else {
      lines.append(
        "which host names it allows; unless localhost is one, set `Host` in `health.ready.headers`")
    }
    lines.append("whether it has a debug mode, which `environment` or its settings have to turn off")
    let given: [String] =
      [AppSettings.portVariable] + settings.secrets.map(\.variable) + (settings.hasBackup ? ["DATA"] : [])
    let missing: [String] = recipe.notes.variables.filter { !given.contains($0) }
    if !missing.isEmpty {
      lines.append(
        "the values for `environment` that its settings read without a default: "
          + missing.joined(separator: ", "))
    }
    return ["init cannot know this of the app; the keys are those of \(service):"]
      + (lines + recipe.notes.unknown).map { "- " + $0 }
  }
}
