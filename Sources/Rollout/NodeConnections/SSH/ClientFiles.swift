internal import Encodings
internal import Host

/// A directory of one run: ssh's configuration, the pins, and the sockets of its connections.
struct ClientFiles: Sendable {
  /// A file for `ssh -F`, which ssh passes on to jump hosts. The settings of nodes are on the command line, which it does not.
  enum Configuration: String {
    /// The operator's and the system's, as a plain `ssh` reads them.
    case personal
    /// Never asks, and knows the pins.
    case batch
    /// The same, with one connection to each jump host.
    case shared
  }

  /// Has no character that means something to ssh, Nix or a shell.
  let directory: String
  private let knownHosts: String

  /// A copy: ssh would expand `%` and `${` in the path of the original.
  var pins: String { directory + "/pins" }

  init(hosts: [RemoteHost], knownHosts: String) throws(HostError) {
    self.knownHosts = knownHosts
    directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-ssh", in: Self.runtimeDirectory)
    do throws(HostError) {
      try readPins()
      for (configuration, text) in texts(hosts) {
        try HostFile.write(Array(text.utf8), to: path(configuration), mode: 0o600)
      }
    } catch {
      try? HostFile.removeTree(directory)
      throw error
    }
  }

  static var runtimeDirectory: String {
    // The path of a socket has at most 107 bytes, and ssh needs 58 for its name.
    guard let path = HostEnvironment.value("XDG_RUNTIME_DIR"), path.utf8.count <= 28, path.hasPrefix("/"),
      shellWord(path) == path, !path.contains("%"), (try? HostFile.list(path)) != nil
    else { return "/tmp" }
    return path
  }

  func path(_ configuration: Configuration) -> String { "\(directory)/\(configuration.rawValue)" }

  func readPins() throws(HostError) {
    var text = ""
    if try HostFile.status(knownHosts) != nil {
      let bytes = try HostFile.read(knownHosts, limit: 16 << 20)
      text = String(decoding: bytes.removingByteOrderMark(), as: UTF8.self)
    }
    // ssh would trust both sides.
    guard !text.split(whereSeparator: \.isNewline).contains(where: { $0.hasPrefix("<<<<<<<") }) else {
      throw HostError(
        operation: "use host keys between git's conflict markers in", path: knownHosts, errno: 22)
    }
    try HostFile.write(Array(text.utf8), to: pins, mode: 0o600)
  }

  /// The first value of a keyword wins, so what follows the operator's files is a default.
  private func texts(_ hosts: [RemoteHost]) -> [Configuration: String] {
    let personal = "Include ~/.ssh/config\nInclude /etc/ssh/ssh_config\n"
    // A node may be the jump host of others.
    let nodes = hosts.filter { $0.port == nil && $0.jump == nil }.map { host in
      """
      Host \(host.destination)
        User \(host.user)
        HostKeyAlias \(host.destination)
        UserKnownHostsFile \(pins)
        StrictHostKeyChecking yes
        UpdateHostKeys no

      """
    }
    let batch = """
      \(nodes.joined())Host *
        BatchMode yes
        LogLevel INFO
      \(personal)Host *
        GlobalKnownHostsFile /etc/ssh/ssh_known_hosts /etc/ssh/ssh_known_hosts2 \(pins)
        ConnectTimeout \(Endpoint.connectSeconds)
        ServerAliveInterval 5
        ServerAliveCountMax 3

      """
    let sharing = "  ControlMaster auto\n  ControlPath \(directory)/%C\n  ControlPersist 60\n"
    return [.personal: personal, .batch: batch, .shared: batch + sharing]
  }
}
