internal import CommandLineKit
internal import Diagnostics
internal import Host
internal import Encodings
internal import Profiles
internal import SecretStore

/// `imagegen init`.
enum InitCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let folder = session.arguments.operands.first ?? session.profiles + "/starter"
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
    do throws(HostError) {
      for file in Starter.files(fleet: name, isNixOS: session.arguments.flag("nixos")) {
        let path = folder + "/" + file.path
        try HostFile.makeDirectories(String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]), mode: 0o755)
        try HostFile.write(Array(file.text.utf8), to: path, mode: 0o644)
        session.tell("wrote \(path)")
      }
      try HostFile.write(JSONSchema.document.pretty, to: folder + "/imagegen.schema.json", mode: 0o644)
      try ignore(session)
    } catch {
      throw .environment(error)
    }
    if session.arguments.flag("nixos") {
      session.tell("next, put your SSH public key into \(folder)/fleet.yaml: nobody else can log in")
    }
    session.tell(
      "next, run `imagegen check --profiles \(folder)` and `imagegen build --all --profiles \(folder)`")
    return .done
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
