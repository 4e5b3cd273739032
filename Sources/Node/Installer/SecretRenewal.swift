internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// Other secrets under the active release: the same files once more, with new secrets beside them, and one switch.
extension Session {
  func renewSecrets() throws(Refusal) -> ExitCode {
    guard let old = try current() else { throw Refusal(.layout, "no release is installed") }
    try guardConfirmation()
    let brought = try SecretFolder.read(tree.calls, options.secrets ?? "", old.manifest)
    var renewed: [String: [UInt8]] = [:]
    for (path, bytes) in brought {
      // A file that no release brought is its owner's.
      if old.secrets.contains(path) {
        if try secret(path, of: old) != bytes { renewed[path] = bytes }
      } else if let found = try foreign(path) {
        guard found == bytes else {
          throw Refusal(
            rule: .foreignFile, "a file that does not come from a bundle is in the way", subject: path,
            help: "remove the file, or drop it from --from to keep it")
        }
      } else {
        renewed[path] = bytes
      }
    }
    guard !renewed.isEmpty else { return end([], [], .done) }
    var inspection = Inspection(self, current: old, brought: renewed)
    try asRefusal { () throws(NodeFailure) in try inspection.certificates(areRenewed: true) }
    let (checked, _) = tell(inspection.findings)
    guard checked == .done || checked == .waived else { return checked }

    // Whoever goes back later is to have them as well: the former ones may have ended.
    let previous = try asRefusal { () throws(NodeFailure) in try InstalledRelease.at(tree, Places.previous) }
    let isShared = previous.map { release in release.secrets.contains { renewed[$0] != nil } } ?? false
    let former =
      isShared
      ? try previous.map { release throws(Refusal) in
        try copy(of: release, with: renewed, earlier: release.earlier)
      } : nil
    let leaves = former?.release.id ?? previous?.id
    let earlier = try releases().dropFirst().map { $0.id == previous?.id ? leaves ?? $0.id : $0.id }
    let new = try copy(of: old, with: renewed, earlier: earlier, besides: leaves)
    try MadeFiles.rehearse(old.manifest, new.secrets, in: tree) { file throws(Refusal) in
      try asRefusal { () throws(NodeFailure) in
        try tree.read(Places.stored(file.path, in: old.id), limit: FileRecipe.limit)
      }
    }
    let wasSettled = activation.isSettled
    var switching = Switching(tree)
    do throws(Refusal) {
      try awaitConfirmation(of: new.release)
      try asRefusal { () throws(NodeFailure) in
        try switching.begin(old: old, new: new.release, stages: true, adopt: [], leaves: leaves)
      }
      try write(new, from: old)
      if let former, let previous { try write(former, from: previous) }
      try change(switching, from: old, to: new.release)
    } catch {
      throw undone(switching, old, error, wasSettled)
    }
    let restarts = new.release.change(from: old, in: tree).restarts
    let status = try activate(switching, from: old, to: new.release, leaves: leaves)
    return end(renewed.keys.sorted(), restarts, status)
  }

  private func end(_ changed: [String], _ restarts: [String], _ status: ExitCode) -> ExitCode {
    guard status == .done else { return status }
    if options.isJSON {
      console.result(.object(["changed": .strings(changed.map { "/" + $0 }), "restart": .strings(restarts)]))
    } else {
      if changed.isEmpty { console.result("nothing to change: the active release has these secrets") }
      for path in changed { console.result("changed /\(path)") }
      for unit in restarts { console.result("restarted \(unit)") }
    }
    return status
  }

  typealias Copy = (release: InstalledRelease, secrets: [Staging.StagedSecret])

  /// A release with other secrets, yet to be written.
  func copy(
    of release: InstalledRelease, with renewed: [String: [UInt8]], earlier: [String],
    besides other: String? = nil
  ) throws(Refusal) -> Copy {
    var secrets: [Staging.StagedSecret] = []
    for secret in release.manifest.secrets {
      var bytes = renewed[secret.path]
      if bytes == nil, release.secrets.contains(secret.path) {
        bytes = try self.secret(secret.path, of: release)
      }
      if let bytes { secrets.append(Staging.StagedSecret(secret: secret, bytes: bytes)) }
    }
    let id = try freeName(String(release.id.prefix(64)), besides: other)
    return (
      InstalledRelease(release, id: id, secrets: secrets.map { $0.secret.path }, earlier: earlier), secrets
    )
  }

  func write(_ copy: Copy, from release: InstalledRelease) throws(Refusal) {
    try Staging(
      tree: tree, source: .installed(release), release: copy.release,
      kept: KeptBlobs(tree, in: [release], digests), secrets: copy.secrets,
      makeAccounts: { _ in }, confinement: confinement
    ).run()
  }

  /// What is in a secret's place without a release: nothing may be, or this very content.
  private func foreign(_ path: String) throws(Refusal) -> [UInt8]? {
    let found = try asRefusal { () throws(NodeFailure) in
      for folder in Places.parents(path) where try tree.status(folder)?.kind != .directory {
        return nil as [UInt8]?
      }
      guard try tree.status(path) != nil else { return nil }
      return try tree.read(path, limit: SecretFolder.fileLimit)
    }
    return found
  }
}
