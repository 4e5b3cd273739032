public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections
internal import Pipeline
internal import Profiles
public import ProgramSources
public import SecretStore

/// `init --app`: from a program and its hosts to a fleet that runs as it is.
public struct AppStarter {
  /// Who is told and asked.
  public struct Operator {
    let tell: @Sendable (String) -> Void
    let agrees: ((String) -> Bool)?

    /// - Parameter agrees: Asks a question; `nil` without a terminal.
    public init(tell: @escaping @Sendable (String) -> Void, agrees: ((String) -> Bool)?) {
      (self.tell, self.agrees) = (tell, agrees)
    }
  }

  /// What came of writing.
  public enum Outcome {
    case ready
    /// The fleet is there, but no release can be made of the repository yet.
    case flawed
    /// Nothing is there.
    case refused
  }

  private let profiles: AppProfiles
  private let store: SecretFolder
  /// Whether the operator has accepted the keys that their known_hosts lacks.
  private let acceptsKeys: Bool

  /// Asks the hosts what they are. Nothing is written yet.
  public nonisolated(nonsending) init(
    _ fleet: NewFleet, program: AppProgram, settings: AppSettings, secrets: SecretStores,
    operator user: Operator
  ) async throws(CommandFailure) {
    if case .pages = program.recipe.start, !settings.secrets.isEmpty {
      throw .usage("pages have no use for a secret", help: "remove --secret")
    }
    if case .pages = program.recipe.start, settings.hasBackup {
      throw .usage("pages have no data to save", help: "remove --backup")
    }
    guard !settings.hasBackup || fleet.name != BackupService.name else {
      throw .usage(
        "the app and its backup would both be the service \(fleet.name)",
        help: "name another directory for the fleet, such as profiles/app")
    }
    store = secrets.folder(of: fleet.name)
    acceptsKeys = user.agrees != nil
    var hosts: [SurveyedHost] = []
    if !settings.hosts.isEmpty {
      try Self.requireRoomForPins(in: store)
      hosts = try await HostSurvey.ask(
        HostOperand.nodes(settings.hosts), for: program.recipe.interpreter, tell: user.tell
      ) {
        host, key throws(CommandFailure) in
        try Self.trust(key, of: host, user)
      }
    }
    if settings.hasBackup, let host = hosts.first(where: { !$0.system.hasApt }) {
      throw .refusal(
        "--backup needs Debian or Ubuntu, and \(host.remote.shown) runs \(host.system.title)",
        "remove --backup")
    }
    profiles = AppProfiles(fleet: fleet, program: program, settings: settings, hosts: hosts)
    try requireOwnMachines()
    try profiles.requireRoomForCaddy()
  }

  /// Writes profiles and pins, and checks them. They stay if all errors are about the repository's files, as the
  /// remedy may be a line in them.
  ///
  /// - Parameter show: Gets the errors while their files exist.
  public func write(places: ProjectPlaces, show: (Report, SourceRegistry) throws(CommandFailure) -> Void)
    throws(CommandFailure) -> Outcome
  {
    let pinned = profiles.hosts.filter(isPinned).map { ($0.remote, $0.key) }
    let new = try NewFiles { (new: inout NewFiles) throws(HostError) in
      if !pinned.isEmpty {
        try new.makeDirectory(store.path, mode: 0o700)
        try new.write(HostSurvey.pins(pinned), to: store.path + "/" + HostKeyPins.name)
      }
      try profiles.fleet.add(profiles.files, to: &new)
    }
    // Before the first commit, there is no release to check.
    guard profiles.program.isCommitted else { return .ready }
    var isKept = false
    defer { if !isKept { new.remove() } }
    let selection = try FleetSelection(profiles: profiles.fleet.folder, operands: [], places: places)
    var report = selection.report
    for part in selection.parts { report.merge(FleetChecking.report(on: part.nodes, in: part.context)) }
    isKept = report.errors.diagnostics.allSatisfy { error in
      ShippingRules.all.contains { $0.code == error.code }
    }
    guard report.hasErrors else { return .ready }
    try show(report.errors, selection.registry)
    return isKept ? .flawed : .refused
  }

  public var files: [NewFleet.File] { profiles.files }

  /// The file with the host keys, if any is pinned.
  public var pinFile: String? {
    profiles.hosts.contains(where: isPinned) ? store.path + "/" + HostKeyPins.name : nil
  }

  /// A line for each host.
  public var hostLines: [String] {
    profiles.hosts.map { host in
      let key =
        host.key.isTrusted
        ? "host key as in your known_hosts" : isPinned(host) ? "host key accepted" : "host key not pinned"
      return "\(host.remote.node)  \(host.remote.shown)  \(host.system.title)  \(key)"
    }
  }

  /// What will probably keep the app from working as its repository says.
  public var warnings: [String] { AppWarnings(profiles: profiles).lines }

  /// What only the operator knows.
  public var questions: [String] {
    AppQuestions.lines(
      of: profiles.program.recipe, settings: profiles.settings,
      service: "\(profiles.fleet.folder)/services/\(profiles.fleet.name).yaml")
  }

  /// The commands that lead to a running app.
  ///
  /// - Parameter places: Options that name directories.
  public func nextSteps(places: [String]) -> [String] {
    let (fleet, place) = (profiles.fleet.name, places.map(shellWord))
    let site: [String] =
      profiles.caddy?.advice(on: profiles.hosts.first?.remote.node ?? "web1", place: place) ?? []
    return stepsToDeploy(fleet, place) + backupSteps(fleet, place) + site
  }

  private func backupSteps(_ fleet: String, _ place: [String]) -> [String] {
    guard profiles.settings.hasBackup else { return [] }
    guard !profiles.hosts.isEmpty else {
      return BackupService.firstRuns(.labRun, on: ["web1"], of: fleet, place: place)
        + ["in the lab, the backup stays on its host; for servers:"]
        + BackupService.advice(for: fleet, place: place)
    }
    let nodes: [String] = profiles.hosts.map(\.remote.node)
    return BackupService.firstRuns(.run, on: nodes, of: fleet, place: place)
      + BackupService.advice(for: fleet, place: place)
  }

  private func stepsToDeploy(_ fleet: String, _ place: [String]) -> [String] {
    let hasBackup: Bool = profiles.settings.hasBackup
    let deploy: [String] = (hasBackup ? [fleet, "--start-empty"] : [fleet]) + place
    var lines = ["next, run:"]
    if !profiles.program.isCommitted { lines = ["next, add the app's files with `git add`, and run:"] }
    let paths = [profiles.fleet.folder, ".gitignore"].filter { (try? HostFile.status($0)) != nil }
    let commit = "  git add \(paths.map(shellWord).joined(separator: " ")) && git commit -m 'Add the fleet'"
    guard !profiles.hosts.isEmpty else {
      return lines + [
        commit, "  \(OfferedCommand(.labUp, [fleet] + place))", "  \(OfferedCommand(.labDeploy, deploy))",
      ]
    }
    let given: [String] =
      profiles.settings.secrets.map(\.name) + (hasBackup ? [BackupService.repository] : [])
    let secrets = given.map { "  \(OfferedCommand(.secretsSet, ["\(fleet)/\($0)"] + place))" }
    let store = secrets.isEmpty ? ["  \(OfferedCommand(.secrets, [fleet] + place))"] : secrets
    // The first of these commands adds a file to the fleet's directory, but needs a release.
    lines += profiles.program.isCommitted ? store + [commit] : [commit] + store
    let pins = profiles.hosts.filter { !isPinned($0) }.map { "\($0.remote.node)=\($0.key.shown.fingerprint)" }
    if !pins.isEmpty { lines.append("compare these host keys with the machines' consoles, then run:") }
    return lines + [(["  \(OfferedCommand(.deploy, deploy))"] + pins).joined(separator: " \\\n    --pin ")]
  }

  private func isPinned(_ host: SurveyedHost) -> Bool { acceptsKeys || host.key.isTrusted }

  /// Without a terminal, a host with an unknown key is asked but not pinned: it learns nothing but the interpreter's name,
  /// and `deploy` compares its answers with the machine that the operator pins.
  private static func trust(_ key: OfferedKey, of host: RemoteHost, _ user: Operator) throws(CommandFailure) {
    let fingerprint = key.shown.fingerprint
    guard !key.isContradicted else {
      throw CommandFailure(
        status: .findings,
        message: "\(host.shown) has the host key \(fingerprint), and your known_hosts has another",
        help: "compare it with the machine's console; `\(host.login)` shows the line of known_hosts")
    }
    guard !key.isTrusted, let agrees = user.agrees,
      !agrees("\(host.shown) has this host key:\n  \(fingerprint)\nDoes the machine's console show the same?")
    else { return }
    throw CommandFailure(
      status: .findings, message: "the host key of \(host.shown) was not accepted; nothing was written",
      help: "run `ssh-keyscan localhost | ssh-keygen -lf -` at its console")
  }

  private static func requireRoomForPins(in store: SecretFolder) throws(CommandFailure) {
    let pins = store.path + "/" + HostKeyPins.name
    let (objection, status): (ForeignWork?, FileStatus?)
    do throws(HostError) {
      (objection, status) = (try OwnWork.objection(toAddingSecrets: store.path), try HostFile.status(pins))
    } catch {
      throw .environment(error)
    }
    if let objection {
      throw CommandFailure(status: .findings, message: objection.message, help: objection.help)
    }
    guard status != nil else { return }
    throw CommandFailure(
      status: .findings, message: "\(pins) already exists",
      help: "choose a directory with another name; if no fleet uses that file any more, remove it")
  }

  private func requireOwnMachines() throws(CommandFailure) {
    for (index, host) in profiles.hosts.enumerated() {
      if let other = profiles.hosts[..<index].first(where: { $0.machine == host.machine }) {
        throw .usage(
          "\(other.remote.shown) and \(host.remote.shown) are the same machine", help: "name it once")
      }
      if let owner = host.identity,
        ![host.remote.node, "\(profiles.fleet.name)/\(host.remote.node)"].contains(owner)
      {
        throw CommandFailure(
          status: .findings, message: "\(host.remote.shown) is already the node \(owner.debugDescription)",
          help: "add the app to that fleet as another service, or name another host")
      }
    }
  }
}
