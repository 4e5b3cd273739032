internal import Bundles
internal import InstallerCalls

/// Warns if a package's account cannot write to a directory of the host, whose owner imagegen does not change.
final class StateAccessCheck: NodeCheck {
  func run() throws(InstallerError) {
    // A restore gives the directories to their services.
    guard !manifest.host.states.isEmpty, inspection.options.dataChoice != .restore else { return }
    let accounts = try Accounts(tree)
    let managedPaths =
      try DataDirectories(tree, active: active).paths.map { "/" + $0 } + inspection.options.adoptedDirectories
    for state in manifest.host.states where !managedPaths.contains("/" + state.path) {
      guard let path = try tree.resolved(state.path), let status = try tree.status(path),
        let user = state.user ?? queryUser(ofUnit: state.unit),
        let userID = accounts.owner(named: user)?.user, userID != 0
      else { continue }
      let writeBit: UInt32 =
        if userID == status.owner {
          0o200
        } else if accounts.members(ofGroup: status.group).contains(user) {
          0o020
        } else {
          0o002
        }
      guard status.mode & writeBit == 0 else { continue }
      inspection.warnings.append(
        InstallerError(
          .layout, "\(state.unit) runs as \(user), who cannot write to its state in /\(state.path)",
          help: "if that directory is for this service alone, run `chown -R \(user): /\(path)` on the node",
          unit: state.unit))
    }
  }

  /// Asks systemd which user a unit runs as. Returns `nil` if the node is not the running system.
  private func queryUser(ofUnit unit: String) -> String? {
    guard context.isRunningSystem else { return nil }
    return ServiceManager(calls: tree.calls, root: context.options.root).user(of: unit)
  }
}
