public import Bundles
public import Diagnostics
internal import Encodings
internal import Host

/// What a node says of a release before it has it.
public struct NodePreview: Hashable, Sendable {
  /// What the node needs to tell.
  public struct Question: Sendable {
    let head: [UInt8]
    let options: [String]
    /// A program to ask in place of the node's installer.
    public var installer: [UInt8] = []
    /// Public keys, for a machine that has none yet.
    public var keys: [[UInt8]] = []

    /// - Parameter head: The beginning of the bundle.
    public init(head: [UInt8], options: [String]) { (self.head, self.options) = (head, options) }
  }

  /// What would change; `nil` if the node could not tell.
  @Indirect public private(set) var plan: ReleasePlan?
  /// Reasons against the release.
  public let refusals: [NodeRefusal]

  init(_ result: HostProgram.Result) {
    plan =
      result.output.split(separator: 10).lazy.compactMap {
        (try? JSONReader.parse(Array($0))).flatMap(ReleasePlan.init)
      }.first
    refusals = NodeShell.Outcome(result).refusals
  }
}

extension NodeShell {
  /// Asks a node what a release would change and whether anything speaks against it. Nothing remains on the node.
  public func preview(_ question: NodePreview.Question, on host: RemoteHost) async throws(ConnectionFailure)
    -> NodePreview
  {
    let keys = question.keys.flatMap {
      String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isNewline)
    }
    return NodePreview(
      try await step(
        Resource.borrowInstaller + Resource.previewRelease,
        ["\(question.installer.count)", keys.joined(separator: "\n")] + question.options,
        input: question.installer + question.head, on: host, seconds: 300))
  }
}
