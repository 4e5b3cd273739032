internal import Bundles
internal import Host
public import ScriptProbes

/// What a node is asked, with one command that changes nothing.
public struct NodeQuestion: Hashable, Sendable {
  /// Files whose digests are wanted.
  public var secrets: [String] = []
  /// Public files whose contents are wanted.
  public var certificates: [String] = []
  /// `SERVICE:UNIT` for each unit of the profile, for nodes that have no bundle to name them.
  public var units: [String] = []
  /// Those that vote in a quorum group.
  public var votingUnits: [String] = []
  /// The probes of each service with an existing unit.
  public var checks: [String: [ScriptProbe]] = [:]
  /// Whether the answer describes a NixOS system, if it finds one. That takes a script of five times the size.
  public var describesNixOS = true
  /// A program to ask if the node's own installer cannot read its release.
  public var spareInstaller: [UInt8] = []
  /// Whether the node compares its files with the signed release, for which it reads all of them.
  public var comparesFiles: Bool = false
  /// Whether an answer will do of which a part is missing.
  public var toleratesFaults = false

  /// Enough to tell which machine answers, whatever state it is in.
  public static var identity: NodeQuestion {
    var question = NodeQuestion()
    question.toleratesFaults = true
    return question
  }

  /// Asks for no files.
  public init() {}

  /// For describe-node.sh.
  var arguments: [String] {
    [NodeShell.removalMarker, NodeShell.historyFile, comparesFiles ? "yes" : "no"]
      + secrets.flatMap { ["--secret", $0] }
      + certificates.flatMap { ["--certificate", $0] }
      + units
  }
}

extension NodeShell {
  private static let describeMarkers: String = """
    [ ! -e \(owedTasksMarker) ] || echo owed yes
    [ ! -e /\(DeparturePlan.marker) ] || echo "leaving $(head -n 1 /\(DeparturePlan.marker))"

    """

  /// Asks a node what it runs.
  public func ask(
    _ host: RemoteHost, _ question: NodeQuestion = NodeQuestion(), route: Route = .shared, seconds: Int = 120
  ) async throws(ConnectionFailure) -> NodeAnswer {
    let script =
      Self.describeMarkers + Resource.unitStates + Resource.describeArrays + Resource.describeSecrets
      + Resource.describeNode
      + (question.describesNixOS ? Self.blanking(on: host) + Self.nixosScript(checks: question.checks) : "")
    let result = try await step(script, question.arguments, on: host, route: route, seconds: seconds)
    var answer = NodeAnswer(result.output, to: question)
    // Without sudo or a shell there is no answer, which is not that of a bare machine.
    guard !answer.architecture.isEmpty else { throw .noLogin(Outcome(result).message) }
    if answer.fault?.part == .installer, !question.spareInstaller.isEmpty {
      let again = try await step(
        Resource.borrowInstaller + script, ["\(question.spareInstaller.count)"] + question.arguments,
        input: question.spareInstaller, on: host, seconds: seconds)
      let other = NodeAnswer(again.output, to: question, isBorrowed: true)
      if !other.architecture.isEmpty { answer = other }
    }
    if let fault = answer.fault, !question.toleratesFaults { throw .unreadable(fault) }
    return answer
  }
}
