internal import BootImages
internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission

/// Compares the shim and GRUB of this host's packages with those that a root served before a publication.
struct LoaderComparison {
  private static let upgradePackages: String = "run `apt-get install shim-signed grub-efi-amd64-signed`"

  private let view: RootView
  /// The machines that boot GRUB after the publication, beginning with those that it names.
  private let machines: [BootMachine]
  /// Whether the publication replaces the root's shim and GRUB.
  private let isRenewal: Bool
  /// The value of `--to`, as a word of a shell.
  private let location: String

  /// - Parameter view: The root before the publication.
  init(for request: PublishRequest, publishing edition: Edition, over view: RootView) {
    self.view = view
    location = shellWord(request.root)
    isRenewal = request.usesGRUB && (!view.rights.isLimited || view.plan.loaders.isEmpty)
    let loaders = PublishedLoaders(of: request.resetsLoaders ? BootPlan() : view.plan)
    let names = Set(edition.machines.map(\.identity))
    let others = view.plan.machines.filter { !names.contains($0.identity) }
    machines = (edition.machines.map(loaders.apply) + others).filter(\.bootsByGRUB)
  }

  /// Returns the warnings. Call this after all other requests, as a failed read ends the connection to a remote root.
  nonisolated(nonsending) func report(readingFrom root: any RootAccess) async -> Report {
    guard let renewal = machines.offerToRenewLoaders(at: location) else { return Report() }
    var report = Report()
    do throws(CommandFailure) {
      let installed = try SignedChain.installedLoaders()
      if let finding = try await compare(installed, with: root, renewal: renewal) { report.add(finding) }
      if isRenewal, let finding = checkMokManager(in: installed) { report.add(finding) }
    } catch {
      report.add(
        Diagnostic(
          LoaderRules.outdated,
          "cannot compare the installed boot loaders with the published ones: \(error.message)",
          at: nil, help: error.help ?? "make the file readable, and publish again"))
    }
    return report
  }

  private nonisolated(nonsending) func compare(
    _ installed: [String: [UInt8]], with root: any RootAccess, renewal: OfferedCommand
  ) async throws(CommandFailure) -> Diagnostic? {
    let changed = installed.filter { name, bytes in
      view.plan.loaders[name]?.digest != SHA256.digest(of: bytes)
    }.keys.sorted()
    guard !changed.isEmpty else { return nil }
    let difference = "the PXE directory does not have this host's version of \(changed.abridged())"
    guard isRenewal || !view.rights.isLimited else {
      return Diagnostic(
        LoaderRules.outdated, difference, at: nil,
        help: "publish with an operator's key, which shows how to renew the boot loaders safely")
    }
    var former: [String: [UInt8]] = [:]
    for name in [GRUBTree.shim, GRUBTree.program] {
      guard let file = view.plan.loaders[name] else { continue }
      former[name] =
        if let bytes = installed[name], !changed.contains(name) { bytes } else { try await root.read(file) }
    }
    let (old, new) = (LoaderPair(former), LoaderPair(former.merging(installed) { $1 }))
    let revoked = new.programs(revokedBy: [old.shim, new.shim])
    if !revoked.isEmpty {
      let shim =
        new.programs(revokedBy: [new.shim]).isEmpty ? "the shim that was published before" : "its shim"
      return Diagnostic(
        LoaderRules.revoked,
        "this host's \(revoked.abridged()) \(revoked.count == 1 ? "is" : "are") revoked by \(shim)"
          + (isRenewal
            ? "" : ", so the PXE directory's boot loaders cannot be renewed"),
        at: nil, help: "\(Self.upgradePackages), and then `\(renewal)`")
    }
    let fleets = Set(machines.map(\.fleet.description)).sorted()
    let upgrade = "upgrade the nodes first with `\(OfferedCommand(.upgrade, fleets))`"
    let risk = "shim revokes older boot loaders, which the nodes may still have on their disks"
    switch (isRenewal, !former.isEmpty && new.mayRevoke(old)) {
    case (true, false): return nil
    case (true, true):
      return Diagnostic(
        LoaderRules.revokesDisks, "the new \(risk)", at: nil,
        help: "\(upgrade), before any of them restarts")
    case (false, false):
      return Diagnostic(
        LoaderRules.outdated, difference, at: nil, help: "run `\(renewal)`, which renews them for all nodes")
    case (false, true):
      return Diagnostic(
        LoaderRules.outdated, "\(difference); this host's \(risk)", at: nil,
        help: "\(upgrade), and directly afterwards run `\(renewal)`")
    }
  }

  private func checkMokManager(in installed: [String: [UInt8]]) -> Diagnostic? {
    guard installed[GRUBTree.mokManager] == nil else { return nil }
    return Diagnostic(
      LoaderRules.outdated,
      "\(GRUBTree.mokManager), which shim needs after `mokutil --import`, is not published: this host does not have it",
      at: nil, help: "run `apt-get install shim-helpers-amd64-signed`, and publish with --grub again")
  }
}

extension [BootMachine] {
  /// Returns the command that renews shim and GRUB without changing any machine's loader, or `nil` if none boots GRUB.
  func offerToRenewLoaders(at location: String) -> OfferedCommand? {
    let candidates = filter(\.bootsByGRUB)
    guard let machine = candidates.first(where: \.unified.isEmpty) ?? candidates.first else { return nil }
    let unifiedOptions =
      machine.unified.isEmpty ? [] : ["--uki", "--sign-key", "KEY", "--sign-cert", "CERTIFICATE"]
    return OfferedCommand(.publish, [machine.identity, "--grub", "--to", location] + unifiedOptions)
  }
}
