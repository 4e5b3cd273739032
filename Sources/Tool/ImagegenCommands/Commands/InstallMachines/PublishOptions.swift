internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import NetbootEmission
internal import NetbootPublishing

/// The options that `publish` and `boot arm` share.
struct PublishOptions {
  enum Options {
    static let uki: OptionSpec = .init(
      "uki",
      help:
        "build a unified kernel image (UKI) for each of these nodes, for UEFI HTTP boot; remembered for each node"
    )
    static let signKey: OptionSpec = .init(
      "sign-key", .one("FILE"),
      help: "private key that signs the UKI for Secure Boot; needs mode 0600")
    static let signCert: OptionSpec = .init(
      "sign-cert", .one("FILE"), help: "certificate of that key, enrolled in the firmware")
    static let dhcp: OptionSpec = .init(
      "dhcp", .choice(["own", "proxy", "external", "none"]),
      help: """
        own: this server assigns addresses; proxy: another DHCP server does; external: that server also names \
        the boot file; none: another server's menu chains to this one; remembered until changed, initially own
        """
    )
    static let interface: OptionSpec = .init(
      "interface", .many("NAME"),
      help:
        "a further card of the server on which DHCP answers, by name or address; remembered until `none`")
    static let httpPort: OptionSpec = .init(
      "http-port", .one("PORT"),
      help: "port of the web server, for every request and report; remembered until changed, initially 80")
    static let discover: OptionSpec = .init(
      "discover", .many("FIRST-LAST"),
      help:
        "addresses for unknown machines, which then report their hardware; `any` with --dhcp proxy or none; remembered until `none`"
    )
    static let requireProof: OptionSpec = .init(
      "require-proof",
      help: "refuse to publish nodes without a passing boot test; see imagegen prove --to DIR")
  }

  static let specs: [OptionSpec] =
    [
      .allNodes.withHelp("publish all nodes of all fleets whose outputs include netboot"),
      .pxeDirectory,
    ] + BootImageOptions.specs + [
      Options.uki, Options.signKey, Options.signCert, Options.dhcp, Options.interface, Options.httpPort,
      Options.discover,
      .dryRun.withHelp("check everything, show what would be armed, and write nothing"),
      Options.requireProof,
    ]

  let location: RootLocation
  let discoveryRanges: [String]
  private let system: SystemOptions
  private var request: PublishRequest

  /// Validates the options before any file is read, and logs a note for each one that has no effect.
  init(_ arguments: ParsedArguments, in session: Session, isArming: Bool) throws {
    let image = BootImageOptions(arguments)
    let dhcp = arguments.value(of: Options.dhcp).flatMap(DHCPMode.init)
    try arguments.requireNodesOrAll(suggesting: arguments.verb == PublishCommand.spec.name ? "--all" : "NODE")
    try image.validateServer()
    if let dhcp, dhcp != .own { try Self.validateOptions(in: arguments, withForeignDHCP: dhcp) }
    // Together, they sign the unified images that nodes have already.
    let signing = [Options.signKey, Options.signCert].filter(arguments.contains)
    if !arguments.contains(Options.uki), isArming || signing.count == 1 {
      session.note(signing.map { "\($0.spelling) has no effect without --uki" })
    }
    location = try RootLocation(warningAbout: arguments.requirePXEDirectory())
    if dhcp == .proxy {
      session.tell("note: with --dhcp proxy, firmware can boot over PXE but not over HTTP")
    }
    discoveryRanges = arguments.values(of: Options.discover)
    system = SystemOptions(arguments)
    request = try image.makePublishRequest(
      for: arguments.operands, to: location.text, isUnified: arguments.contains(Options.uki), in: session)
    request.dhcp = dhcp
    if let text = arguments.value(of: Options.httpPort) {
      guard let port = UInt16(text), port > 0 else {
        throw CommandFailure.usage(
          "--http-port needs a number from 1 to 65535, not \(shellWord(text))", help: "try --http-port 8080")
      }
      request.httpPort = Int(port)
    }
    if arguments.contains(Options.interface) { request.interfaces = arguments.values(of: Options.interface) }
    request.signingKey = arguments.value(of: Options.signKey)
    request.signingCertificate = arguments.value(of: Options.signCert)
    request.isTrial = arguments.contains(.dryRun)
    request.requiresProof = arguments.contains(Options.requireProof)
  }

  /// Returns the request to publish, and reads the file of apt sources if `--mirror` names one.
  func loadRequest() throws -> PublishRequest {
    var request = request
    request.rootOptions = try system.loadRootOptions()
    return request
  }

  /// Throws a usage error if the options do not suit a network in which another DHCP server assigns the addresses.
  private static func validateOptions(in arguments: ParsedArguments, withForeignDHCP dhcp: DHCPMode) throws {
    guard arguments.value(of: .server) != nil else {
      throw CommandFailure.usage(
        "--dhcp \(dhcp.rawValue) needs --server",
        help: "add --server ADDRESS: nodes report to it, and the other DHCP server does not announce it")
    }
    if arguments.contains(Options.uki) {
      throw CommandFailure.usage(
        "--uki cannot be used with --dhcp \(dhcp.rawValue), where UEFI HTTP boot gets no answer",
        help: "remove --uki, or use --dhcp own")
    }
    if arguments.contains(.grub), !dhcp.supportsGRUB {
      throw CommandFailure.usage(
        "--grub cannot be used with --dhcp \(dhcp.rawValue), where the signed GRUB cannot find its script",
        help: "use --dhcp external, which works beside another DHCP server too")
    }
  }
}
