internal import Diagnostics
internal import ProgramSources

/// The files of a project that its recipe does not use, but that must not go unmentioned.
struct ProjectRemainder {
  let project: AppProject

  private static let locks: [String] = [
    "Cargo.lock", "Gemfile.lock", "Pipfile.lock", "bun.lock", "bun.lockb", "composer.lock", "conda-lock.yml",
    "deno.lock", "go.sum",
    "mix.lock", "npm-shrinkwrap.json", "package-lock.json", "pdm.lock", "pixi.lock", "pnpm-lock.yaml",
    "poetry.lock", "pylock.toml",
    "requirements-lock.txt", "requirements.lock", "uv.lock", "yarn.lock",
  ]

  /// Lock files that no step reads, and the versions that the project asks for.
  func note(in recipe: inout AppRecipe) throws(CommandFailure) {
    if case .container = recipe.start { return }
    let below: [String] = project.files.filter { Self.locks.contains(StartLine.name($0)) }
    let above: [String] = project.parents.flatMap { way in Self.locks.map { way + $0 } }.filter(
      project.canSee)
    let unread: [String] = (below + above).filter { $0 != recipe.lock }
    if !unread.isEmpty {
      recipe.notes.warnings.append(
        "no build step reads \(unread.abridged(to: 10)), so nodes do not get what is locked there; if the app needs that, see `imagegen explain files.NAME.build`"
      )
    }
    if let language = recipe.interpreter?.language {
      recipe.versions = try DeclaredVersion.all(of: language, in: project)
    }
  }

  /// Every user of a node could read them.
  func excludeSecrets(from recipe: inout AppRecipe) throws(CommandFailure) {
    if case .pages(.some) = recipe.start { return }
    for file in project.files {
      // A compiled program gets the files only in case it reads them, so the keys of its tests must not stop it.
      let start: [UInt8] = recipe.hasWorkingFiles ? try project.bytes(file, limit: SecretContent.length) : []
      guard let kind = SecretContent.kind(of: start, names: [StartLine.name(file)]) else { continue }
      recipe.excluded.append(file)
      recipe.notes.passedOver.append(
        "\(file), \(kind), which is in `exclude`; give the app what it needs of it in `environment` or `credentials`"
      )
    }
  }
}
