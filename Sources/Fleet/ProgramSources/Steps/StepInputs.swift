public import Digests
internal import FleetModel
internal import Host

/// The files in the scope of a build step.
public struct StepInputs: Sendable {
  /// The version of each tracked file outside the source. These are not shipped, so they may be of any kind and size.
  let others: [String: String]
  /// The untracked ones there.
  public let untracked: [String]
  /// Whether the files outside the source differ from those of the commit.
  let hasChanges: Bool
  public let digest: SHA256Digest

  init(_ source: SourceFiles, isRepository: Bool, in checkout: SourceReader.Checkout) throws(ShippingFlaw) {
    let (tree, places) = checkout
    let isOther = { (path: String) -> Bool in
      isRepository && FileTree.relative(path, to: source.path) == nil && !places.leavesOut(path, of: tree.top)
    }
    others = try ShippingFlaw.askingGit { () throws(Git.Failure) in try tree.versions(where: isOther) }
    untracked = tree.untracked.filter { isOther($0) && !SecretContent.isEnvironment(FileTree.name(of: $0)) }
    hasChanges = tree.changed.contains(where: isOther)
    let lines: [String] = others.map { "\(FileTree.relative($0.key, to: tree.top) ?? "")\0\($0.value)\0" }
    let own: SHA256Digest = source.shipped.digest
    digest = isRepository ? SHA256.digest(of: Array((own.description + lines.sorted().joined()).utf8)) : own
  }
}

extension ShippingFlaw {
  static func askingGit<Value>(_ question: () throws(Git.Failure) -> Value) throws(ShippingFlaw) -> Value {
    do throws(Git.Failure) { return try question() } catch {
      throw ShippingFlaw(
        ShippingRules.missing, "cannot be compared with the commit: \(error.message)",
        help: "make `git status` work in the fleet's directory")
    }
  }
}
