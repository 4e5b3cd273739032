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
    let rows: [(Self, OptionSpec)] = [
      (
        .profiles,
        OptionSpec(
          "profiles", .one("DIR"), standard: "profiles",
          help: """
            directory that contains the fleets, or a single fleet's directory; if the working directory has none, the \
            nearest directory above it that has profiles is used for --out and --secrets, too
            """)
      ),
      (.out, OptionSpec("out", .one("DIR"), standard: "out", help: "where the results are")),
      (.secrets, OptionSpec("secrets", .one("DIR"), standard: "secrets", help: "where secrets are stored")),
      (
        .identity,
        OptionSpec(
          "identity", .one("FILE"),
          help: """
            private ssh or age key that opens an encrypted store; default: $IMAGEGEN_STORE_KEY (the fleet's key itself), \
            $IMAGEGEN_IDENTITY, ~/.config/age/keys.txt, ~/.ssh/id_ed25519, ~/.ssh/id_rsa
            """)
      ),
      (
        .format,
        OptionSpec("format", .choice(["text", "json"] + formats), standard: "text", help: "output format")
      ),
      (
        .jobs,
        OptionSpec(
          "jobs", short: "j", .one("N"),
          help: "number of nodes to work on in parallel; default: number of processors")
      ),
      (.quiet, OptionSpec("quiet", short: "q", help: "print only findings and results")),
      (
        .color,
        OptionSpec(
          "color", .choice(["auto", "always", "never"]), standard: "auto",
          help: "when to colour findings; NO_COLOR is honoured")
      ),
    ]
    return rows.filter { contains($0.0) }.map(\.1)
  }
}
