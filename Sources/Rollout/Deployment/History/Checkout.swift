internal import Digests
internal import FleetModel
internal import Host
internal import NodeConnections

/// The copy of the profiles that a command runs in, and who runs it. Only the nodes' history gets this, never a build.
struct Checkout: Sendable {
  let operatorName: String
  /// `nil` unless git tracks the fleet.
  let commit: NodeChange.Commit?
  /// Whether the release has its version and sequence from that commit.
  let derivesVersionFromGit: Bool
  let git: Git
  private let path: String
  /// Holds a random word: CI makes one clone after another at the same path.
  private let tokenFile: String?

  /// `USER@HOST`.
  static var account: String {
    "\(HostEnvironment.value("USER") ?? "root")@\(line(of: "/proc/sys/kernel/hostname") ?? "operator")"
  }

  /// - Parameters:
  ///   - directory: That of fleet.yaml.
  ///   - flake: That of the user's flake, whose commit then counts.
  ///   - release: Its commit, if it is from git.
  init(directory: String, flakeDirectory flake: String?, releaseCommit release: Release.Commit?) {
    let git = Git(directory: flake ?? directory)
    self.git = git
    path = WorkingFolder().absolute((try? HostFile.resolved(directory)) ?? directory)
    let isTracked = git.tracks(flake == nil ? "fleet.yaml" : "flake.nix")
    tokenFile =
      isTracked ? git.line("rev-parse", "--absolute-git-dir").map { $0 + "/imagegen-checkout" } : nil
    derivesVersionFromGit = release != nil
    commit =
      release.map { NodeChange.Commit(id: $0.id, isDirty: $0.hasChanges) }
      ?? (isTracked ? git.line("rev-parse", "--verify", "HEAD") : nil).map { id in
        // New files count only in the fleet's directory: CI leaves its own beside it, and Nix does not see them.
        let hasNewFiles =
          flake == nil && git.line("status", "--porcelain", "--untracked-files=normal", ".") != ""
        return NodeChange.Commit(
          id: id, isDirty: hasNewFiles || git.line("status", "--porcelain", "--untracked-files=no") != "")
      }
    let given = ["IMAGEGEN_OPERATOR", "GITHUB_ACTOR", "GITLAB_USER_LOGIN"].map { HostEnvironment.value($0) }
    let person = (given + [git.line("config", "user.name")]).compactMap(\.self).first { !$0.isEmpty }
    operatorName = person.map { "\($0.prefix(100)) (\(Self.account))" } ?? Self.account
  }

  func hasMade(_ change: NodeChange) -> Bool {
    change.run.checkout == cloneID || change.run.checkout == placeID
  }

  /// Names a new run of this checkout.
  ///
  /// - Parameter rollout: The rollout that it continues.
  func makeRun(continuing rollout: String?) -> NodeChange.Run {
    let id = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
    // A repository that cannot be written is known by its place.
    if let tokenFile, cloneID == nil {
      try? HostFile.write(Array((id + "\n").utf8), to: tokenFile, mode: 0o644)
    }
    return NodeChange.Run(
      id: id, rollout: rollout ?? id, operatorName: operatorName, checkout: cloneID ?? placeID)
  }

  private var cloneID: String? { tokenFile.flatMap(Self.line).map(identifier) }
  private var placeID: String { identifier((Self.line(of: "/etc/machine-id") ?? "") + Self.account) }

  private func identifier(_ owner: String) -> String {
    String(SHA256.digest(of: Array("\(owner)\0\(path)".utf8)).description.prefix(16))
  }

  private static func line(of file: String) -> String? {
    (try? HostFile.read(file, limit: 4096))?.split(separator: 10).first.map {
      String(decoding: $0, as: UTF8.self)
    }
  }
}
