internal import Bundles
internal import Encodings
internal import InstallerCalls

/// `hold`: takes, renews or ends a rollout's lease of the node.
struct HoldJob {
  let context: InstallerContext
  let rolloutID: String
  /// The duration of the lease, or `nil` to end it.
  let seconds: Int?

  /// Updates the lease, and prints whether the rollout holds the node.
  func run() throws(InstallerError) {
    try context.requireRootUser()
    let lease = try Lease.update(in: context.tree, rolloutID: rolloutID, seconds: seconds)
    let status = lease?.status(calls: context.tree.calls)
    if context.options.isJSON {
      context.console.printResult(status?.json ?? .object([:]))
    } else {
      context.console.printResult(
        status == nil ? "\(rolloutID) does not hold this node" : "\(rolloutID) holds this node")
    }
  }
}
