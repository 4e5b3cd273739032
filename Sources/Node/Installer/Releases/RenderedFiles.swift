internal import Bundles
internal import InstallerCalls

/// Writes the files of a release that are rendered on the node from secrets and a template, their *recipe*.
struct RenderedFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// Throws if a file of the manifest could not be rendered with the given secrets. It writes nothing.
  static func validate(
    _ manifest: BundleManifest, secrets: [StagedSecret], in tree: NodeTree,
    readFile: (BundleManifest.File) throws(InstallerError) -> [UInt8]?
  ) throws(InstallerError) {
    for path in manifest.host.madeFiles {
      var recipeBytes: [UInt8]?
      if let file = manifest.files.first(where: { $0.path == FileRecipe.path(of: path) }) {
        recipeBytes = try readFile(file)
      }
      let recipe = try parseRecipe(recipeBytes, for: path)
      _ = try makeContent(from: recipe, for: path, replacing: nil) { secretPath in
        secrets.first { $0.secret.path == secretPath }?.bytes ?? readHostSecret(at: secretPath, in: tree)
      }
    }
  }

  /// Renders the files at the given paths from their recipes, and writes those that have changed.
  ///
  /// Set `isFinal` if no process that may write a file is running, and nothing renders it again before one starts. That
  /// finishes its pending `OverwrittenLines`.
  func render(_ paths: [String], isFinal: Bool = false) throws(InstallerError) {
    guard !paths.isEmpty else { return }
    let accounts = try Accounts(tree)
    for path in paths {
      try renderFile(at: path, accounts: accounts)
      if isFinal { try OverwrittenLines(tree: tree).markFinished(for: path) }
    }
  }

  /// Renders one file, and writes it unless it already has the right content, owner and mode.
  private func renderFile(at path: String, accounts: Accounts) throws(InstallerError) {
    let recipePath = NodePaths.stored(FileRecipe.path(of: path), in: release.id)
    let recipeBytes = try tree.read(recipePath, limit: FileRecipe.limit)
    let currentContent = try tree.find(path)?.kind == .file ? tree.read(path, limit: FileRecipe.limit) : nil
    let recipe = try Self.parseRecipe(recipeBytes, for: path)
    let input = try OverwrittenLines(tree: tree).readRenderingInput(for: path, currentContent: currentContent)
    let content = try Self.makeContent(
      from: recipe, for: path, replacing: input.content, overwriting: input.overwrittenEntries,
      readSecret: { readSecret(at: $0) })
    let owner = try accounts.requireOwner(named: recipe.owner, group: recipe.group, of: path)
    if content == currentContent, let status = try tree.status(path), status.owner == owner.user,
      status.group == owner.group, status.mode == UInt32(recipe.mode)
    {
      return
    }
    try tree.makeDirectories(NodePaths.parent(of: path))
    try tree.replace(path, with: content, mode: UInt32(recipe.mode), owner: owner)
  }

  /// Reads a secret from the release, or from the host if the release does not store it. Returns `nil` on failure.
  private func readSecret(at path: String) -> [UInt8]? {
    guard release.secrets.contains(path) else { return Self.readHostSecret(at: path, in: tree) }
    return release.readFileIfPossible(at: path, in: tree)
  }

  /// Parses the recipe of the file at a path, and throws if it is missing or invalid.
  private static func parseRecipe(_ bytes: [UInt8]?, for path: String) throws(InstallerError) -> FileRecipe {
    guard let recipe = FileRecipe(reading: bytes ?? []) else {
      throw InstallerError(.malformed, "the release has no valid recipe for this file", subject: "/" + path)
    }
    return recipe
  }

  /// Returns a recipe's text with its secrets and kept lines filled in. Throws if a secret is missing or unsuitable.
  private static func makeContent(
    from recipe: FileRecipe, for path: String, replacing currentContent: [UInt8]?,
    overwriting overwrittenEntries: [String] = [], readSecret: (String) -> [UInt8]?
  ) throws(InstallerError) -> [UInt8] {
    do throws(FileRecipe.Flaw) {
      return try recipe.content(replacing: currentContent, overwriting: overwrittenEntries, read: readSecret)
    } catch {
      throw InstallerError(
        rule: .unfitSecret, "the secret /\(error.secret) \(error.reason)", subject: "/" + path,
        help: "store another value, or give the program the secret's path")
    }
  }

  /// Reads a secret that no release has delivered from its path on the host. Returns `nil` on failure.
  private static func readHostSecret(at path: String, in tree: NodeTree) -> [UInt8]? {
    ignoringIOErrors { () throws(InstallerError) -> [UInt8]? in
      guard let resolvedPath = try tree.resolved(path) else { return nil }
      return try tree.read(resolvedPath, limit: SecretDirectory.fileSizeLimit)
    } ?? nil
  }
}
