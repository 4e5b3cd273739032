internal import BootRoots
public import Diagnostics
internal import Host
internal import NetbootCheck

/// A boot server's root as it serves now, for whoever checks it or plays its boots.
public struct RootCheck {
  private let path: String
  private let tree: PublishedTree
  /// The names of all texts.
  public let registry: SourceRegistry

  /// Whether a directory is the root of a boot server.
  public static func isRoot(_ path: String) -> Bool { RootReading.isRoot(path) }

  /// Reads what serves.
  ///
  /// - Parameter option: The option that named the root, for a message.
  public init(_ path: String, option: String? = nil) throws(CommandFailure) {
    try RootLocation(path).requireLocal(for: option.map { "--\($0)" } ?? "this command")
    guard RootReading.isRoot(path) else {
      throw .usage(
        "\(option.map { "--\($0) " } ?? "")\(path) is not a PXE directory",
        help: "run `\(imagegen: .publish, "--all", "--to", path)` to create one")
    }
    var registry = SourceRegistry()
    tree = try RootReading.read(path, &registry)
    self.registry = registry
    self.path = path
  }

  /// Every finding about the generation that serves.
  public nonisolated(nonsending) func report(jobs: Int) async -> Report {
    await ChainLint.report(on: tree, jobs: jobs)
  }

  /// The published nodes, as `simulate` takes them.
  public var names: [String] { BootServer(tree).names }

  public func simulate(_ request: SimulatedBoot.Request) throws(CommandFailure) -> SimulatedBoot {
    let root: ServedRoot
    do throws(HostError) { root = try ServedRoot(path) } catch { throw .environment(error) }
    let coverage = DHCPCoverage(of: BootServer(tree), plan: root.plan, serverCards: try? ServerCard.all())
    return try SimulatedBoot(request, coverage: coverage)
  }
}
