internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Labs
internal import Pipeline
internal import Profiles

/// `imagegen lab up` starts a host for each node.
struct LabUpCommand: Command {
  private enum Options {
    static let from: OptionSpec = .init(
      "from", .one("REV"), help: "deploy this commit first, so that the next deploy is an update")
    static let latency: OptionSpec = .init(
      "latency", .one("TIME"),
      help: "round trip between you and the hosts, such as 50ms; 0ms removes the delay")
    static let package: OptionSpec = .init(
      "package", .many("NAME"), help: "fetch this package too, so that the hosts' apt can install it")
    static let preinstall: OptionSpec = .init(
      "preinstall", .many("NAME"),
      help: "let new hosts start with this package, as your provider's image does")
  }

  static let spec: CommandSpec = .init(
    "up", summary: "start a host for each node, with keys and secrets of the lab's own",
    discussion: """
      Needs no root. The first run makes each system with mmdebstrap and keeps it in ~/.cache/imagegen. In a lab that is \
      up, it adds what is missing, turns the hosts on and reconnects their cables.
      """,
    operands: [.nodesOfOnlyFleet],
    options: [
      Options.from, Options.latency, Options.package, Options.preinstall,
      .mirror.withHelp("mirror of the distribution, or file of apt sources"),
    ],
    examples: [
      .init("imagegen lab up", "start a host for each node of the only fleet"),
      .init(
        "imagegen lab up --from v1.2 --latency 50ms",
        "begin with the release that runs today, over a slow link"),
    ])

  static let scope: CommandScope = .lab
  static let commonOptions: CommonOptions = LabCommand.commonOptions

  private let operands: NodeOperands
  private let latency: TimeSpan?
  private let packages: [String]
  private let preinstalledPackages: [String]
  private let system: SystemOptions
  /// The commit that is deployed first.
  private let revision: String?
  /// The options that the lab of that commit needs too.
  private let repeatedOptions: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    try LabCommand.requireOutsideOfLab(session)
    latency = try arguments.value(of: Options.latency).map(Self.parseLatency)
    packages = arguments.values(of: Options.package)
    try Self.validatePackageNames(packages, of: Options.package)
    operands = try NodeOperands(arguments, in: session)
    preinstalledPackages = arguments.values(of: Options.preinstall)
    system = SystemOptions(arguments)
    revision = arguments.value(of: Options.from)
    repeatedOptions = arguments.repeatedArguments(for: .mirror, Options.preinstall)
  }

  func run(in session: Session) throws -> ExitStatus {
    let lab = session.ownLab
    let selection = try operands.loadFleets(in: session)
    guard selection.parts.count < 2 else {
      throw CommandFailure.usage("a lab has one fleet", help: "name the nodes of one")
    }
    guard let (part, nodes) = try LabCommand.loadNodes(of: selection, in: session) else { return .findings }
    let (fleet, profiles): (Fleet, String) = (part.context.fleet, part.context.profiles.folder)
    try Self.validatePackageNames(preinstalledPackages, of: Options.preinstall)
    var start = try LabStart(
      lab, fleet: fleet, nodes: nodes, chosen: part.nodes, profiles: profiles,
      preinstalled: preinstalledPackages, tell: session.tell)
    (start.latency, start.packages) = (latency, packages)
    start.mirror = try system.resolveMirror()
    if let revision {
      try EarlierCommit(revision, fleet: "\(fleet.name.value)", profiles: profiles).deploy(
        part.isWhole ? ["\(fleet.name.value)"] : part.nodes.map(\.description), out: session.out,
        options: repeatedOptions, tell: session.tell)
    }
    let report = try start.run()
    if !report.hasErrors, session.format == .text {
      try Console.print(TextTable.text(lab.hosts.map { ["\($0)", lab.address(of: $0), lab.system(of: $0)] }))
    }
    try session.show(report, sources: selection.registry, members: LabCommand.makeJSONMembers(for: lab))
    guard !report.hasErrors else { return .findings }
    let fleets = try FleetFinder.folders(in: session.profiles)
    let deploy = OfferedCommand(.labDeploy, fleets.count > 1 ? ["\(fleet.name.value)"] : [])
    session.tell("the lab is up, without disks or kernels of its own; run `\(deploy)`")
    return .done
  }

  /// Returns the value of `--latency`, or throws if it is not a time of at most two seconds.
  private static func parseLatency(_ word: String) throws -> TimeSpan {
    guard let time = TimeSpan(word), time <= .seconds(2) else {
      throw CommandFailure.usage(
        "--latency needs a time from 0ms to 2s, not \(word)", help: "use, for example: 50ms")
    }
    return time
  }

  /// Throws a usage error that names `option` unless each name begins with a letter or a digit.
  private static func validatePackageNames(_ names: [String], of option: OptionSpec) throws {
    for name in names where name.first?.isLetter != true && name.first?.isNumber != true {
      throw CommandFailure.usage(
        "\(option.spelling) needs the name of a package, not `\(name)`", help: "use, for example: nginx")
    }
  }
}
