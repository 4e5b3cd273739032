internal import CommandLineKit
internal import Diagnostics

/// A hidden option of `publish` that stands for a command of `boot`, such as `publish --list` for `boot list`.
///
/// The raw values are the names of the options. If two are given, the error names the earlier case.
enum LegacyPublishSpelling: String, CaseIterable {
  case list, rollback, collect, disarm, installed, retire, reports, arm

  static let specs: [OptionSpec] = {
    let spellings: [Self] = [.arm, .collect, .disarm, .installed, .list, .retire, .rollback, .reports]
    return (spellings.map(\.option) + [follow] + BootArmCommand.armingSpecs).map(\.hidden)
  }()

  private static let follow: OptionSpec = .init("follow", help: "the same as in `boot reports`")

  /// Options that get a note where they have no effect; all others, and any with `--retire`, are refused there.
  /// Scripts pass these to every call of `publish`, and a refused `--disarm` would leave a disk armed.
  private static let toleratedOptions: [OptionSpec] = [
    .allNodes, .grub, .installer, .ipxe, .kernel, .modules, .server, PublishOptions.Options.dhcp,
    PublishOptions.Options.httpPort, PublishOptions.Options.interface, PublishOptions.Options.requireProof,
    PublishOptions.Options.signCert, PublishOptions.Options.signKey, PublishOptions.Options.uki,
  ]

  private var option: OptionSpec {
    OptionSpec(rawValue, self == .reports ? .one("LOG") : .flag, help: "the same as `boot \(rawValue)`")
  }

  private var acceptsAllNodes: Bool { self == .disarm || self == .installed }

  /// Returns the command of `boot` that a command line of `publish` means, or nil if it only publishes.
  static func translate(_ arguments: ParsedArguments, in session: Session) throws -> (any Command)? {
    let root = try arguments.requirePXEDirectory()
    let spellings = allCases.filter { arguments.contains($0.option) }
    guard let spelling = spellings.first else { return nil }
    guard spellings.count == 1 else {
      throw CommandFailure.usage(
        "\(spelling.option.spelling) cannot be combined with another action",
        help: "run one at a time; `imagegen boot --help` lists them")
    }
    if spelling != .arm {
      session.note(
        try spelling.validateOptions(in: arguments)
          + spelling.validateNodes(in: arguments, pxeDirectory: root))
    }
    return try spelling.makeCommand(arguments, pxeDirectory: root, in: session)
  }

  /// Throws a usage error if a command line that publishes nodes has an option of `--reports`, or of a missing `--arm`.
  static func rejectOptionsOfOtherActions(in arguments: ParsedArguments, isArming: Bool) throws {
    let requirements: [(option: OptionSpec, action: Self)] = [
      (.yes, .arm), (BootArmCommand.Options.again, .arm), (.wipe, .arm), (.expires, .arm), (follow, .reports),
      (.interrupt, .arm),
    ]
    for (option, action) in requirements where arguments.contains(option) && !(action == .arm && isArming) {
      throw CommandFailure.usage(
        "\(option.spelling) has no effect without \(action.option.spelling)",
        help: "remove \(option.spelling)")
    }
  }

  /// Creates the command of `boot` that the option stands for.
  private func makeCommand(_ arguments: ParsedArguments, pxeDirectory: String, in session: Session) throws
    -> any Command
  {
    switch self {
    case .arm: try BootArmCommand(arguments, in: session)
    case .list: try BootListCommand(arguments, in: session)
    case .rollback: try BootRollbackCommand(arguments, in: session)
    case .collect: try BootCollectCommand(arguments, in: session)
    case .retire: try BootRetireCommand(arguments, in: session)
    case .disarm: try BootDisarmCommand(nodeNames: arguments.operands, pxeDirectory: pxeDirectory)
    case .installed: try BootInstalledCommand(nodeNames: arguments.operands, pxeDirectory: pxeDirectory)
    case .reports:
      try BootReportsCommand(
        logPath: arguments.value(of: option) ?? "", follows: arguments.contains(Self.follow),
        pxeDirectory: pxeDirectory)
    }
  }

  /// Returns a note for each tolerated option that has no effect in this spelling, and throws for any other.
  private func validateOptions(in arguments: ParsedArguments) throws -> [String] {
    var effectiveOptions = [OptionSpec.pxeDirectory, option]
    if acceptsAllNodes { effectiveOptions.append(.allNodes) }
    if self == .reports { effectiveOptions.append(Self.follow) }
    return try PublishCommand.spec.options.excluding(effectiveOptions).filter(arguments.contains).map {
      idle in
      let message = "\(idle.spelling) has no effect with \(option.spelling)"
      guard Self.toleratedOptions.includes(idle), self != .retire else {
        throw CommandFailure.usage(message, help: "remove \(idle.spelling)")
      }
      return message
    }
  }

  /// Throws if this spelling needs nodes and has none, or must not have any. Returns notes on a selection without effect.
  private func validateNodes(in arguments: ParsedArguments, pxeDirectory: String) throws -> [String] {
    let names = arguments.operands.joined(separator: " ")
    let hasNames = !arguments.operands.isEmpty
    guard acceptsAllNodes || self == .retire else {
      guard hasNames else { return [] }
      // It would change what other nodes boot, which is more than was asked for.
      guard self != .rollback else {
        throw CommandFailure.usage("--rollback is about the whole PXE directory", help: "remove \(names)")
      }
      return ["\(option.spelling) is about the whole PXE directory, not only about \(names)"]
    }
    let selectsAll = acceptsAllNodes && arguments.contains(.allNodes)
    guard hasNames || selectsAll else {
      throw CommandFailure.usage(
        "\(option.spelling) needs a node name\(acceptsAllNodes ? " or --all" : "")",
        help: "run `\(OfferedCommand(typed: "boot \(rawValue)", ["NODE", "--to", pxeDirectory]))`")
    }
    guard hasNames, selectsAll else { return [] }
    return ["--all has no effect with node names: \(option.spelling) applies only to \(names)"]
  }
}
