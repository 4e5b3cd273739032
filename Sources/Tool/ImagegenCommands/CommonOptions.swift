internal import CommandLineKit

/// The options that every command accepts, so that a script can pass them to all. A command's help has those that it reads.
struct CommonOptions: OptionSet {
  let rawValue: Int

  static let profiles: Self = Self(rawValue: 1)
  static let out: Self = Self(rawValue: 2)
  static let secrets: Self = Self(rawValue: 4)
  static let identity: Self = Self(rawValue: 8)
  static let format: Self = Self(rawValue: 16)
  static let jobs: Self = Self(rawValue: 32)
  static let quiet: Self = Self(rawValue: 64)
  static let color: Self = Self(rawValue: 128)

  static let findings: Self = [.format, .color]
  static let talk: Self = [.findings, .quiet]
  static let project: Self = [.profiles, .out, .secrets]
  static let store: Self = [.profiles, .secrets, .identity]
  static let all: Self = [.project, .identity, .jobs, .talk]

  /// - Parameter formats: The words of `--format` besides text and json.
  func specs(formats: [String]) -> [OptionSpec] {
    // Every start asks this for every command, and a table takes several times as long to filter.
    var specs: [OptionSpec] = []
    func add(_ option: Self, _ spec: OptionSpec) { if rawValue & option.rawValue != 0 { specs.append(spec) } }
    add(
      .profiles,
      OptionSpec(
        "profiles", .one("DIR"), standard: "profiles",
        help: """
          directory that contains the fleets, or a single fleet's directory; if the working directory has none, the \
          nearest directory above it that has profiles is used for --out and --secrets, too
          """))
    add(.out, OptionSpec("out", .one("DIR"), standard: "out", help: "output directory"))
    add(.secrets, OptionSpec("secrets", .one("DIR"), standard: "secrets", help: "where secrets are stored"))
    add(
      .identity,
      OptionSpec(
        "identity", .one("FILE"),
        help: """
          private ssh or age key that opens an encrypted secret store; default: $IMAGEGEN_STORE_KEY (the fleet's key itself), \
          $IMAGEGEN_IDENTITY, ~/.config/age/keys.txt, ~/.ssh/id_ed25519, ~/.ssh/id_rsa
          """))
    add(
      .format,
      OptionSpec("format", .choice(["text", "json"] + formats), standard: "text", help: "output format"))
    add(
      .jobs,
      OptionSpec(
        "jobs", short: "j", .one("N"),
        help: "number of nodes to work on in parallel; default: number of processors"))
    add(.quiet, OptionSpec("quiet", short: "q", help: "print only findings and results"))
    add(
      .color,
      OptionSpec(
        "color", .choice(["auto", "always", "never"]), standard: "auto",
        help: "when to colour findings; NO_COLOR is honoured"))
    return specs
  }
}
