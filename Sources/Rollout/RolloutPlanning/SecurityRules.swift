public import Diagnostics

/// What is said of the updates that running nodes get.
public enum SecurityRules {
  public static let noSecuritySuite: Rule = Rule(
    "RO150", "no-security-updates", .warning,
    finds: "A running Debian whose apt has no suite of security updates.",
    why:
      "`imagegen upgrade` and apt report that the node is up to date, while it lacks the corrections of known holes.",
    example: "deb http://mirror.my.example/debian trixie main  # the node's only source",
    instead: "deb http://security.debian.org/debian-security trixie-security main  # beside it",
    ignoreWhen:
      "A mirror of yours has merged these updates into another suite. Say so with `mirrors: {security: false}`."
  )

  /// All of them, in order of code.
  public static let all: [Rule] = [noSecuritySuite]
}
