internal import Host
internal import Synchronization

/// The name under which a rollout holds its leases: who runs it, where, and a random part.
///
/// It is kept in `out/.deploy/FLEET/lease-PID` while the rollout runs. The next rollout takes over the name of one that has
/// died, so an operator never waits for a lease of their own.
final class RunName: Sendable {
  private static let sizeLimit: Int = 4096

  let text: String
  private let directory: String
  /// The file of the rollout that has died, until it is claimed.
  private let inherited: Mutex<String?>
  private var path: String { "\(directory)/lease-\(HostMachine.process)" }

  init(in directory: String) {
    self.directory = directory
    // The file is only a cache: without it, the run takes a new name and the old leases expire.
    let read = { (path: String) in
      try? StoredRecord(path: path).read {
        $0.count <= Self.sizeLimit ? String(decoding: $0, as: UTF8.self) : nil
      }
    }
    let owner =
      String(decoding: Checkout.account.utf8.filter { $0 > 32 && $0 < 127 }.prefix(180), as: UTF8.self) + "/"
    let file: String? = ((try? HostFile.list(directory)) ?? []).map(\.name).first { name in
      name.hasPrefix("lease-") && read("\(directory)/\(name)")?.hasPrefix(owner) == true
        && (try? HostFile.status("/proc/\(name.dropFirst(6))")) == nil
    }.map { "\(directory)/\($0)" }
    inherited = Mutex(file)
    text = file.flatMap(read) ?? owner + String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
  }

  /// Makes the name this process's own. Of two processes that inherit it, the rename lets one win.
  func claim() throws(HostError) {
    if let file = inherited.withLock({ $0.take() }) { return try HostFile.rename(file, to: path) }
    try HostFile.makeDirectories(directory, mode: 0o755)
    try HostFolder(directory).replace("lease-\(HostMachine.process)", with: Array(text.utf8), mode: 0o644)
  }

  /// For when no node has a lease of this name any more.
  func removeFile() { try? HostFile.removeTree(path) }
}
