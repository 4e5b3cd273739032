internal import Host

/// One way to a node: what its profile says, completed by the operator's ssh configuration.
struct Endpoint: Sendable {
  /// For each hop, where the operator sets no limit.
  static let connectSeconds = 10

  let host: RemoteHost
  /// The node's address, if that takes the place of its name.
  private let address: String?
  private let files: ClientFiles
  /// As `ssh -G` prints them.
  private var settings: [String: String] = [:]
  private var alias: String
  private(set) var pins: [HostKey] = []

  init(_ host: RemoteHost, address: String? = nil, _ files: ClientFiles) async throws(ConnectionFailure) {
    (self.host, self.address, self.files) = (host, address, files)
    alias = host.aliases.first ?? host.destination
    let result = try await LocalProgram.run(
      ["ssh", "-G", "-F", files.path(.personal)] + place.map { "-o" + $0 } + ["--", host.destination])
    guard result.status == 0 else { throw .configuration(result.errors.textLines.first ?? "ssh -G failed") }
    for words in result.output.textLines.map({ $0.split(separator: " ", maxSplits: 1) })
    where words.count == 2 {
      settings[String(words[0])] = words[1] == "none" ? nil : String(words[1])
    }
    for name in host.aliases where pins.isEmpty {
      pins = await HostKey.all(named: name, in: files.pins)
      if !pins.isEmpty { alias = name }
    }
  }

  /// The first way to try.
  static func first(to host: RemoteHost, _ files: ClientFiles) async throws(ConnectionFailure) -> Endpoint {
    let named = try await Endpoint(host, files)
    // To learn that a jump host does not know the name would take a login there for each node.
    guard host.jump != nil, let address = named.unusedAddress else { return named }
    return try await Endpoint(host, address: address, files)
  }

  /// The way by the node's address, if its name was the obstacle.
  func byAddress(after failure: ConnectionFailure) async -> Endpoint? {
    guard failure.silence == .unknownName || failure.silence == .notForwarded, let unusedAddress else {
      return nil
    }
    return try? await Endpoint(host, address: unusedAddress, files)
  }

  /// The way by port 22, if sshd may not have the profile's port yet.
  func byStandardPort() async -> Endpoint? {
    guard host.triesStandardPort, (host.port ?? 22) != 22 else { return nil }
    var standard = host
    standard.port = 22
    return try? await Endpoint(standard, address: address, files)
  }

  /// The way by another kind of pinned key. While a node's keys are replaced, its pins are not all valid at once.
  func byOtherKey(after failure: ConnectionFailure) -> Endpoint? {
    guard case .otherHostKey = failure, let kind = pins.first?.kind, pins.contains(where: { $0.kind != kind })
    else {
      return nil
    }
    var other: Endpoint = self
    other.pins.removeAll { $0.kind == kind }
    return other
  }

  private var hostName: String { settings["hostname"] ?? host.destination }
  private var port: String { settings["port"] ?? "22" }
  /// A name that the operator's configuration translates is never replaced.
  private var unusedAddress: String? { hostName == host.destination ? host.address : nil }

  /// What is between, for messages.
  var proxy: String? {
    host.jump ?? settings["proxyjump"] ?? settings["proxycommand"].map { _ in "its ProxyCommand" }
  }

  /// The same for all nodes whose connections begin at the same server.
  var entrance: String { proxy.map { String($0.prefix { $0 != "," }) } ?? "\(hostName):\(port)" }

  private var timeout: Int {
    // Longer than that of the hops, so that a hop that does not answer is named.
    let hops = proxy?.split(separator: ",").count ?? 0
    return settings["connecttimeout"].flatMap { Int($0) } ?? Self.connectSeconds * (1 + hops)
  }

  /// How long a login may take, with time to touch a security key.
  var loginSeconds: Int {
    120 + min(timeout, 3600) * min(settings["connectionattempts"].flatMap { Int($0) } ?? 1, 1000)
  }

  private var place: [String] {
    var words = ["User=\(host.user)"]
    // ssh then reads the configuration again, so that a `Host` block for the address applies too.
    if let address { words += ["HostName=\(address)", "CanonicalizeHostname=always"] }
    if let port = host.port { words.append("Port=\(port)") }
    if let jump = host.jump { words.append("ProxyJump=\(jump)") }
    return words
  }

  /// Options for ssh, none with a space. Those that come before them win.
  func options(_ configuration: ClientFiles.Configuration) -> [String] {
    var words =
      place + [
        "ConnectTimeout=\(timeout)", "HostKeyAlias=\(alias)", "UserKnownHostsFile=\(files.pins)",
        "GlobalKnownHostsFile=none", "StrictHostKeyChecking=yes", "UpdateHostKeys=no", "VerifyHostKeyDNS=no",
        "CheckHostIP=no", "NoHostAuthenticationForLocalhost=no", "ForwardAgent=no", "ForwardX11=no",
        "ClearAllForwardings=yes", "RequestTTY=no", "RemoteCommand=none", "ControlMaster=no",
        "ControlPath=none",
      ]
    // Not every ssh knows these.
    words += ["KnownHostsCommand=none", "GSSAPIKeyExchange=no", "StdinNull=no"].filter { option in
      settings[option.prefix { $0 != "=" }.lowercased()] != nil
    }
    // With a list of the operator's, ssh would not prefer the pinned type.
    if !pins.isEmpty {
      words.append("HostKeyAlgorithms=^" + pins.flatMap(\.kind.algorithms).joined(separator: ","))
    }
    return ["-F", files.path(configuration)] + words.map { "-o" + $0 }
  }

  /// The keys that the operator's own ssh trusts for the node.
  func familiarKeys() async -> [HostKey] {
    let hosts = Set([hostName, unusedAddress ?? hostName]).map { port == "22" ? $0 : "[\($0)]:\(port)" }
    let names = settings["hostkeyalias"].map { [$0] } ?? hosts
    let home = HostEnvironment.value("HOME") ?? ""
    let listed = ["userknownhostsfile", "globalknownhostsfile"].flatMap {
      settings[$0]?.split(separator: " ") ?? []
    }
    var keys: [HostKey] = []
    for file in Set(listed.map(String.init) + [home + "/.ssh/known_hosts"])
    where (try? HostFile.status(file)) != nil {
      for name in names { keys += await HostKey.all(named: name, in: file) }
    }
    return keys
  }
}
