public import Diagnostics

/// What a release takes from the repository and from directories.
public enum ShippingRules {
  /// All of them, in order of code.
  public static let all: [Rule] = [
    missing, outside, secret, untracked, noCommit, futureCommit, privateFile, notBuilt, failedBuild,
    failedDownload, foreignOutput, keptFiles, unfitImage, lostVolume,
  ]

  public static let missing: Rule = .init(
    "FL080", "source-missing",
    finds: "A source or an executable that git does not track, or whose files cannot be copied to a node.",
    why: "The release has only the files that git tracks, so the node would get an incomplete program.",
    example: "program: {server: {source: ../.., executable: server.py}}  # server.py is new",
    instead: "git add server.py  # then the same profile")
  static let outside = Rule(
    "FL081", "source-outside",
    finds:
      "A source, or a link in it, that leads out of the repository, or into the secret store or out/; or an output with a copy of the profiles, out/ or .git.",
    why: "Another checkout would build another release, or every node would get the fleet's secrets.",
    example: "files: {token: {source: ../../secrets/shop/keys/api-token}}",
    instead: "credentials: {token: {secret: api-token}}")
  static let secret = Rule(
    "FL082", "secret-in-source",
    finds:
      "A .env file, a private key or a secret of the secret store in a source, a payload, the output of a build step or an image's context.",
    why: """
      Bundles are not encrypted, and every user on the node can read a program's files. If everyone may read the file, \
      name it in `public`.
      """,
    example: "program: {server: {source: ../.., executable: server.py}}  # git tracks tests/key.pem",
    instead: "program: {server: {source: ../.., executable: server.py, exclude: [tests]}}")
  public static let untracked: Rule = .init(
    "FL083", "untracked-file", .warning,
    finds:
      "A file in a source that git neither tracks nor ignores, or another difference between the commit and what is shipped.",
    why: "A program that works here may fail on the node, or when another checkout deploys it.",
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
    "FL086", "private-file-in-payload", stopsOnlyReleases: true,
    finds: """
      A payload directory with a .env file or a private key. It is a warning for .git, and for a file that only its \
      owner can read.
      """,
    why: """
      Every node gets all files of the directory, and every user there can read them. If everyone may read a file, name \
      it in `public`.
      """,
    example: "program: {server: {payload: app, executable: server.py, sha256: …}}  # with app/.env",
    instead: "program: {server: {source: app, executable: server.py}}")
  public static let notBuilt: Rule = Rule(
    "FL087", "output-not-built", .warning,
    finds: "A build step that has not run since its source or its command changed.",
    why: "Only commands that make a bundle run the step, so this one cannot look at what the nodes will get.",
    example: "program: {server: {source: ../.., build: {command: [make], output: server}}}  # after an edit",
    instead: "imagegen build  # then the same profile",
    ignoreWhen: "You only want to check the profiles, as in a fresh clone.")
  public static let failedDownload: Rule = Rule(
    "FL138", "download-refused",
    finds:
      "A download with another digest than its `sha256`, or an archive that is damaged, too large or leads out of its directory.",
    why: "Nodes would get something else than the profile names.",
    example: "program: {server: {url: …, sha256: 22b91f68…}}  # of the former version",
    instead: "program: {server: {url: …, sha256: 6809dd0b…}}  # as its makers publish it")

  public static let failedBuild: Rule = Rule(
    "FL088", "build-step-failed",
    finds: "A build step that fails, that does not leave its output, or whose inputs change while it runs.",
    why: "The nodes would get an incomplete program, or the one of an earlier commit.",
    example: "program: {server: {source: ../.., build: {command: [make], output: sever}}}",
    instead: "program: {server: {source: ../.., build: {command: [make], output: server}}}")
  static let foreignOutput: Rule = Rule(
    "FL089", "output-for-another-machine", .warning,
    finds:
      "An output whose compiled files are all for another architecture, or with a Python library that was compiled on this machine.",
    why: "The program fails on the node when it loads such a file.",
    example:
      "files: {app: {source: ../.., build: {command: [npm, ci], output: node_modules}}}  # for a node with aarch64",
    instead: "files: {app: {source: ../.., build: {command: [npm, ci, --cpu=arm64], output: node_modules}}}",
    ignoreWhen: "The node does not run these files, or has the same system as this machine.")
  public static let keptFiles: Rule = Rule(
    "FL099", "files-moved-from-output", .warning,
    finds: "Files in the place of a build step's output that no step is known to have made.",
    why: "The step writes its whole output, so imagegen moves them to .imagegen-kept, and no node gets them.",
    example:
      "files: {app: {source: ../.., build: {command: [hugo], output: public}}}  # with a photo that you have put into public/",
    instead: "git add static/photo.jpg  # then the same profile",
    ignoreWhen: "A tool has made them, as when you run the command by hand.")
  public static let unfitImage: Rule = Rule(
    "FL110", "unfit-image",
    finds:
      "A container's image that is damaged, incomplete or for another architecture, or an archive that is not one image.",
    why: "Podman could not unpack it on the node, or the container could not start.",
    example: "container: {archive: web-arm64.tar}  # for a node with x86_64",
    instead: "container: {archive: web-amd64.tar}")
  static let lostVolume: Rule = Rule(
    "FL111", "volume-without-state", stopsOnlyReleases: true,
    finds: "A `VOLUME` of a container's image for which the service has no `state`.",
    why: """
      The container starts from its image every time, so what it has written there is lost at every restart. If the \
      directory is only a cache, name it in `may-lose`.
      """,
    example: "container: {from: \"postgres:17\"}  # without state",
    instead: "state: {data: {at: /var/lib/postgresql/data}}")
}

/// What is wrong with files, before it is known which profile names them.
public struct ShippingFlaw: Error {
  let rule: Rule
  /// Follows the name of the source or the payload.
  let message: String
  let help: String?
  /// In place of the rule's.
  let severity: Severity?

  public init(_ rule: Rule, _ message: String, help: String?, severity: Severity? = nil) {
    (self.rule, self.message, self.help, self.severity) = (rule, message, help, severity)
  }

  public func finding(of subject: String, at span: Span?) -> Diagnostic {
    Diagnostic(rule, "\(subject) \(message)", at: span, help: help, severity: severity)
  }
}
