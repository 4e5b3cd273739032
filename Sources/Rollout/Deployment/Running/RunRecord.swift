internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections

/// What the operator's side remembers of the last rollout of a release, in `out/.deploy/FLEET/last.json`. The nodes know
/// best what they run: this only says what was decided, so that the same rollout can go on or be taken back.
struct RunRecord: Sendable {
  /// A node that the rollout changes.
  struct Node: Sendable {
    let name: String
    /// The release it gets, as a digest or a store path.
    let digest: String
    /// The release it had; `nil` for none.
    let former: String?
  }

  private var byName: [String: Node] = [:]
  /// Its name in the nodes' history; `nil` in records of earlier versions.
  var rollout: String?
  /// Whether all nodes have changed, and the tasks after them have run.
  var isComplete = false
  /// Whether a rollback of it has begun.
  var isTakenBack = false

  var nodes: [Node] { byName.values.sorted { $0.name < $1.name } }
  subscript(node: Name) -> Node? { byName[node.description] }

  /// Nodes that got the same build from the rollout before stay part of it, so a canary is taken back with the rest.
  init(_ plan: DeploymentPlan, of nodes: [DeploymentNode]) {
    for node in nodes {
      if let entry = plan.earlier?[node.name], entry.digest == node.release?.digest {
        byName[entry.name] = entry
      }
      if let step = plan.steps[node.name], step.action == .install,
        step.former?.digest != step.target || step.bringsOtherRelease
      {
        byName[node.name.description] = Node(
          name: node.name.description, digest: step.target, former: step.former?.digest)
      }
    }
    if let earlier = plan.earlier, !earlier.byName.isEmpty,
      earlier.nodes.allSatisfy({ byName[$0.name]?.digest == $0.digest })
    {
      // A NixOS system that comes again under another version begins a new one.
      let isRenamed = plan.steps.values.contains { $0.bringsOtherRelease && $0.former?.digest == $0.target }
      rollout = isRenamed ? nil : earlier.rollout
    }
  }

  /// A release or rollback of another checkout that has outdated this record.
  func laterChange(in survey: FleetSurvey, _ checkout: Checkout) -> NodeChange? {
    survey.answers.keys.sorted().lazy.compactMap { name -> NodeChange? in
      guard let entry = self[name], let changes = survey[name]?.history.changes,
        let last = changes.last(where: \.changesRelease),
        !checkout.hasMade(last),
        last.run.rollout != rollout
      else { return nil }
      // A rollout that did not get its leases is in no history: what it found on the node came before it.
      let isBefore =
        !isComplete && !changes.contains { $0.run.rollout == rollout } && last.to.digest == entry.former
      return isBefore ? nil : last
    }.first
  }

  private static let format: Int = 1

  /// Reads the record; `nil` for none.
  init?(in directory: String) throws(CommandFailure) {
    let path: String = directory + "/last.json"
    let bytes: [UInt8]
    do throws(HostError) {
      guard try HostFile.status(path) != nil else { return nil }
      bytes = try HostFile.read(path, limit: 16 << 20)
    } catch {
      throw .environment(error)
    }
    guard let value = try? JSONReader.parse(bytes) else { return nil }
    if case .integer(let format)? = value["version"], format > Self.format {
      throw .laterFormat("\(format)", of: path)
    }
    guard let nodes = value["nodes"]?.elements else { return nil }
    for node in nodes {
      guard let name = node["node"]?.text, let digest = node["release"]?.text else { continue }
      byName[name] = Node(name: name, digest: digest, former: node["former"]?.text)
    }
    rollout = value["rollout"]?.text
    isComplete = value["complete"] != .bool(false)
    isTakenBack = value["takenBack"] == .bool(true)
  }

  /// Writes the record in one step.
  func write(to directory: String) throws(HostError) {
    let value = JSONValue.object([
      "version": .integer(Self.format), "complete": .bool(isComplete),
      "takenBack": isTakenBack ? .bool(true) : nil,
      "rollout": rollout.map { .string($0) },
      "nodes": .array(
        nodes.map { node in
          .object([
            "node": .string(node.name), "release": .string(node.digest),
            "former": node.former.map { .string($0) },
          ])
        }),
    ])
    try HostFolder(directory).replace("last.json", with: value.pretty, mode: 0o644)
  }
}
