internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections

/// The record of this checkout's last rollout of a release, in `out/.deploy/FLEET/last.json`. The nodes
/// know best what they run. The record only says what was decided, so that the rollout can be resumed or
/// rolled back.
struct RunRecord: Sendable {
  /// A node that the rollout changes.
  struct Node: Sendable {
    let name: String
    /// The digest or store path of the release that the node gets.
    let digest: String
    /// The digest or store path of the release that the node had, if any.
    let previousDigest: String?
  }

  private var nodesByName: [String: Node] = [:]
  /// The rollout's identifier in the nodes' history. It is `nil` in records of earlier versions.
  var rolloutID: String?
  /// Whether all nodes have changed, and the tasks after them have run.
  var isComplete: Bool = false
  /// Whether a rollback of the rollout has begun.
  var isRolledBack: Bool = false
  /// Whether the stored record had entries that could not be read, and that are left out.
  private(set) var hasDamagedEntries: Bool = false

  var nodes: [Node] { nodesByName.values.sorted { $0.name < $1.name } }
  subscript(node: Name) -> Node? { nodesByName[node.description] }

  /// Creates the record of a plan. Nodes that got the same build from the previous rollout stay part of it,
  /// so a canary is rolled back with the rest.
  init(_ plan: DeploymentPlan, of nodes: [FleetNode]) {
    for node in nodes {
      if let entry = plan.previousRollout?[node.name], entry.digest == node.release?.digest {
        nodesByName[entry.name] = entry
      }
      if let step = plan.steps[node.name], step.action == .install,
        step.currentRelease?.digest != step.targetDigest || step.changesRelease
      {
        nodesByName[node.name.description] = Node(
          name: node.name.description, digest: step.targetDigest, previousDigest: step.currentRelease?.digest)
      }
    }
    if let previous = plan.previousRollout, !previous.nodesByName.isEmpty,
      previous.nodes.allSatisfy({ nodesByName[$0.name]?.digest == $0.digest })
    {
      // Deploying the same NixOS system under another version begins a new rollout.
      let isRenamed = plan.steps.values.contains {
        $0.changesRelease && $0.currentRelease?.digest == $0.targetDigest
      }
      rolloutID = isRenamed ? nil : previous.rolloutID
    }
  }

  /// Returns a deployment or rollback by another checkout that has made this record outdated.
  func laterChange(in snapshot: FleetSnapshot, checkout: Checkout) -> NodeChange? {
    snapshot.answers.keys.sorted().lazy.compactMap { name -> NodeChange? in
      guard let entry = self[name], let changes = snapshot[name]?.history.changes,
        let lastChange = changes.last(where: \.changesRelease),
        !checkout.hasMade(lastChange),
        lastChange.run.rollout != rolloutID
      else { return nil }
      // A rollout that did not get its leases is in no history. The release that it found is older.
      let predatesRollout =
        !isComplete && !changes.contains { $0.run.rollout == rolloutID }
        && lastChange.to.digest == entry.previousDigest
      return predatesRollout ? nil : lastChange
    }.first
  }

  private static let formatVersion: Int = 1

  static let fileName: String = "last.json"

  /// Reads the record in a directory. Returns `nil` only if there is none.
  static func read(in directory: String) throws(StoredRecord.ReadError) -> RunRecord? {
    try StoredRecord(path: "\(directory)/\(fileName)").readJSON(
      versionKey: "version", supportedVersion: formatVersion, decodingWith: RunRecord.init(json:))
  }

  /// Decodes a stored record, skipping damaged entries. Returns `nil` if it has no list of nodes.
  private init?(json value: JSONValue) {
    guard let nodes = value["nodes"]?.elements else { return nil }
    for node in nodes {
      guard let name = node["node"]?.text, let digest = node["release"]?.text else {
        hasDamagedEntries = true
        continue
      }
      nodesByName[name] = Node(name: name, digest: digest, previousDigest: node["former"]?.text)
    }
    rolloutID = value["rollout"]?.text
    isComplete = value["complete"] != .bool(false)
    isRolledBack = value["takenBack"] == .bool(true)
  }

  /// Writes the record atomically.
  func write(to directory: String) throws {
    let value = JSONValue.object([
      "version": .integer(Self.formatVersion), "complete": .bool(isComplete),
      "takenBack": isRolledBack ? .bool(true) : nil,
      "rollout": rolloutID.map { .string($0) },
      "nodes": .array(
        nodes.map { node in
          .object([
            "node": .string(node.name), "release": .string(node.digest),
            "former": node.previousDigest.map { .string($0) },
          ])
        }),
    ])
    try HostFolder(directory).replace(Self.fileName, with: value.pretty, mode: 0o644)
  }
}
