internal import Host
internal import Synchronization

/// The name under which a rollout holds its leases: who runs it, where, and a random part.
///
/// It is kept in `out/.deploy/FLEET/lease-PID` while the rollout runs. The next rollout inherits the name of
/// one whose process has died, so an operator never waits for their own lease.
final class RunName: Sendable {
  private static let filePrefix: String = "lease-"
  private static let fileSizeLimit: Int = 4096
  private static let accountLengthLimit: Int = 180
  private static let visibleASCII: ClosedRange<UInt8> = UInt8(ascii: "!")...UInt8(ascii: "~")
  /// The numbers with eight hexadecimal digits.
  private static let suffixRange: ClosedRange<UInt32> = 0x1000_0000 ... .max

  let text: String
  private let directory: String
  /// The path of the file that a dead process has left behind, until it is claimed.
  private let inheritedPath: Mutex<String?>

  private var fileName: String { "\(Self.filePrefix)\(HostMachine.process)" }
  private var path: String { "\(directory)/\(fileName)" }

  /// Inherits the name that a dead run of this account has left in the directory, or generates a new one.
  init(in directory: String) {
    self.directory = directory
    let account = Checkout.account.utf8.filter { Self.visibleASCII.contains($0) }.prefix(
      Self.accountLengthLimit)
    let namePrefix = String(decoding: account, as: UTF8.self) + "/"
    let abandonedPath = Self.findAbandonedFile(in: directory, namePrefix: namePrefix)
    inheritedPath = Mutex(abandonedPath)
    text =
      abandonedPath.flatMap(Self.readName) ?? namePrefix
      + String(UInt32.random(in: Self.suffixRange), radix: 16)
  }

  /// Stores the run's name in this process's `lease-PID` file. If two processes inherit a dead run's file, only one can
  /// rename it, and the other throws.
  func claim() throws(HostError) {
    if let abandonedPath = inheritedPath.withLock({ $0.take() }) {
      try HostFile.rename(abandonedPath, to: path)
    } else {
      try HostFile.makeDirectories(directory, mode: 0o755)
      try HostFolder(directory).replace(fileName, with: Array(text.utf8), mode: 0o644)
    }
  }

  /// Removes this process's `lease-PID` file, ignoring errors. Call it once no node is locked under this run's name.
  func removeFile() { try? HostFile.removeTree(path) }

  /// Returns the path of a file whose process has died, and whose stored name starts with the prefix.
  private static func findAbandonedFile(in directory: String, namePrefix: String) -> String? {
    for entry in (try? HostFile.list(directory)) ?? [] where entry.name.hasPrefix(filePrefix) {
      let path = "\(directory)/\(entry.name)"
      guard readName(at: path)?.hasPrefix(namePrefix) == true else { continue }
      let processID = entry.name.dropFirst(filePrefix.count)
      if (try? HostFile.status("/proc/\(processID)")) == nil { return path }
    }
    return nil
  }

  /// Reads the name in a file. Returns `nil` on any error, because the file is only a cache: without it, the
  /// run takes a new name and the old leases expire.
  private static func readName(at path: String) -> String? {
    try? StoredRecord(path: path).read { bytes in
      bytes.count <= fileSizeLimit ? String(decoding: bytes, as: UTF8.self) : nil
    }
  }
}
