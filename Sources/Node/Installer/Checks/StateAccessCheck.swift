internal import Bundles
internal import InstallerCalls

/// Warns if a package's account cannot write to a directory of the host, whose owner imagegen does not change.
final class StateAccessCheck: NodeCheck {
  func run() throws(InstallerError) {
    // A restore gives the directories to their services.
    guard !manifest.host.states.isEmpty, inspection.options.dataChoice != .restore else { return }
    let accounts = try Accounts(tree)
    let managed =
      try DataDirectories(tree, active: active).paths.map { "/" + $0 } + inspection.options.adoptedDirectories
    for state in manifest.host.states where !managed.contains("/" + state.path) {
      guard let place = try tree.resolved(state.path), let status = try tree.status(place),
        let user = state.user ?? userOfPackage(state.unit), let id = accounts.owner(named: user)?.user,
        id != 0
      else { continue }
      let isInGroup = accounts.members(ofGroup: status.group).contains(user)
      let writeBit: UInt32 = id == status.owner ? 0o200 : isInGroup ? 0o020 : 0o002
      guard status.mode & writeBit == 0 else { continue }
      inspection.warnings.append(
        InstallerError(
          .layout, "\(state.unit) runs as \(user), who cannot write to its state in /\(state.path)",
          help: "if that directory is for this service alone, run `chown -R \(user): /\(place)` on the node"))
    }
  }

  private func userOfPackage(_ unit: String) -> String? {
    context.isRunningSystem
      ? ServiceManager(calls: tree.calls, root: context.options.root).user(of: unit) : nil
  }
}
