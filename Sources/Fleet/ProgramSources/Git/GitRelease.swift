internal import Diagnostics
internal import Encodings
public import FleetModel
internal import Host

/// `release: {from: git}`. Nothing depends on the commits before, so a shallow clone builds the same release.
public struct GitRelease {
  /// 2020-01-01T00:00:00Z: seconds since then have nine digits until 2051.
  private static let firstSecond = 1_577_836_800
  /// For clocks that differ a little.
  private static let tolerance = 60

  private let sources: SourceReader
  private let profilePaths: [String]
  private let isValidVersion: (String) -> Bool

  /// Creates a reader for the commit of the checkout that contains a fleet.
  ///
  /// - Parameters:
  ///   - sources: The fleet's sources, which also collect the findings.
  ///   - profilePaths: The files that the fleet was loaded from. An untracked one counts as a change.
  ///   - isValidVersion: Returns whether a tag may serve as the release's version.
  public init(sources: SourceReader, profilePaths: [String], isValidVersion: @escaping (String) -> Bool) {
    self.sources = sources
    self.profilePaths = profilePaths
    self.isValidVersion = isValidVersion
  }

  /// The release with the version, sequence and date of the commit. All sources must have been read.
  public func completing(_ release: Release) -> Release {
    let origin = release.version.origin
    guard let (tree, places) = sources.checkout(for: "the release", ShippingRules.noCommit, at: origin.span)
    else { return release }
    let git = Git(directory: tree.top)
    let words = git.line("log", "-1", "--no-show-signature", "--format=%H %ct", "HEAD", "--")?.split(
      separator: " ")
    guard let words, words.count == 2, let time = Int(words[1]) else {
      sources.add(
        Diagnostic(
          ShippingRules.noCommit, "the repository has no commit yet", at: origin.span,
          help: "add the program and the profiles with `git add`, then run `git commit`"))
      return release
    }
    guard time <= HostClock.secondsSince1970 + Self.tolerance else {
      sources.add(
        Diagnostic(
          ShippingRules.futureCommit,
          "the last commit is dated \(Timestamp(secondsSince1970: time).text), which is in the future",
          at: origin.span,
          help: "set this machine's clock if it is wrong; otherwise run `git commit --allow-empty -m Release`"
        ))
      return release
    }
    let commit = Release.Commit(
      id: String(words[0]), hasChanges: sources.hasChanges || profilesDiffer(in: tree, places))
    let name = tag(git) ?? String(commit.id.prefix(7))
    let seconds = max(time, Self.firstSecond + 1)
    var release = release
    release.commit = commit
    release.version = Sourced(name + (commit.hasChanges ? Release.changesSuffix : ""), origin)
    release.sequence = Sourced(seconds - Self.firstSecond, origin)
    release.epoch = Sourced(seconds - seconds % 86_400, origin)
    return release
  }

  /// The commit's highest tag that looks like a version. Its dot tells it from a node's name in `rollback`.
  private func tag(_ git: Git) -> String? {
    let words = ["tag", "--no-column", "--points-at", "HEAD", "--sort=-version:refname"]
    return (try? git.records(words, separator: 10))?.first {
      $0.contains(".") && $0.utf8.count <= 40 && isValidVersion($0)
    }
  }

  /// Other new files in the fleet's directory are no part of the release.
  private func profilesDiffer(in tree: WorkTree, _ places: ProjectPlaces.Resolved) -> Bool {
    let isProfile = { (path: String) in
      places.closedPlace(of: path) == nil && places.fleets.contains { FileTree.relative(path, to: $0) != nil }
    }
    let tracked = Set(tree.tracked.entries.map(\.path))
    return tree.changed.contains(where: isProfile)
      || profilePaths.map(HostFile.real).contains {
        FileTree.relative($0, to: tree.top) != nil && !tracked.contains($0)
      }
  }
}
