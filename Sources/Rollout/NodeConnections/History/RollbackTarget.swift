public import Bundles
public import Diagnostics
internal import Encodings
internal import Host

/// A release that a node keeps.
public struct RollbackTarget: Hashable, Sendable {
  public let release: NodeStatus.Release
  /// What the installer says of returning to it; `nil` for a NixOS system.
  @Indirect public private(set) var details: KeptRelease?

  public init(_ release: NodeStatus.Release, details: KeptRelease? = nil) {
    (self.release, self.details) = (release, details)
  }
}

extension NodeShell {
  /// The bundles that a node keeps, the one that ran last first; `nil` if its installer cannot tell.
  ///
  /// - Parameter installer: A program to ask in place of the node's, or nothing.
  public func keptBundles(asking installer: [UInt8], on host: RemoteHost) async throws(ConnectionFailure)
    -> [RollbackTarget]?
  {
    let result = try await step(
      Resource.borrowInstaller + "installer releases --json\n", ["\(installer.count)"], input: installer,
      on: host,
      seconds: 300)
    let answer = try? JSONReader.parse(Array(result.output.split(separator: 10).last ?? []))
    return answer?["releases"]?.elements?.compactMap { row in
      NodeStatus.Release(json: row).map { RollbackTarget($0, details: KeptRelease(row)) }
    }
  }
}
