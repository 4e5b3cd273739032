public import Diagnostics

/// What a release takes from the repository and from directories.
public enum ShippingRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [
    missing, outside, secret, untracked, noCommit, futureCommit, privateFile, notBuilt, failedBuild,
    unfitImage, lostVolume,
  ]

  static let missing = Rule(
    "FL080", "source-missing",
    finds: "A source or an executable that git does not track, or whose files cannot be copied to a node.",
    why: "The release has only the files that git tracks, so the node would get an incomplete program.",
    example: "program: {server: {source: ../.., executable: server.py}}  # server.py is new",
    instead: "git add server.py  # then the same profile")
  static let outside = Rule(
    "FL081", "source-outside",
    finds: "A source, or a link in it, that leads out of the repository, or into the secret store or out/.",
    why: "Another checkout would build another release, or every node would get the fleet's secrets.",
    example: "files: {token: {source: ../../secrets/shop/keys/api-token}}",
    instead: "credentials: {token: {secret: api-token}}")
  static let secret = Rule(
    "FL082", "secret-in-source",
    finds: "A .env file or a private key among the files of a source.",
    why: "Bundles are not encrypted, and every user on the node can read a program's files.",
    example: "program: {server: {source: ../.., executable: server.py}}  # git tracks tests/key.pem",
    instead: "program: {server: {source: ../.., executable: server.py, exclude: [tests]}}")
  static let untracked = Rule(
    "FL083", "untracked-file", .warning,
    finds: "A file in a source that git neither tracks nor ignores.",
    why: "The release does not have it, so a program that works here may fail on the node.",
    example: "program: {server: {source: ../.., executable: server.py}}  # cart.py is new",
    instead: "git add cart.py  # or name it in .gitignore",
    ignoreWhen: "The program does not need the file.")
  static let noCommit = Rule(
    "FL084", "release-without-commit",
    finds: "A release from git in a directory without a repository, or before its first commit.",
    why: "The release would have no version, sequence or date.",
    example: "release: {from: git}  # before `git commit`",
    instead: "git init && git add . && git commit  # then the same profile")
  static let futureCommit = Rule(
    "FL085", "commit-in-the-future",
    finds: "A release from a commit that is dated more than a minute in the future.",
    why: "The sequence is the commit's time, so the nodes would refuse all later commits until that date.",
    example: "release: {from: git}  # committed on a machine with a wrong clock",
    instead: "git commit --allow-empty -m Release  # on a machine with the right time")
  static let privateFile = Rule(
    "FL086", "private-file-in-payload", .warning,
    finds:
      "A payload directory with .git, a .env file, a private key, or a file that only its owner can read.",
    why: "Every node gets all files of the directory, and every user there can read them.",
    example: "program: {server: {payload: app, executable: server.py, sha256: …}}  # with app/.env",
    instead: "program: {server: {source: app, executable: server.py}}",
    ignoreWhen: "The files are public.")
  public static let notBuilt: Rule = Rule(
    "FL087", "output-not-built", .warning,
    finds: "A build step that has not run since its source or its command changed.",
    why: "Only commands that make a bundle run the step, so this one cannot look at what the nodes will get.",
    example: "program: {server: {source: ../.., build: {command: [make], output: server}}}  # after an edit",
    instead: "imagegen build  # then the same profile",
    ignoreWhen: "You only want to check the profiles, as in a fresh clone.")
  public static let failedBuild: Rule = Rule(
    "FL088", "build-step-failed",
    finds: "A build step that fails, or that does not leave its output.",
    why: "The nodes would get an incomplete program, or the one of an earlier commit.",
    example: "program: {server: {source: ../.., build: {command: [make], output: sever}}}",
    instead: "program: {server: {source: ../.., build: {command: [make], output: server}}}")
  public static let unfitImage: Rule = Rule(
    "FL110", "unfit-image",
    finds:
      "A container's image that is damaged, incomplete or for another architecture, or an archive that is not one image.",
    why: "Podman could not unpack it on the node, or the container could not start.",
    example: "container: {archive: web-arm64.tar}  # for a node with x86_64",
    instead: "container: {archive: web-amd64.tar}")
  static let lostVolume: Rule = Rule(
    "FL111", "volume-without-state", .warning,
    finds: "A `VOLUME` of a container's image for which the service has no `state`.",
    why:
      "The container starts from its image every time, so what it has written there is lost at every restart.",
    example: "container: {from: \"postgres:17\"}  # without state",
    instead: "state: {data: {at: /var/lib/postgresql/data}}",
    ignoreWhen: "The directory is only a cache.")
}

/// What is wrong with files, before it is known which profile names them.
struct ShippingFlaw: Error {
  let rule: Rule
  /// Follows the name of the source or the payload.
  let message: String
  let help: String?

  init(_ rule: Rule, _ message: String, help: String?) {
    (self.rule, self.message, self.help) = (rule, message, help)
  }

  func finding(of subject: String, at span: Span?) -> Diagnostic {
    Diagnostic(rule, "\(subject) \(message)", at: span, help: help)
  }
}
