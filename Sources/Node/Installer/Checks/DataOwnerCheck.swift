internal import Bundles
internal import InstallerCalls

/// Checks that the release gives no data of the host another owner or mode.
final class DataOwnerCheck: NodeCheck {
  func run() throws(InstallerError) {
    let directories = DataDirectory.all(of: manifest) { inspection.texts[$0] }.filter { $0.isTaken }
    guard !directories.isEmpty else { return }
    let record = try DataDirectories(tree, active: active, adopted: inspection.options.claimableDirectories)
    let accounts = try Accounts(tree)
    for directory in directories {
      guard let status = try record.statusIfEndangered(directory, by: manifest, accounts: accounts) else {
        continue
      }
      let owner = accounts.name(ofUser: status.owner) ?? "\(status.owner)"
      let mode = String(status.mode, radix: 8)
      let newOwner = directory.user ?? "a dynamic user"
      let newMode = String(directory.mode ?? status.mode, radix: 8)
      addFinding(
        .foreignData,
        "this data of \(owner) has mode \(mode), and would go to \(newOwner) with mode \(newMode)",
        subject: directory.path,
        help: "set `user: \(owner)`, and name the directory in `writes` instead of `state`")
    }
  }
}
