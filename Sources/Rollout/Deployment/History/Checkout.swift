internal import Digests
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections

/// The copy of the profiles that a command runs in, and the person who runs it. This goes only into the nodes'
/// history, never into a build.
struct Checkout: Sendable {
  let operatorName: String
  /// The commit that is checked out, or `nil` unless git tracks the fleet.
  let commit: NodeChange.Commit?
  /// Whether the release takes its version and sequence from that commit.
  let derivesVersionFromGit: Bool
  let git: Git
  private let path: String
  /// The file with a random token that tells clones apart. CI makes one clone after another at the same path.
  private let tokenFile: String?

  private static let operatorVariables: [String] = ["IMAGEGEN_OPERATOR", "GITHUB_ACTOR", "GITLAB_USER_LOGIN"]
  private static let nameLengthLimit: Int = 100
  private static let identifierLength: Int = 16
  /// The numbers that have exactly 16 hexadecimal digits.
  private static let runIDRange: ClosedRange<UInt64> = (1 << 60)...UInt64.max

  /// The local account, as `USER@HOST`.
  static var account: String {
    let user = HostEnvironment.value("USER") ?? "root"
    let host = readFirstLine(of: "/proc/sys/kernel/hostname") ?? "operator"
    return "\(user)@\(host)"
  }

  /// Reads the state of a checkout from git and the environment.
  ///
  /// - Parameters:
  ///   - directory: The directory of fleet.yaml.
  ///   - flakeDirectory: The directory of the user's own flake. If there is one, its commit counts.
  ///   - releaseCommit: The commit of the release, if the release takes its version from git.
  init(directory: String, flakeDirectory: String?, releaseCommit: Release.Commit?) {
    let git = Git(directory: flakeDirectory ?? directory)
    self.git = git
    path = WorkingFolder().absolute((try? HostFile.resolved(directory)) ?? directory)
    let isTracked = git.tracks(flakeDirectory == nil ? "fleet.yaml" : "flake.nix")
    tokenFile =
      isTracked ? git.line("rev-parse", "--absolute-git-dir").map { $0 + "/imagegen-checkout" } : nil
    derivesVersionFromGit = releaseCommit != nil
    if let releaseCommit {
      commit = NodeChange.Commit(id: releaseCommit.id, isDirty: releaseCommit.hasChanges)
    } else {
      // Nix does not see the untracked files of a flake.
      commit = isTracked ? Self.readHeadCommit(from: git, countsUntrackedFiles: flakeDirectory == nil) : nil
    }
    operatorName = Self.readOperatorName(from: git)
  }

  /// Returns whether a change on a node was made from this checkout.
  func hasMade(_ change: NodeChange) -> Bool {
    change.run.checkout == cloneID || change.run.checkout == locationID
  }

  /// Returns a new random identity for a run in the nodes' history. The first call also writes a file into the git
  /// directory that identifies this clone.
  ///
  /// - Parameter rolloutID: The rollout that the run continues, or `nil` if it starts a new one.
  func makeRun(continuing rolloutID: String?) -> NodeChange.Run {
    let id = String(UInt64.random(in: Self.runIDRange), radix: 16)
    // A repository that cannot be written is identified by its location instead.
    if let tokenFile, cloneID == nil {
      try? HostFile.write(Array((id + "\n").utf8), to: tokenFile, mode: 0o644)
    }
    return NodeChange.Run(
      id: id, rollout: rolloutID ?? id, operatorName: operatorName, checkout: cloneID ?? locationID)
  }

  /// The identifier that is derived from the clone's token, or `nil` if there is no token.
  private var cloneID: String? { tokenFile.flatMap(Self.readFirstLine).map(makeIdentifier) }

  /// The identifier that is derived from the machine, the account and the path.
  private var locationID: String {
    makeIdentifier(owner: (Self.readFirstLine(of: "/etc/machine-id") ?? "") + Self.account)
  }

  /// Returns a short hash of `owner` and the checkout's path.
  private func makeIdentifier(owner: String) -> String {
    String(SHA256.digest(of: Array("\(owner)\0\(path)".utf8)).description.prefix(Self.identifierLength))
  }

  /// Returns the commit at `HEAD`, marked dirty if there are uncommitted changes, or `nil` if there is none.
  private static func readHeadCommit(from git: Git, countsUntrackedFiles: Bool) -> NodeChange.Commit? {
    guard let id = git.line("rev-parse", "--verify", "HEAD") else { return nil }
    // Untracked files count only in the fleet's directory, because CI leaves its own files beside it.
    let hasNewFiles =
      countsUntrackedFiles && git.line("status", "--porcelain", "--untracked-files=normal", ".") != ""
    let isDirty = hasNewFiles || git.line("status", "--porcelain", "--untracked-files=no") != ""
    return NodeChange.Commit(id: id, isDirty: isDirty)
  }

  /// Returns `NAME (USER@HOST)` with the name from the environment or git, or only the account without one.
  private static func readOperatorName(from git: Git) -> String {
    let candidates = operatorVariables.map { HostEnvironment.value($0) } + [git.line("config", "user.name")]
    guard let name = candidates.compactMap(\.self).first(where: { !$0.isEmpty }) else { return account }
    return "\(name.prefix(nameLengthLimit)) (\(account))"
  }

  /// Returns the first non-empty line of a small file, or `nil` if it has none or cannot be read.
  private static func readFirstLine(of path: String) -> String? {
    let bytes = try? HostFile.read(path, limit: 4096)
    return bytes?.split(separator: .newline).first.map { String(decoding: $0, as: UTF8.self) }
  }
}
