internal import CommandLineKit

extension OptionSpec {
  static let profiles: OptionSpec = .init(
    "profiles", .one("DIR"), defaultValue: "profiles",
    help: """
      directory that contains the fleets, or a single fleet's directory; if the working directory has none, the \
      nearest directory above it that has profiles is used for --out and --secrets, too
      """)
  static let out: OptionSpec = .init("out", .one("DIR"), defaultValue: "out", help: "output directory")
  static let secrets: OptionSpec = .init(
    "secrets", .one("DIR"), defaultValue: "secrets", help: "where secrets are stored")
  static let identity: OptionSpec = .init(
    "identity", .one("FILE"),
    help: """
      private ssh or age key that opens an encrypted secret store; default: $IMAGEGEN_STORE_KEY (the fleet's key itself), \
      $IMAGEGEN_IDENTITY, ~/.config/age/keys.txt, ~/.ssh/id_ed25519, ~/.ssh/id_rsa
      """)
  static let format: OptionSpec = .init(
    "format", .choice(["text", "json"]), defaultValue: "text", help: "output format")
  static let jobs: OptionSpec = .init(
    "jobs", short: "j", .one("N"),
    help: "number of nodes to work on in parallel; default: number of processors")
  static let quiet: OptionSpec = .init("quiet", short: "q", help: "print only findings and results")
  static let color: OptionSpec = .init(
    "color", .choice(["auto", "always", "never"]), defaultValue: "auto",
    help: "when to colour findings; NO_COLOR is honoured")
}

/// The options that every command accepts, so that a script can pass them to all. A command's help has those that it reads.
struct CommonOptions: OptionSet {
  let rawValue: Int

  static let profiles: Self = .init(rawValue: 1)
  static let out: Self = .init(rawValue: 2)
  static let secrets: Self = .init(rawValue: 4)
  static let identity: Self = .init(rawValue: 8)
  static let format: Self = .init(rawValue: 16)
  static let jobs: Self = .init(rawValue: 32)
  static let quiet: Self = .init(rawValue: 64)
  static let color: Self = .init(rawValue: 128)

  static let findings: Self = [.format, .color]
  static let talk: Self = [.findings, .quiet]
  static let project: Self = [.profiles, .out, .secrets]
  static let store: Self = [.profiles, .secrets, .identity]
  static let all: Self = [.project, .identity, .jobs, .talk]

  /// Returns the declarations of the options in this set.
  ///
  /// - Parameter formats: The values of `--format` besides text and json.
  func makeSpecs(formats: [String]) -> [OptionSpec] {
    // Every start asks this for every command, and a table takes several times as long to filter.
    var specs: [OptionSpec] = []
    specs.reserveCapacity(rawValue.nonzeroBitCount)
    func add(_ option: Self, _ spec: OptionSpec) { if rawValue & option.rawValue != 0 { specs.append(spec) } }
    add(.profiles, .profiles)
    add(.out, .out)
    add(.secrets, .secrets)
    add(.identity, .identity)
    var format: OptionSpec = .format
    if !formats.isEmpty { format.value = .choice(["text", "json"] + formats) }
    add(.format, format)
    add(.jobs, .jobs)
    add(.quiet, .quiet)
    add(.color, .color)
    return specs
  }
}
