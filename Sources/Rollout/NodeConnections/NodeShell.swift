internal import Encodings
public import Host

/// Runs commands on nodes through ssh(1), with the host keys that are pinned for the fleet and no others.
///
/// Commands of one node share a connection. What has to prove that a node can still be reached asks for a fresh one: a
/// shared connection hides a stopped sshd and a changed host key.
public struct NodeShell: Sendable {
  /// Which connection a command takes.
  public enum Route: Sendable {
    /// One that may be open already.
    case shared
    /// One of its own.
    case fresh
  }

  /// A directory of this run alone: the configuration, and the sockets of shared connections.
  public let directory: String
  private let knownHosts: String
  private var configuration: String { directory + "/config" }

  /// Writes the configuration.
  ///
  /// - Parameter knownHosts: The file with the pinned host keys.
  public init(hosts: [RemoteHost], knownHosts: String) throws(HostError) {
    self.knownHosts = knownHosts
    // The path of a socket has at most 108 bytes.
    let base = HostEnvironment.value("XDG_RUNTIME_DIR") ?? "/tmp"
    directory = try HostFile.makeTemporaryDirectory(
      prefix: "imagegen-ssh", in: base.utf8.count > 40 ? "/tmp" : base)
    let text = Self.configuration(hosts: hosts, knownHosts: knownHosts, sockets: directory)
    try HostFile.write(Array(text.utf8), to: configuration, mode: 0o600)
  }

  /// Ends shared connections and removes the directory.
  public func close() async {
    for socket in (try? HostFile.list(directory)) ?? [] where socket.kind != .file {
      _ = try? await local(
        ["ssh", "-F", "none", "-S", "\(directory)/\(socket.name)", "-O", "exit", "node"], seconds: 5)
    }
    try? HostFile.removeTree(directory)
  }

  /// Ends the shared connection of a node, which would only notice after a while that the node has gone.
  public func disconnect(_ host: RemoteHost) async {
    _ = try? await local(["ssh", "-F", configuration, "-O", "exit", "--", host.destination], seconds: 5)
  }

  /// The configuration. The first value of a keyword wins, so the operator's own file adds jump hosts and keys only; jump
  /// hosts keep its settings.
  static func configuration(hosts: [RemoteHost], knownHosts: String, sockets: String) -> String {
    let blocks = hosts.map { host in
      "Host \(word(host.destination))\n  User \(word(host.user))\n  HostKeyAlias \(word(host.destination))\n"
    }
    return blocks.joined() + """
      Host \(hosts.map { word($0.destination) }.joined(separator: " "))
        UserKnownHostsFile \(word(knownHosts))
        GlobalKnownHostsFile none
        StrictHostKeyChecking yes
        UpdateHostKeys no
        VerifyHostKeyDNS no
        HashKnownHosts no
        ForwardAgent no
        ForwardX11 no
        ClearAllForwardings yes
        RequestTTY no
        RemoteCommand none
        LogLevel INFO
        ConnectTimeout 5
        ConnectionAttempts 1
        ServerAliveInterval 5
        ServerAliveCountMax 3
        ControlMaster auto
        ControlPath \(word(sockets + "/%C"))
        ControlPersist 60
      Host *
        BatchMode yes
      Include ~/.ssh/config

      """
  }

  /// A word of ssh_config(5).
  private static func word(_ text: String) -> String {
    "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
  }

  /// Where commands are looked for: a login without a terminal may leave out those of the administrator.
  static let path = """
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
    [ ! -e /etc/NIXOS ] || PATH=/var/lib/imagegen/bin:/run/wrappers/bin:/run/current-system/sw/bin:$PATH
    export PATH

    """

  /// Runs a shell script, by default as root. It travels through standard input with its arguments, so that neither the
  /// node's process list nor the account's login shell sees them; `input` follows it.
  ///
  /// - Parameters:
  ///   - arguments: `$1` and so on; never a secret.
  ///   - listener: Takes each line of its standard error as it arrives.
  public func run(
    _ script: String, _ arguments: [String] = [], input: [UInt8] = [], on host: RemoteHost,
    route: Route = .shared, seconds: Int = 60, asRoot: Bool = true,
    listener: (@Sendable ([UInt8]) -> Void)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    // In braces, a script that was cut off on its way does not run at all.
    let script = "{\n" + Self.path + Self.setting(arguments) + "\n" + script + "\n}\n"
    // The shell reads the script byte by byte up to its end, and leaves the rest to the commands in it.
    let program = "eval \"$(head -c \(script.utf8.count))\""
    let words = (asRoot && host.needsSudo ? ["sudo", "-n", "--"] : []) + ["sh", "-c", program, "imagegen"]
    let result = try await local(
      ["ssh"] + options(route) + ["--", host.destination, words.map(shellWord).joined(separator: " ")],
      input: Array(script.utf8) + input, seconds: seconds, listener: listener)
    switch ConnectionFailure(status: result.status, errors: result.errors) {
    case nil: return result
    case .otherHostKey(let shown, _):
      throw .otherHostKey(shown: shown, pinned: await pinnedFingerprint(of: host))
    case let failure?: throw failure
    }
  }

  /// The command that makes words the arguments of a script.
  static func setting(_ arguments: [String]) -> String {
    (["set", "--"] + arguments.map(shellWord)).joined(separator: " ")
  }

  private func pinnedFingerprint(of host: RemoteHost) async -> String? {
    let listed = try? await local(["ssh-keygen", "-l", "-f", knownHosts, "-F", host.destination], seconds: 5)
    return listed.flatMap { ConnectionFailure.fingerprint(in: String(decoding: $0.output, as: UTF8.self)) }
  }

  /// Copies a file into a directory of the account's own, and continues where an earlier copy was cut off.
  ///
  /// - Parameter name: A path below the account's home.
  public func upload(_ path: String, to name: String, resumes: Bool, on host: RemoteHost)
    async throws(ConnectionFailure)
  {
    let batch = "\(resumes ? "reput" : "put") \(Self.word(path)) \(Self.word(name))\n"
    let result = try await local(
      ["sftp", "-q", "-F", configuration, "-b", "-", "--", host.bracketed], input: Array(batch.utf8),
      seconds: 3600)
    guard result.status == 0 else {
      throw ConnectionFailure(status: 255, errors: result.errors)
        ?? .silent("sftp ended with \(result.status)")
    }
  }

  /// The Ed25519 host key that a node shows: `ssh-ed25519 AAAA…`; `nil` if there is none. ssh itself asks for it, so that
  /// jump hosts and ports of the operator's configuration apply.
  public func hostKey(of host: RemoteHost) async -> String? {
    let file = directory + "/key-" + host.node
    defer { try? HostFile.removeTree(file) }
    _ = try? await HostProgram.runAside(
      [
        "ssh", "-F", configuration, "-o", "ControlPath=none", "-o", "UserKnownHostsFile=" + file, "-o",
        "StrictHostKeyChecking=accept-new", "-o", "HostKeyAlgorithms=ssh-ed25519", "-o",
        "PreferredAuthentications=none", "--", host.destination, "true",
      ], seconds: 20)
    guard let bytes = try? HostFile.read(file, limit: 1 << 16) else { return nil }
    let words =
      String(decoding: bytes, as: UTF8.self).split(separator: "\n").first?.split(separator: " ") ?? []
    return words.count >= 3 ? "\(words[1]) \(words[2])" : nil
  }

  func options(_ route: Route) -> [String] {
    // The limit includes the key exchange, and a node that starts all its services may be slow to answer.
    ["-F", configuration] + (route == .fresh ? ["-o", "ControlPath=none", "-o", "ConnectTimeout=20"] : [])
  }

  /// Runs a program on the operator's machine.
  func local(
    _ words: [String], input: [UInt8] = [], seconds: Int, listener: (@Sendable ([UInt8]) -> Void)? = nil
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    guard HostProgram.find(words[0]) != nil else { throw .noProgram("\(words[0]) is not installed here") }
    do throws(HostError) {
      // Ctrl-C at a terminal is for this program alone, which ends between two steps.
      return try await HostProgram.runAside(
        ["setsid"] + words, input: input, seconds: seconds, listener: listener)
    } catch {
      throw .silent("\(words[0]) took longer than \(seconds) s")
    }
  }
}
