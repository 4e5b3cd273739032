internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// Makes the files of a release that have a `FileRecipe`.
struct MadeFiles {
  let tree: NodeTree
  let release: InstalledRelease

  /// - Parameter isFinal: No process that may write the file runs, and nothing makes it once more before one starts.
  func make(_ paths: [String], isFinal: Bool = false) throws(Refusal) {
    guard !paths.isEmpty else { return }
    let orders: OverwrittenLines = OverwrittenLines(tree: tree)
    let accounts: Accounts = try Staging.accounts(tree)
    for path in paths {
      let (text, former): ([UInt8]?, [UInt8]?) = try asRefusal { () throws(NodeFailure) in
        (
          try tree.read(Places.stored(FileRecipe.path(of: path), in: release.id), limit: FileRecipe.limit),
          try tree.find(path)?.kind == .file ? try tree.read(path, limit: FileRecipe.limit) : nil
        )
      }
      let recipe: FileRecipe = try Self.recipe(text, of: path)
      let (source, overwritten) = try asRefusal { () throws(NodeFailure) in
        try orders.apply(to: former, at: path)
      }
      let content: [UInt8] = try Self.content(recipe, of: path, replacing: source, overwriting: overwritten) {
        secret in
        release.secrets.contains(secret) ? release.text(of: secret, in: tree) : Self.foreign(secret, in: tree)
      }
      guard let owner = accounts.owner(recipe.owner) else {
        throw Refusal(rule: .account, "no user named \(recipe.owner)", subject: path)
      }
      try asRefusal { () throws(NodeFailure) in
        if content == former, let status = try tree.status(path), status.owner == owner.user,
          status.mode == UInt32(recipe.mode)
        {
          return
        }
        try tree.makeFolders(Places.parent(path))
        try tree.replace(path, with: content, mode: UInt32(recipe.mode), owner: owner)
      }
      if isFinal { try asRefusal { () throws(NodeFailure) in try orders.finish(path) } }
    }
  }

  /// Refuses a release whose files could not be made with its secrets, before anything is written.
  static func rehearse(
    _ manifest: BundleManifest, _ secrets: [Staging.StagedSecret], in tree: NodeTree,
    text: (BundleManifest.File) throws(Refusal) -> [UInt8]?
  ) throws(Refusal) {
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

  private static func recipe(_ bytes: [UInt8]?, of path: String) throws(Refusal) -> FileRecipe {
    guard let recipe = FileRecipe(reading: bytes ?? []) else {
      throw Refusal(.malformed, "the release has no valid recipe for this file", subject: "/" + path)
    }
    return recipe
  }

  private static func content(
    _ recipe: FileRecipe, of path: String, replacing former: [UInt8]?, overwriting overwritten: [String] = [],
    read: (String) -> [UInt8]?
  ) throws(Refusal) -> [UInt8] {
    do throws(FileRecipe.Flaw) {
      return try recipe.content(replacing: former, overwriting: overwritten, read: read)
    } catch {
      throw Refusal(
        rule: .unfitSecret, "the secret /\(error.secret) \(error.reason)", subject: "/" + path,
        help: "store another value, or give the program the secret's path")
    }
  }

  /// A secret that no release has brought.
  private static func foreign(_ path: String, in tree: NodeTree) -> [UInt8]? {
    lenient { () throws(NodeFailure) -> [UInt8]? in
      guard let place = try tree.resolved(path) else { return nil }
      return try tree.read(place, limit: SecretFolder.fileLimit)
    } ?? nil
  }
}
