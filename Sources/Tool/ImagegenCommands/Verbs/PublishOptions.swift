internal import CommandLineKit
internal import DebianInstallation
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission
internal import NetbootPublishing

/// The arguments of `publish` and of the commands of `boot`, which were options of `publish` before.
struct PublishOptions {
  /// What is done instead of publishing nodes.
  enum Action: Equatable {
    case list, receive
    case change(RootAction)
    case reports(log: String)
  }

  /// Options that get a note where they have no effect; all others, and any with `--retire`, are refused there.
  /// Scripts pass these to every call of `publish`, and a refused `--disarm` would leave a disk armed.
  private static let tolerated: Set = [
    "all", "dhcp", "grub", "http-port", "installer", "interface", "ipxe", "kernel", "modules",
    "require-proof", "server", "sign-cert",
    "sign-key", "uki",
  ]

  let root: String
  let nodes: [String]
  private let isAll: Bool
  let isArming: Bool
  let action: Action?
  let dhcp: DHCPMode?
  let isTrial: Bool
  /// What was given and has no effect.
  private(set) var notes: [String] = []
  private let arguments: ParsedArguments

  init(_ session: Session) throws(CommandFailure) {
    let arguments = session.arguments
    self.arguments = arguments
    guard let path = arguments.value("to") else {
      throw .usage(
        "\(arguments.verb) needs --to DIR, the PXE directory",
        help: "add --to and the PXE directory, such as --to /srv/pxe")
    }
    let isMeant = { (word: String) in arguments.verb == "boot " + word || arguments.flag(word) }
    let hasLog = arguments.verb == "boot reports"
    let log = (hasLog ? arguments.operands.first : arguments.value("reports")) ?? ""
    (root, nodes, isAll) = (path, hasLog ? [] : arguments.operands, arguments.flag("all"))
    isArming = isMeant("arm")
    let actions: [(word: String, action: Action)] =
      ([("list", .list)] + RootAction.allCases.map { ($0.rawValue, .change($0)) }
      + [("reports", .reports(log: log)), ("receive", .receive)]).filter { isMeant($0.0) }
    guard actions.count <= 1, actions.isEmpty || !isArming else {
      throw .usage(
        "--\(actions[0].word) cannot be combined with another action",
        help: "run one at a time; `imagegen boot --help` lists them")
    }
    action = actions.first?.action
    dhcp = arguments.value("dhcp").flatMap(DHCPMode.init)
    isTrial = arguments.flag("dry-run")
    guard let word = actions.first?.word else {
      try checkPublishing()
      return
    }
    if arguments.verb == "publish" {
      try check(action: word)
    } else if action == .change(.disarm) || action == .change(.installed) {
      try checkNodes()
    }
  }

  private func checkNodes() throws(CommandFailure) {
    guard isAll == !nodes.isEmpty else { return }
    throw .usage(
      nodes.isEmpty
        ? "\(arguments.verb) needs a node name or --all" : "--all cannot be combined with node names",
      help:
        "run `\(OfferedCommand(typed: arguments.verb, [arguments.verb == "publish" ? "--all" : "NODE", "--to", root]))`"
    )
  }

  private mutating func idle(_ option: String, _ circumstance: String) throws(CommandFailure) {
    let message = "--\(option) has no effect \(circumstance)"
    guard Self.tolerated.contains(option), action != .change(.retire) else {
      throw .usage(message, help: "remove --\(option)")
    }
    notes.append(message)
  }

  private mutating func check(action: String) throws(CommandFailure) {
    let takesAll = ["disarm", "installed"].contains(action)
    let effective: Set = ["to", action, takesAll ? "all" : action == "reports" ? "follow" : action]
    for option in ToolTable.publish.options.map(\.long)
    where arguments.flag(option) && !effective.contains(option) {
      try idle(option, "with --\(action)")
    }
    let names = nodes.joined(separator: " ")
    if takesAll || action == "retire" {
      guard !nodes.isEmpty || isAll && takesAll else {
        throw .usage(
          "--\(action) needs a node name\(takesAll ? " or --all" : "")",
          help: "run `\(OfferedCommand(typed: "boot \(action)", ["NODE", "--to", root]))`")
      }
      if takesAll, isAll, !nodes.isEmpty {
        try idle("all", "with node names: --\(action) applies only to \(names)")
      }
    } else if !nodes.isEmpty {
      // It would change what other nodes boot, which is more than was asked for.
      guard action != "rollback" else {
        throw .usage("--rollback is about the whole PXE directory", help: "remove \(names)")
      }
      notes.append("--\(action) is about the whole PXE directory, not only about \(names)")
    }
  }

  /// The text goes into dnsmasq's configuration.
  static func check(server: String?) throws(CommandFailure) {
    guard let server, IPAddress(server) == nil else { return }
    let parts: [Substring] = server.split(separator: ":", omittingEmptySubsequences: false)
    let isHost: Bool =
      !parts[0].isEmpty && (IPAddress(String(parts[0])) != nil || parts[0].contains(where: \.isLetter))
      && parts[0].allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || ".-".contains($0) }
    if isHost, parts.count == 1 { return }
    if isHost, parts.count == 2, parts[1].allSatisfy(\.isNumber), let port = UInt16(parts[1]), port > 0 {
      return
    }
    throw .usage(
      "--server \(shellWord(server)) is not an IP address or a host name",
      help: "leave out a scheme or path; --http-port moves the web server from port 80")
  }

  /// What is asked for in the wrong way is said before anything is looked for.
  private mutating func checkPublishing() throws(CommandFailure) {
    try checkNodes()
    try Self.check(server: arguments.value("server"))
    for (option, needed) in [
      ("yes", "arm"), ("again", "arm"), ("wipe", "arm"), ("expires", "arm"), ("follow", "reports"),
      ("interrupt", "arm"),
    ] where arguments.flag(option) && !(needed == "arm" ? isArming : arguments.flag(needed)) {
      try idle(option, "without --\(needed)")
    }
    // Together, they sign the unified images that nodes have already.
    let signing = ["sign-key", "sign-cert"].filter(arguments.flag)
    if !arguments.flag("uki"), isArming || signing.count == 1 {
      for option in signing { try idle(option, "without --uki") }
    }
    if let dhcp, dhcp != .own {
      guard arguments.value("server") != nil else {
        throw .usage(
          "--dhcp \(dhcp.rawValue) needs --server",
          help: "add --server ADDRESS: nodes report to it, and the other DHCP server does not announce it")
      }
      if arguments.flag("uki") {
        throw .usage(
          "--uki cannot be used with --dhcp \(dhcp.rawValue), where UEFI HTTP boot gets no answer",
          help: "remove --uki, or use --dhcp own")
      }
      if arguments.flag("grub"), !dhcp.supportsGRUB {
        throw .usage(
          "--grub cannot be used with --dhcp \(dhcp.rawValue), where the signed GRUB cannot find its script",
          help: "use --dhcp external, which works beside another DHCP server too")
      }
    }
  }

  func request(_ session: Session) throws(CommandFailure) -> PublishRequest {
    var request = try PublishRequest(session, root: root)
    request.dhcp = dhcp
    if let text = arguments.value("http-port") {
      guard let port = UInt16(text), port > 0 else {
        throw .usage(
          "--http-port needs a number from 1 to 65535, not \(shellWord(text))", help: "try --http-port 8080")
      }
      request.httpPort = Int(port)
    }
    if arguments.flag("interface") { request.interfaces = arguments.values("interface") }
    request.isUnified = arguments.flag("uki")
    request.signingKey = arguments.value("sign-key")
    request.signingCertificate = arguments.value("sign-cert")
    request.rootOptions = try SystemOptions(arguments).loadRootOptions()
    request.isTrial = isTrial
    request.requiresProof = arguments.flag("require-proof")
    return request
  }
}

extension PublishRequest {
  /// The arguments that `publish` and `prove` share.
  init(_ session: Session, root: String) throws(CommandFailure) {
    self.init()
    let arguments = session.arguments
    (nodes, profiles, secrets) = (arguments.operands, session.profiles, session.secrets)
    (jobs, self.root) = (session.jobs, root)
    (kernel, modules) = (arguments.value("kernel"), arguments.value("modules"))
    installer = arguments.value("installer")
    if let folder = arguments.value("ipxe") { ipxe = folder }
    usesGRUB = arguments.flag("grub")
    resetsLoaders = arguments.flag("loader")
    if resetsLoaders, let other = ["grub", "uki"].first(where: arguments.flag) {
      throw .usage("--loader ipxe cannot be combined with --\(other)", help: "remove one of them")
    }
    server = arguments.value("server")
  }
}
