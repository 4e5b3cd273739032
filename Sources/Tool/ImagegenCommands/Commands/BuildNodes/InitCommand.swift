internal import CommandLineKit
internal import Deployment
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretStore
internal import Starters

/// `imagegen init` writes the profiles of a new fleet, or adds a service to an existing one.
struct InitCommand: Command {
  private enum Options {
    static let app: OptionSpec = .init(
      "app", .one("PATH"),
      help:
        "write a fleet that runs this program, this Dockerfile, this Cargo, Go, Python or Node project or these pages; to profiles/NAME, after its directory, if DIR is left out"
    )
    static let port: OptionSpec = .init(
      "port", .one("N"),
      help: "with --app or --domain: port on which the program answers HTTP; a new app gets it as $PORT")
    static let command: OptionSpec = .init(
      "command", .one("COMMAND"),
      help: "with --app DIRECTORY: shell command that starts the app there, on the node")
    static let build: OptionSpec = .init(
      "build", .one("COMMAND"),
      help: "with --app PATH: shell command that builds this program or directory of pages, on your machine"
    )
    static let secret: OptionSpec = .init(
      "secret", .many("VARIABLE"),
      help: "with --app: variable whose value you give to `imagegen secrets set`")
    static let domain: OptionSpec = .init(
      "domain", .one("NAME"),
      help:
        "write a service that serves the app over HTTPS under this name, with Caddy; without --app, into the fleet in DIR or the only one"
    )
    static let backup: OptionSpec = .init(
      "backup",
      help:
        "write a service that saves and restores the nodes' data with restic; without --app or --nixos, into the fleet in DIR or the only one"
    )
    static let nixos: OptionSpec = .init(
      "nixos",
      help: "write NixOS machines with disk layouts, which need your SSH key; default: Debian hosts")
    static let vm: OptionSpec = .init(
      "vm", help: "write one Debian virtual machine for libvirt's default network, with your SSH key")
    static let flake: OptionSpec = .init(
      "flake", .one("PATH"),
      help:
        "write a node for each of this flake's nixosConfigurations; to profiles/machines if DIR is left out or is a repository"
    )
  }

  static let spec: CommandSpec = .init(
    "init", summary: "create profiles for a new fleet, your app or your flake",
    discussion: """
      Without --app, --domain, --backup, --vm and --flake, writes three nodes with a small program to DIR (default: profiles/starter). With --app, \
      inspects the hosts, pins the host keys that your known_hosts has and asks about the others; the hosts \
      stay unchanged. Refuses a directory that is not empty.
      """,
    operands: [
      OperandSpec("DIR", .optional, help: "directory for the new fleet"),
      OperandSpec(
        "USER@HOST", .any,
        help: "with --app: a server, with :PORT if ssh needs one; default: one node for the lab"),
    ],
    options: [
      Options.app, Options.port, Options.command, Options.build, Options.secret, Options.domain,
      Options.backup, Options.nixos, Options.vm, Options.flake,
    ],
    examples: [
      .init(
        "imagegen init --app ./server.py --port 8000 --secret API_TOKEN root@192.0.2.11",
        "run your app on a server"),
      .init(
        "imagegen init --app . --port 8000", "write a fleet for the project here, with a node for the lab"),
      .init("imagegen init profiles/shop --domain shop.example.org", "add HTTPS to the fleet shop"),
      .init("imagegen init profiles/shop --backup", "add a nightly backup to the fleet shop"),
      .init("imagegen init profiles/mycluster", "create a fleet called mycluster"),
      .init("imagegen init profiles/web --vm", "create a virtual machine, ready for `imagegen image`"),
      .init("imagegen init --nixos profiles/mycluster", "create one whose machines run NixOS"),
      .init("imagegen init profiles/prod --flake .", "list the machines of your own flake, to deploy them"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.project, .quiet]

  private static let example: String =
    "run `imagegen init --app ./server.py --port 8000 root@192.0.2.11`, for example"

  /// What the command writes.
  private enum Mode {
    case starter(isNixOS: Bool)
    /// A domain or a backup for an existing fleet.
    case additions(domain: SiteName?)
    case virtualMachine
    case app(App)
    case flake(path: String, retryCommand: String)
  }

  /// The options that describe the program of `--app`.
  private struct App {
    let path: String
    let startCommand: String?
    let buildCommand: String?
    let settings: AppSettings
  }

  private let mode: Mode
  private let directory: String?
  private let port: String?
  private let hasBackup: Bool
  /// The `--out` and `--secrets` options, which the suggested commands repeat.
  private let directoryArguments: [String]

  init(_ arguments: ParsedArguments, in session: Session) throws {
    directory = arguments.operands.first.flatMap { HostOperand.isMeant($0) ? nil : $0 }
    port = arguments.value(of: Options.port)
    hasBackup = arguments.contains(Options.backup)
    directoryArguments = arguments.repeatedArguments(for: .out, .secrets)
    mode =
      try arguments.contains(Options.app)
      ? .app(Self.parseApp(arguments, directory: directory)) : Self.parseModeWithoutApp(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    switch mode {
    case .starter(let isNixOS): try writeStarter(isNixOS: isNixOS, in: session)
    case .additions(let domain): try addServices(domain: domain, in: session)
    case .virtualMachine: try writeVirtualMachine(in: session)
    case .app(let app): try await writeFleet(for: app, in: session)
    case .flake(let path, let retryCommand):
      try await writeFleet(forFlakeAt: path, retryCommand: retryCommand, in: session)
    }
  }

  // MARK: Options

  private static var missingPortError: CommandFailure {
    .usage(
      "--app needs --port, the port that the app listens on",
      help: "add --port and the number, such as --port 8000")
  }

  /// Returns what a command line without `--app` asks for, and rejects the options that do not apply to it.
  private static func parseModeWithoutApp(_ arguments: ParsedArguments) throws -> Mode {
    let appOptions = [Options.secret, Options.command, Options.build]
    if let option = arguments.firstGiven(
      of: arguments.contains(Options.domain) ? appOptions : [Options.port] + appOptions)
    {
      throw CommandFailure.usage("\(option.spelling) needs --app", help: example)
    }
    guard arguments.operands.count < 2, !arguments.operands.contains(where: HostOperand.isMeant) else {
      throw CommandFailure.usage("init takes one directory, and hosts only with --app", help: example)
    }
    let addsBackup = arguments.contains(Options.backup) && !arguments.contains(Options.nixos)
    if addsBackup || arguments.contains(Options.domain) {
      let domain = try parseDomain(arguments)
      try arguments.rejectOptions(
        [Options.nixos, Options.flake, Options.vm], withoutEffectIn: spellAddition(domain: domain))
      return .additions(domain: domain)
    }
    if arguments.contains(Options.vm) {
      try arguments.rejectOptions([Options.nixos, Options.flake], withoutEffectIn: "--vm")
      return .virtualMachine
    }
    guard let path = arguments.value(of: Options.flake) else {
      return .starter(isNixOS: arguments.contains(Options.nixos))
    }
    try arguments.rejectOptions([Options.nixos], withoutEffectIn: "--flake")
    guard !path.isEmpty else {
      throw CommandFailure.usage(
        "--flake needs a directory", help: "run `imagegen init --flake .` beside your flake.nix")
    }
    let words =
      ["imagegen", "init"] + arguments.operands
      + arguments.repeatedArguments(for: Options.flake, .profiles, .out, .secrets)
    return .flake(path: path, retryCommand: words.map(shellWord).joined(separator: " "))
  }

  /// Validates the options and hosts of a command line with `--app`.
  private static func parseApp(_ arguments: ParsedArguments, directory: String?) throws -> App {
    try arguments.rejectOptions([Options.nixos, Options.flake, Options.vm], withoutEffectIn: "--app")
    guard let path = arguments.value(of: Options.app), !path.isEmpty else {
      throw CommandFailure.usage("--app needs a program", help: example)
    }
    // Pages with a domain have Caddy's port.
    guard let port = arguments.value(of: Options.port) ?? (arguments.contains(Options.domain) ? "443" : nil)
    else { throw missingPortError }
    let settings = try AppSettings(
      port: port, secrets: arguments.values(of: Options.secret),
      hosts: Array(arguments.operands.dropFirst(directory == nil ? 0 : 1)),
      hasBackup: arguments.contains(Options.backup),
      domain: try parseDomain(arguments))
    if let directory { try HostOperand.refuse(asDirectory: directory) }
    return App(
      path: path, startCommand: arguments.value(of: Options.command),
      buildCommand: arguments.value(of: Options.build), settings: settings)
  }

  /// Returns the validated value of `--domain`, if it was given.
  private static func parseDomain(_ arguments: ParsedArguments) throws -> SiteName? {
    guard let text = arguments.value(of: Options.domain) else { return nil }
    return try SiteName(text)
  }

  /// Returns the option that asks for an addition to a fleet, as messages repeat it.
  private static func spellAddition(domain: SiteName?) -> String {
    domain.map { "--domain \($0)" } ?? "--backup"
  }

  // MARK: Writing

  /// Writes the example fleet, and prints the next steps.
  private func writeStarter(isNixOS: Bool, in session: Session) throws -> ExitStatus {
    let new = try NewFleet(directory ?? session.profiles + "/starter")
    let files =
      hasBackup
      ? NixOSBackupStarter.files(fleet: new.name)
      : Starter.files(fleet: new.name, isNixOS: isNixOS)
    try new.write(files)
    logFiles(files, of: new, in: session)
    updateIgnoreFile(in: session)
    let folder = shellWord(new.folder)
    let place = makeProfilesOption(for: new.folder).map(shellWord)
    if isNixOS {
      let fleet = [new.name] + place
      session.tell("next, put your SSH public key into \(folder)/fleet.yaml: nobody else can log in")
      session.tell("next, describe your machines in \(folder)/nodes")
      if hasBackup { session.tell(NixOSBackupStarter.firstStep(fleet: new.name, place: place)) }
      session.tell(
        "next, run `\(OfferedCommand(.secrets, fleet))` to create the host keys and the release key")
      session.tell("next, run `\(OfferedCommand(.pin, fleet))` to lock nixpkgs and disko")
    }
    session.tell(
      "next, run `imagegen check --profiles \(folder)` and `\(imagegen: .build, "--all", "--profiles", folder)`"
    )
    if hasBackup { NixOSBackupStarter.nextSteps(fleet: new.name, place: place).forEach(session.tell) }
    return .done
  }

  /// Adds the services for a domain or a backup to an existing fleet, and prints the next steps.
  private func addServices(domain: SiteName?, in session: Session) throws -> ExitStatus {
    let option = Self.spellAddition(domain: domain)
    let selection = try FleetSelection(
      onlyFleetIn: directory ?? session.profiles, places: session.places
    ) { (names: [String]) -> CommandFailure in
      .usage(
        "there are several fleets: " + names.joined(separator: ", "),
        help: "name the directory of one: `imagegen init DIR \(option)`")
    }
    guard let context = selection.parts.first?.context, !selection.report.hasErrors else {
      try session.show(selection.report.errors, sources: selection.registry)
      session.tell("nothing was written; correct this, then run the command again")
      return .findings
    }
    let starter = try FleetAdditions(
      context, domain: domain, port: port, hasBackup: hasBackup)
    for path in try starter.write() { session.tell("wrote " + path) }
    let places: [String] =
      makeProfilesOption(for: context.profiles.folder) + directoryArguments
    starter.nextSteps(places: places).forEach(session.tell)
    return .done
  }

  /// Writes a fleet with one virtual machine, and prints the next steps.
  private func writeVirtualMachine(in session: Session) throws -> ExitStatus {
    let new = try NewFleet(directory ?? session.profiles + "/starter")
    let starter = MachineStarter(fleet: new.name, key: try MachineStarter.Key())
    try new.write(starter.files)
    logFiles(starter.files, of: new, in: session)
    updateIgnoreFile(in: session)
    starter.assumptions.forEach(session.tell)
    let place = makeProfilesOption(for: new.folder).map(shellWord)
    session.tell(
      "next, create the key that signs its releases: `\(OfferedCommand(.secrets, ["\(new.name)"] + place))`")
    session.tell(
      "then write its disk: `\(OfferedCommand(.image, ["\(new.name)/\(MachineStarter.node)"] + place))`")
    return .done
  }

  /// Inspects the app and its hosts, writes a fleet that runs it, and prints the assumptions and the next steps.
  private nonisolated(nonsending) func writeFleet(for app: App, in session: Session) async throws
    -> ExitStatus
  {
    let program = try AppProgram(app.path, command: app.startCommand, build: app.buildCommand)
    guard port != nil || program.isPages else { throw Self.missingPortError }
    let new = try makeFleet(named: program.name, in: session)
    let isTold = !session.isQuiet && session.format == .text
    let user = AppStarter.Operator(
      tell: { if isTold { Console.say($0 + "\n") } },
      agrees: HostQuestion.isPossible ? { Console.agrees($0) } : nil)
    let starter = try await AppStarter(
      new, program: program, settings: app.settings, secrets: session.secrets, operator: user)
    starter.hostLines.forEach(session.tell)
    let outcome = try starter.write(places: session.places) { report, sources throws(CommandFailure) in
      try session.show(report, sources: sources)
    }
    guard outcome != .refused else {
      session.tell("nothing was written; correct this, then run the command again")
      return .findings
    }
    logFiles(starter.files, of: new, in: session)
    if let path = starter.pinFile { session.tell("wrote " + path) }
    updateIgnoreFile(adding: program.scratch, in: session)
    for assumption in program.assumptions { session.tell("assumed: " + assumption) }
    if hasBackup {
      session.tell("assumed: the app keeps its data in $DATA; nothing else is saved")
    }
    for declaration in program.passedOver { session.tell("passed over: " + declaration) }
    starter.warnings.forEach(Console.warn)
    let places = makeProfilesOption(for: new.folder) + directoryArguments
    for question in starter.questions {
      session.tell(HostTerminal.isTerminal(.standardError) ? FittedText.of(question) : question)
    }
    if outcome == .flawed { session.tell("correct the errors above first") }
    starter.nextSteps(places: places).forEach(session.tell)
    return outcome == .ready ? .done : .findings
  }

  /// Writes a fleet with a node for each NixOS configuration of a flake, and prints the next steps.
  ///
  /// Such a fleet has no secrets, so .gitignore stays as it is: `secrets` may be the user's directory.
  private nonisolated(nonsending) func writeFleet(
    forFlakeAt path: String, retryCommand: String, in session: Session
  ) async throws -> ExitStatus {
    let new = try makeFleet(named: "machines", in: session)
    let (folder, name) = (new.folder, new.name)
    let flake = OwnFlake(
      directory: path, secretsDirectory: session.secrets.path, outputDirectory: session.out)
    let found = await flake.listConfigurations(retryCommand: retryCommand)
    guard let configurations = found.value else {
      try session.show(found.report, sources: SourceRegistry())
      return HostProgram.find("nix") == nil ? .environment : .findings
    }
    let (logins, omissions) = await flake.readDeclaredLogins(of: configurations)
    omissions.forEach(session.tell)
    let starter = OwnFlakeStarter(configurations: configurations, logins: logins)
    let files = starter.files(fleet: name, flake: flake.relativePath(from: folder))
    try new.write(files, directories: ["services"])
    logFiles(files, of: new, in: session)
    for other in starter.leftOut {
      Console.say("left out \(other.debugDescription): give it a plainer name in the flake\n")
    }
    let named: [String] = ["--profiles", shellWord(folder)]
    let place = makeProfilesOption(for: folder).map(shellWord)
    // The name of a node wins over that of its fleet.
    let fleet = starter.nodes.contains { $0.name == name } ? ["--all"] + named : [name] + place
    session.tell(
      "next, say in \(folder)/nodes how ssh reaches each machine, and in fleet.yaml which ones form a cluster"
    )
    session.tell(
      "then run `\(OfferedCommand(.check, place))`, and `\(OfferedCommand(.deploy, fleet))` to see the plan")
    return .done
  }

  /// Returns a new fleet in the named directory, or below `profiles` if none was named or it is a repository.
  private func makeFleet(named name: String, in session: Session) throws -> NewFleet {
    guard let directory else { return try NewFleet(session.profiles + "/" + name) }
    let isProject = ["flake.nix", ".git"].contains { (try? HostFile.status(directory + "/" + $0)) != nil }
    return try NewFleet(isProject ? WorkingFolder().shown(directory + "/profiles/" + name) : directory)
  }

  /// Returns the `--profiles` option that other commands need to find the fleet in a directory, if they need one.
  private func makeProfilesOption(for directory: String) -> [String] {
    WorkingFolder.parent(of: WorkingFolder().shown(directory)) == "profiles" ? [] : ["--profiles", directory]
  }

  /// Logs the path of each file that was written.
  private func logFiles(_ files: [NewFleet.File], of new: NewFleet, in session: Session) {
    for path in new.listing(of: files) { session.tell("wrote " + path) }
  }

  /// Adds the secrets and output directories, and `others`, to .gitignore if the working directory is in a repository.
  ///
  /// `secrets` and `build` see to that as well, so a failure does not undo the fleet.
  private func updateIgnoreFile(adding others: [String] = [], in session: Session) {
    let place = WorkingFolder()
    guard let here = place.path, IgnoreFile.isInRepository(here) else { return }
    let folders = ([session.secrets.path, session.out] + others).compactMap {
      WorkingFolder.relative(place.absolute($0), to: here)
    }
    do throws(HostError) {
      let added = try IgnoreFile.add(folders.filter { !$0.isEmpty }, in: here)
      if !added.isEmpty {
        session.tell("wrote .gitignore, so that git ignores " + added.joined(separator: " and "))
      }
    } catch {
      Console.warn(error.message)
    }
  }
}
