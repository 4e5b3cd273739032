public import Artifacts
public import Diagnostics

/// What putting a node's files together can find.
public enum PipelineRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [lastCopy, pathTwice, unitNameTaken, takenBySystem]

  /// Two files of the fleet itself on one path.
  public static func pathTwice(_ path: ArtifactPath, at span: Span?) -> Diagnostic {
    Diagnostic(pathTwice, "two files of the fleet would be written to \(path)", at: span)
  }

  /// The previous results have a secret that the store may lack.
  public static let lastCopy = Rule(
    "CE045", "last-copy", .warning,
    finds:
      "Secrets in the results of an earlier build that the secret store lacks, or that came from another store.",
    why:
      "They may be the last copies of keys that nodes still need, so `build` neither deletes nor overwrites them.",
    example: "imagegen build shop  # while secrets/shop is missing",
    instead: "imagegen build shop --secrets /media/backup/secrets")

  static let pathTwice = Rule(
    "FL047", "path-twice",
    finds: "Two files of a node with the same path, or a file whose path is another one's directory.",
    why: "One would overwrite the other.",
    example: "files: {a: {path: /etc/x.conf}, b: {path: /etc/x.conf}}", instead: "a different path for each")

  static let unitNameTaken = Rule(
    "FL058", "unit-name-taken",
    finds:
      "A service whose unit has the same name as a unit of the system, such as sshd, or as another service's unit.",
    why: "It would replace that unit, and the system would lose whatever it did.",
    example: "service: systemd-journald", instead: "service: log-collector")

  static let takenBySystem = Rule(
    "FL072", "taken-by-system",
    finds: "A service's file that NixOS writes itself, or a system account as the user for ssh.",
    why: "Nix refuses the node's configuration, or no operator can log in to the installed node.",
    example: "access: {user: nobody}", instead: "access: {user: admin}")
}
