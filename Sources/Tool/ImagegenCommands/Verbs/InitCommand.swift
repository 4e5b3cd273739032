internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Host
internal import Encodings
internal import Profiles
internal import SecretStore

/// `imagegen init`.
enum InitCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let folder = session.arguments.operands.first ?? session.profiles + "/starter"
    let name = try name(ofNew: folder)
    try write(Starter.files(fleet: name, isNixOS: session.arguments.flag("nixos")), to: folder, session)
    do throws(HostError) { try ignore(session) } catch { throw .environment(error) }
    if session.arguments.flag("nixos") {
      session.tell("next, put your SSH public key into \(folder)/fleet.yaml: nobody else can log in")
      session.tell("next, run `imagegen pin \(name) --profiles \(folder)` to lock nixpkgs and disko")
    }
    session.tell(
      "next, run `imagegen check --profiles \(folder)` and `imagegen build --all --profiles \(folder)`")
    return .done
  }

  /// `init --flake`. Such a fleet has no secrets, so .gitignore stays as it is: `secrets` may be the user's directory.
  nonisolated(nonsending) static func runForFlake(_ session: Session) async throws(CommandFailure)
    -> ExitStatus
  {
    let arguments = session.arguments
    try arguments.refuse(["nixos"], in: "--flake")
    guard let path = arguments.value("flake"), !path.isEmpty else {
      throw .usage("--flake needs a directory", help: "run `imagegen init --flake .` beside your flake.nix")
    }
    let given = arguments.operands.first.map(WorkingFolder.trimmed)
    var folder = given ?? session.profiles + "/machines"
    if given != nil,
      ["flake.nix", ".git"].contains(where: { (try? HostFile.status(folder + "/" + $0)) != nil })
    {
      folder = WorkingFolder().shown(folder + "/profiles/machines")
    }
    let name = try name(ofNew: folder)
    let flake = OwnFlake(path, secrets: session.secrets.path, out: session.out)
    let words =
      ["imagegen", "init"] + arguments.operands + arguments.words(of: "flake", "profiles", "out", "secrets")
    let found = await flake.configurations(again: words.map(shellWord).joined(separator: " "))
    guard let starter = found.value.map(OwnFlakeStarter.init) else {
      try session.show(found.report, sources: SourceRegistry())
      return HostProgram.find("nix") == nil ? .environment : .findings
    }
    try write(starter.files(fleet: name, flake: flake.path(from: folder)), to: folder, session)
    do throws(HostError) { try HostFile.makeDirectories(folder + "/services", mode: 0o755) } catch {
      throw .environment(error)
    }
    for other in starter.leftOut {
      Console.say("left out \(other.debugDescription): give it a plainer name in the flake\n")
    }
    let place = WorkingFolder().shown(folder) == "profiles/" + name ? "" : " --profiles " + shellWord(folder)
    let fleet = (starter.nodes.contains { $0.name == name } ? "--fleet " : "") + name
    session.tell(
      "next, say in \(folder)/nodes how ssh reaches each machine, and in fleet.yaml which ones form a cluster"
    )
    session.tell("then run `imagegen check\(place)`, and `imagegen deploy \(fleet)\(place)` to see the plan")
    return .done
  }

  /// The name of the fleet in a directory that has nothing yet.
  private static func name(ofNew folder: String) throws(CommandFailure) -> String {
    let name = folder.split(separator: "/").last.map(String.init) ?? "starter"
    guard Starter.isName(name) else {
      throw .usage(
        "\(name) is not a valid fleet name",
        help: "start with a lower-case letter, followed by letters, digits or hyphens")
    }
    guard try isFree(folder) else {
      throw CommandFailure(
        status: .findings, message: "\(folder) already exists and is not empty",
        help: "choose another directory")
    }
    return name
  }

  private static func write(_ files: [(path: String, text: String)], to folder: String, _ session: Session)
    throws(CommandFailure)
  {
    do throws(HostError) {
      for file in files {
        let path = folder + "/" + file.path
        try HostFile.makeDirectories(String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]), mode: 0o755)
        try HostFile.write(Array(file.text.utf8), to: path, mode: 0o644)
        session.tell("wrote \(path)")
      }
      try HostFile.write(JSONSchema.document.pretty, to: folder + "/imagegen.schema.json", mode: 0o644)
    } catch {
      throw .environment(error)
    }
  }

  /// Keeps the secrets and results to come out of the user's repository.
  private static func ignore(_ session: Session) throws(HostError) {
    let place = WorkingFolder()
    guard let here = place.path, IgnoreFile.isInRepository(here) else { return }
    let folders = [session.secrets.path, session.out].compactMap {
      WorkingFolder.relative(place.absolute($0), to: here)
    }
    try IgnoreFile.add(folders.filter { !$0.isEmpty }, in: here)
  }

  /// Whether a folder is not there, or empty.
  private static func isFree(_ folder: String) throws(CommandFailure) -> Bool {
    do throws(HostError) {
      guard let status = try HostFile.status(folder) else { return true }
      guard status.kind == .directory else { return false }
      return try HostFile.list(folder).isEmpty
    } catch {
      throw .environment(error)
    }
  }
}
