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

/// `imagegen init`.
enum InitCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let arguments = session.arguments
    guard !arguments.flag("app") else { return try await runForApp(session) }
    let ofApp: [String] = (arguments.flag("domain") ? [] : ["port"]) + ["secret", "command", "build"]
    if let option = ofApp.first(where: arguments.flag) {
      throw .usage("--\(option) needs --app", help: example)
    }
    guard arguments.operands.count < 2, !arguments.operands.contains(where: HostOperand.isMeant) else {
      throw .usage("init takes one directory, and hosts only with --app", help: example)
    }
    let addsBackup = arguments.flag("backup") && !arguments.flag("nixos")
    guard !addsBackup, !arguments.flag("domain") else { return try runForAdditions(session) }
    guard !arguments.flag("vm") else { return try runForMachine(session) }
    guard arguments.flag("flake") else { return try runForStarter(session) }
    try arguments.refuse(["nixos"], in: "--flake")
    return try await runForFlake(session)
  }

  private static let example =
    "run `imagegen init --app ./server.py --port 8000 root@192.0.2.11`, for example"

  private static func runForStarter(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let new = try NewFleet(session.arguments.operands.first ?? session.profiles + "/starter")
    let hasBackup = session.arguments.flag("backup")
    let files =
      hasBackup
      ? NixOSBackupStarter.files(fleet: new.name)
      : Starter.files(fleet: new.name, isNixOS: session.arguments.flag("nixos"))
    try new.write(files)
    tell(files, of: new, session)
    ignore(session)
    let folder = shellWord(new.folder)
    let place = profilesOption(for: new.folder).map(shellWord)
    if session.arguments.flag("nixos") {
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

  /// What a command needs to find the fleet in a directory.
  private static func profilesOption(for folder: String) -> [String] {
    WorkingFolder.parent(of: WorkingFolder().shown(folder)) == "profiles" ? [] : ["--profiles", folder]
  }

  private static func domain(_ arguments: ParsedArguments) throws(CommandFailure) -> SiteName? {
    guard let text = arguments.value("domain") else { return nil }
    return try SiteName(text)
  }

  private static func runForAdditions(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let arguments: ParsedArguments = session.arguments
    let site: SiteName? = try domain(arguments)
    let option: String = site.map { "--domain \($0)" } ?? "--backup"
    try arguments.refuse(["nixos", "flake", "vm"], in: option)
    let selection: FleetSelection = try FleetSelection(
      onlyFleetIn: arguments.operands.first ?? session.profiles, places: session.places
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
    let starter: FleetAdditions = try FleetAdditions(
      context, domain: site, port: arguments.value("port"), hasBackup: arguments.flag("backup"))
    for path in try starter.write() { session.tell("wrote " + path) }
    let places: [String] =
      profilesOption(for: context.profiles.folder) + arguments.words(of: "out", "secrets")
    starter.nextSteps(places: places).forEach(session.tell)
    return .done
  }

  private static func runForMachine(_ session: Session) throws(CommandFailure) -> ExitStatus {
    try session.arguments.refuse(["nixos", "flake"], in: "--vm")
    let new = try NewFleet(session.arguments.operands.first ?? session.profiles + "/starter")
    let starter = MachineStarter(fleet: new.name, key: try MachineStarter.Key())
    try new.write(starter.files)
    tell(starter.files, of: new, session)
    ignore(session)
    starter.assumptions.forEach(session.tell)
    let place: [String] = profilesOption(for: new.folder).map(shellWord)
    session.tell(
      "next, create the key that signs its releases: `\(OfferedCommand(.secrets, ["\(new.name)"] + place))`")
    session.tell(
      "then write its disk: `\(OfferedCommand(.image, ["\(new.name)/\(MachineStarter.node)"] + place))`")
    return .done
  }

  private nonisolated(nonsending) static func runForApp(_ session: Session) async throws(CommandFailure)
    -> ExitStatus
  {
    let arguments = session.arguments
    try arguments.refuse(["nixos", "flake", "vm"], in: "--app")
    let path: String = arguments.value("app") ?? ""
    let lack: CommandFailure = .usage(
      path.isEmpty ? "--app needs a program" : "--app needs --port, the port that the app listens on",
      help: path.isEmpty ? example : "add --port and the number, such as --port 8000")
    // Pages with a domain have Caddy's port.
    guard !path.isEmpty, let port = arguments.value("port") ?? (arguments.flag("domain") ? "443" : nil) else {
      throw lack
    }
    let folder = arguments.operands.first.flatMap { HostOperand.isMeant($0) ? nil : $0 }
    let settings = try AppSettings(
      port: port, secrets: arguments.values("secret"),
      hosts: Array(arguments.operands.dropFirst(folder == nil ? 0 : 1)), hasBackup: arguments.flag("backup"),
      domain: try domain(arguments))
    if let folder { try HostOperand.refuse(asDirectory: folder) }
    let program = try AppProgram(path, command: arguments.value("command"), build: arguments.value("build"))
    guard arguments.flag("port") || program.isPages else { throw lack }
    let new = try newFleet(in: folder, named: program.name, session)
    let isTold = !session.isQuiet && session.format == .text
    let user = AppStarter.Operator(
      tell: { if isTold { Console.say($0 + "\n") } },
      agrees: HostQuestion.isPossible ? { Console.agrees($0) } : nil)
    let starter = try await AppStarter(
      new, program: program, settings: settings, secrets: session.secrets, operator: user)
    starter.hostLines.forEach(session.tell)
    let outcome = try starter.write(places: session.places) { report, sources throws(CommandFailure) in
      try session.show(report, sources: sources)
    }
    guard outcome != .refused else {
      session.tell("nothing was written; correct this, then run the command again")
      return .findings
    }
    tell(starter.files, of: new, session)
    if let path = starter.pinFile { session.tell("wrote " + path) }
    ignore(session, and: program.scratch)
    for assumption in program.assumptions { session.tell("assumed: " + assumption) }
    if arguments.flag("backup") {
      session.tell("assumed: the app keeps its data in $DATA; nothing else is saved")
    }
    for declaration in program.passedOver { session.tell("passed over: " + declaration) }
    starter.warnings.forEach(Console.warn)
    let places = profilesOption(for: new.folder) + arguments.words(of: "out", "secrets")
    for question in starter.questions {
      session.tell(HostTerminal.isTerminal(.standardError) ? FittedText.of(question) : question)
    }
    if outcome == .flawed { session.tell("correct the errors above first") }
    starter.nextSteps(places: places).forEach(session.tell)
    return outcome == .ready ? .done : .findings
  }

  /// `init --flake`. Such a fleet has no secrets, so .gitignore stays as it is: `secrets` may be the user's directory.
  private nonisolated(nonsending) static func runForFlake(_ session: Session) async throws(CommandFailure)
    -> ExitStatus
  {
    let arguments = session.arguments
    guard let path = arguments.value("flake"), !path.isEmpty else {
      throw .usage("--flake needs a directory", help: "run `imagegen init --flake .` beside your flake.nix")
    }
    let new = try newFleet(in: arguments.operands.first, named: "machines", session)
    let (folder, name) = (new.folder, new.name)
    let flake = OwnFlake(
      directory: path, secretsDirectory: session.secrets.path, outputDirectory: session.out)
    let words =
      ["imagegen", "init"] + arguments.operands + arguments.words(of: "flake", "profiles", "out", "secrets")
    let found = await flake.listConfigurations(retryCommand: words.map(shellWord).joined(separator: " "))
    guard let configurations = found.value else {
      try session.show(found.report, sources: SourceRegistry())
      return HostProgram.find("nix") == nil ? .environment : .findings
    }
    let (logins, omissions) = await flake.readDeclaredLogins(of: configurations)
    omissions.forEach(session.tell)
    let starter: OwnFlakeStarter = OwnFlakeStarter(configurations: configurations, logins: logins)
    let files = starter.files(fleet: name, flake: flake.relativePath(from: folder))
    try new.write(files, directories: ["services"])
    tell(files, of: new, session)
    for other in starter.leftOut {
      Console.say("left out \(other.debugDescription): give it a plainer name in the flake\n")
    }
    let named: [String] = ["--profiles", shellWord(folder)]
    let place: [String] = profilesOption(for: folder).map(shellWord)
    // The name of a node wins over that of its fleet.
    let fleet: [String] = starter.nodes.contains { $0.name == name } ? ["--all"] + named : [name] + place
    session.tell(
      "next, say in \(folder)/nodes how ssh reaches each machine, and in fleet.yaml which ones form a cluster"
    )
    session.tell(
      "then run `\(OfferedCommand(.check, place))`, and `\(OfferedCommand(.deploy, fleet))` to see the plan")
    return .done
  }

  /// In DIR; below its profiles/ if DIR is left out or is a repository.
  private static func newFleet(in folder: String?, named name: String, _ session: Session)
    throws(CommandFailure)
    -> NewFleet
  {
    guard let folder else { return try NewFleet(session.profiles + "/" + name) }
    let isProject = ["flake.nix", ".git"].contains { (try? HostFile.status(folder + "/" + $0)) != nil }
    return try NewFleet(isProject ? WorkingFolder().shown(folder + "/profiles/" + name) : folder)
  }

  private static func tell(_ files: [NewFleet.File], of new: NewFleet, _ session: Session) {
    for path in new.listing(of: files) { session.tell("wrote " + path) }
  }

  /// Keeps the secrets and results to come out of the user's repository. `secrets` and `build` see to that as well, so a
  /// failure does not undo the fleet.
  private static func ignore(_ session: Session, and others: [String] = []) {
    let place = WorkingFolder()
    guard let here = place.path, IgnoreFile.isInRepository(here) else { return }
    let folders = ([session.secrets.path, session.out] + others).compactMap {
      WorkingFolder.relative(place.absolute($0), to: here)
    }
    do throws(HostError) {
      let added: [String] = try IgnoreFile.add(folders.filter { !$0.isEmpty }, in: here)
      if !added.isEmpty {
        session.tell("wrote .gitignore, so that git ignores " + added.joined(separator: " and "))
      }
    } catch {
      Console.warn(error.message)
    }
  }
}
