internal import Host

/// When servers last accepted connections, also those of earlier commands.
///
/// `ufw limit` refuses the sixth connection within 30 s, and each further attempt prolongs that. To ssh it looks like a
/// stopped sshd, so only the past tells whether waiting can help.
struct RecentConnections: Sendable {
  static let allowance = 5
  /// Seconds without an attempt that end a block.
  static let period = 31

  private let directory: String
  private let owner: UInt32

  init(_ files: ClientFiles) {
    owner = (try? HostFile.status(files.directory))?.owner ?? 0
    directory = "\(ClientFiles.runtimeDirectory)/imagegen-connections-\(owner)"
  }

  /// For each connection that still counts, the oldest first: for how many more milliseconds it does.
  func remaining(to server: String) -> [Int] {
    let now = HostClock.milliseconds
    return times(of: server).map { $0 + Self.period * 1000 - now }
  }

  func add(_ server: String) {
    try? HostFile.makeDirectories(directory, mode: 0o700)
    guard let path = path(of: server) else { return }
    let text = (times(of: server).suffix(Self.allowance) + [HostClock.milliseconds]).map { "\($0)\n" }
      .joined()
    try? HostFile.write(Array(text.utf8), to: path, mode: 0o600)
  }

  private func times(of server: String) -> [Int] {
    let bytes = path(of: server).flatMap { try? HostFile.read($0, limit: 1 << 16) } ?? []
    let now = HostClock.milliseconds
    return bytes.textLines.compactMap { Int($0) }.filter { $0 <= now && $0 > now - Self.period * 1000 }
  }

  /// `nil` if another account has taken the directory's name.
  private func path(of server: String) -> String? {
    guard let status = try? HostFile.status(directory), status.kind == .directory, status.owner == owner
    else { return nil }
    return "\(directory)/\(server.replacing("/", with: "-"))"
  }
}
