internal import Bundles
internal import InstallerCalls

/// Makes the files of a release that have a `FileRecipe`.
struct RenderedFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// - Parameter isFinal: No process that may write the file runs, and nothing makes it once more before one starts.
  func render(_ paths: [String], isFinal: Bool = false) throws(InstallerError) {
    guard !paths.isEmpty else { return }
    let orders: OverwrittenLines = OverwrittenLines(tree: tree)
    let accounts: Accounts = try Accounts(tree)
    for path in paths {
      let text = try tree.read(
        NodePaths.stored(FileRecipe.path(of: path), in: release.id), limit: FileRecipe.limit)
      let former = try tree.find(path)?.kind == .file ? try tree.read(path, limit: FileRecipe.limit) : nil
      let recipe: FileRecipe = try Self.recipe(text, of: path)
      let (source, overwritten) = try orders.apply(to: former, at: path)
      let content: [UInt8] = try Self.content(recipe, of: path, replacing: source, overwriting: overwritten) {
        secret in
        release.secrets.contains(secret)
          ? release.readFile(at: secret, in: tree) : Self.foreign(secret, in: tree)
      }
      guard let owner = accounts.owner(named: recipe.owner) else {
        throw InstallerError(rule: .account, "no user named \(recipe.owner)", subject: path)
      }
      let unchangedFile = content == former ? try tree.status(path) : nil
      if unchangedFile?.owner != owner.user || unchangedFile?.mode != UInt32(recipe.mode) {
        try tree.makeDirectories(NodePaths.parent(of: path))
        try tree.replace(path, with: content, mode: UInt32(recipe.mode), owner: owner)
      }
      if isFinal { try orders.finish(path) }
    }
  }

  /// Refuses a release whose files could not be made with its secrets, before anything is written.
  static func validate(
    _ manifest: BundleManifest, secrets: [StagedSecret], in tree: NodeTree,
    text: (BundleManifest.File) throws(InstallerError) -> [UInt8]?
  ) throws(InstallerError) {
    for path in manifest.host.madeFiles {
      var bytes: [UInt8]?
      if let file = manifest.files.first(where: { $0.path == FileRecipe.path(of: path) }) {
        bytes = try text(file)
      }
      _ = try content(try recipe(bytes, of: path), of: path, replacing: nil) { secret in
        secrets.first { $0.secret.path == secret }?.bytes ?? foreign(secret, in: tree)
      }
    }
  }

  private static func recipe(_ bytes: [UInt8]?, of path: String) throws(InstallerError) -> FileRecipe {
    guard let recipe = FileRecipe(reading: bytes ?? []) else {
      throw InstallerError(.malformed, "the release has no valid recipe for this file", subject: "/" + path)
    }
    return recipe
  }

  private static func content(
    _ recipe: FileRecipe, of path: String, replacing former: [UInt8]?, overwriting overwritten: [String] = [],
    read: (String) -> [UInt8]?
  ) throws(InstallerError) -> [UInt8] {
    do throws(FileRecipe.Flaw) {
      return try recipe.content(replacing: former, overwriting: overwritten, read: read)
    } catch {
      throw InstallerError(
        rule: .unfitSecret, "the secret /\(error.secret) \(error.reason)", subject: "/" + path,
        help: "store another value, or give the program the secret's path")
    }
  }

  /// A secret that no release has brought.
  private static func foreign(_ path: String, in tree: NodeTree) -> [UInt8]? {
    ignoringIOErrors { () throws(InstallerError) -> [UInt8]? in
      guard let place = try tree.resolved(path) else { return nil }
      return try tree.read(place, limit: SecretDirectory.fileSizeLimit)
    } ?? nil
  }
}
