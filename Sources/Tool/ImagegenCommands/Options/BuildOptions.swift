internal import Building
internal import CommandLineKit

extension OptionSpec {
  static let signatures: OptionSpec = .init(
    "signatures", .one("DIR"),
    help: "verify the bundle signatures of DIR, a build of the same release by others, and add them")
  static let rebuild: OptionSpec = .init(
    "rebuild", help: "run the build steps although their sources have not changed")
}

/// The options of the commands that build nodes: `--signatures` and `--rebuild`.
struct BuildOptions {
  private var signaturesDirectory: String?
  private var runsAllSteps: Bool = false

  /// Returns the settings for a build with these options, in the session's directories.
  func makeSettings(in session: Session, skipsBuildSteps: Bool = false) -> BuildSettings {
    var settings = BuildSettings(
      secrets: session.secrets, out: session.out, signatures: signaturesDirectory, jobs: session.jobs)
    settings.steps = runsAllSteps ? .all : .outdated
    if skipsBuildSteps { settings.steps = .kept }
    let isShown = !session.isQuiet
    settings.tell = { if isShown { Console.say($0 + "\n") } }
    return settings
  }
}

extension BuildOptions {
  init(_ arguments: ParsedArguments) {
    signaturesDirectory = arguments.value(of: .signatures)
    runsAllSteps = arguments.contains(.rebuild)
  }
}
