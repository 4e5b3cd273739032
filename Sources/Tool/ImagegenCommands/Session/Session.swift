internal import AllRules
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import Labs
internal import Pipeline
internal import Profiles
internal import ProgramSources
internal import SecretStore
internal import UnitInspection

/// One run of a command: the values of the common options, and the ways to print findings and messages.
struct Session {
  /// The lab in whose network this process runs. Commands then use its results and secrets, and no others.
  static let lab: Lab? = HostEnvironment.value(Lab.variable).flatMap { $0.isEmpty ? nil : Lab(directory: $0) }

  let command: any Command.Type
  /// The name of the command as it was typed, such as `boot list`.
  let verb: String
  /// The name of the command in messages and JSON documents.
  private(set) var commandName: String
  let format: OutputFormat
  let jobs: Int
  let isQuiet: Bool
  /// The project's directories, as the options name them or as they were found.
  @Indirect private var directories: (project: String, profiles: String, out: String, secrets: String)
  private let color: Bool
  private let keyring: Keyring
  /// Whether findings are the result that the command was asked for, and so go to standard output.
  private let printsFindingsAsResult: Bool

  init(_ arguments: ParsedArguments) throws(CommandFailure) {
    verb = arguments.verb
    commandName = arguments.verb
    keyring = Keyring(identity: arguments.value(of: .identity), variable: HostEnvironment.value)
    format = OutputFormat(rawValue: arguments.printedFormat ?? "text") ?? .text
    isQuiet = arguments.contains(.quiet)
    guard let command = AllCommands.findCommand(named: arguments.verb) else {
      throw .usage("no command `\(arguments.verb)`")
    }
    self.command = command
    let words = arguments.values(of: .format).filter {
      ImageCommand.formats.contains($0) || $0 == arguments.printedFormat
    }
    if let word = words.first(where: { !(["text", "json"] + command.formats).contains($0) }) {
      let verbs = AllCommands.commands.filter { $0.formats.contains(word) }.map { $0.spec.name }
      throw .usage(
        "--format \(word) is only available for \(verbs.joined(separator: " and "))",
        help: "use text or json: every command supports them")
    }
    if let text = arguments.value(of: .jobs) {
      guard let number = Int(text), (1...1024).contains(number) else {
        throw .usage("--jobs needs a number from 1 to 1024, not \(text)")
      }
      jobs = number
    } else {
      jobs = HostMachine.processors
    }
    // A new fleet is written where its user is.
    let project =
      arguments.contains(.profiles) || command == InitCommand.self
      ? "" : ProjectFolder.search(for: "profiles")
    func locateDirectory(_ option: OptionSpec) -> String {
      (arguments.contains(option) ? "" : project)
        + WorkingFolder.trimmed(arguments.value(of: option) ?? option.long)
    }
    directories = (project, locateDirectory(.profiles), locateDirectory(.out), locateDirectory(.secrets))
    printsFindingsAsResult = command == LintCommand.self && !arguments.contains(LintCommand.Options.diff)
    let stream: HostStream = format == .text && !printsFindingsAsResult ? .standardError : .standardOutput
    color =
      switch arguments.value(of: .color) {
      case "always": true
      case "never": false
      default:
        HostTerminal.isTerminal(stream) && (HostEnvironment.value("NO_COLOR") ?? "").isEmpty
          && HostEnvironment.value("TERM") != "dumb"
      }
  }

  var profiles: String { directories.profiles }
  var out: String { Self.lab?.out ?? directories.out }
  var secrets: SecretStores {
    SecretStores(Self.lab?.secrets ?? directories.secrets, keyring: keyring, isOfLab: Self.lab != nil)
  }
  /// The lab that `imagegen lab` means.
  var ownLab: Lab { Self.lab ?? Lab(out: out) }
  var places: ProjectPlaces {
    ProjectPlaces(
      project: directories.project, profiles: profiles, secrets: directories.secrets, out: directories.out)
  }

  /// Returns a copy of this session whose results carry the name of another command.
  func reporting(as commandName: String) -> Session {
    var session = self
    session.commandName = commandName
    return session
  }

  /// The texts of a run: those that are known, and the rest read again by whoever needs them.
  static func sources(_ registry: SourceRegistry, known: [SourceID: [UInt8]] = [:]) -> SourceMap {
    SourceMap(registry: registry, known: known, read: SourceFile.bytes)
  }

  /// Returns a report without the warnings and notes that `.imagegen.yaml` accepts.
  func removingAcceptedFindings(from report: Report, sources: inout SourceRegistry) -> Report {
    do throws(CommandFailure) {
      return try AcceptedFindings.remove(from: report, profiles: profiles, registry: &sources)
    } catch {
      Console.warn(
        "the lint settings are not applied: \(error.message); `\(OfferedCommand(typed: "lint", ["--all"]))` says what to do"
      )
      return report
    }
  }

  /// Writes the findings of a command about profiles, except for those that the project accepts.
  func show(
    _ report: Report, sources: SourceRegistry, known: [SourceID: [UInt8]] = [:],
    summary: [(String, Int)] = [], members: [JSONValue.Member] = [], as other: OutputFormat? = nil,
    isFitted: Bool = false
  ) throws(CommandFailure) {
    var sources = sources
    let shown = removingAcceptedFindings(from: report, sources: &sources)
    try write(
      shown, sources: sources, known: known, summary: summary, members: members, as: other, isFitted: isFitted
    )
  }

  /// Writes findings where they belong: to stdout what the linter finds and all that programs read, other text to
  /// stderr.
  /// `members` are added to the JSON document. Beside a result that is no report, findings are text.
  /// With `isFitted`, a terminal gets them in 80 columns; a log always gets one line for each.
  func write(
    _ report: Report, sources: SourceRegistry, known: [SourceID: [UInt8]] = [:],
    summary: [(String, Int)] = [], members: [JSONValue.Member] = [], as other: OutputFormat? = nil,
    isFitted: Bool = false, failOn: FailureLevel = .error
  ) throws(CommandFailure) {
    let format = other ?? format
    let map = Self.sources(sources, known: known)
    let text = DiagnosticRenderer.render(
      report, command: commandName, format: format, sources: map, color: color,
      isFitted: isFitted && HostTerminal.isTerminal(.standardError),
      rules: RuleCatalogue.all,
      version: ToolVersion.number, summary: summary, members: members,
      groupsNodes: command == LintCommand.self,
      failOn: failOn)
    if format == .text, !(printsFindingsAsResult && other == nil) {
      Console.say(text)
    } else {
      try Console.print(text)
    }
  }

  /// Says what was given and has no effect. Programs that read JSON have people who read their logs.
  func note(_ notes: [String]) {
    if !isQuiet { Console.say(notes.map { "note: \($0)\n" }.joined()) }
  }

  /// Tells a person what is going on, unless they asked for quiet or a machine listens.
  func tell(_ text: String) {
    if !isQuiet, format == .text { Console.say(text + "\n") }
  }
}
