internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import RolloutPlanning

/// The record of the nodes that `imagegen remove` has taken out of their clusters. The releases of the other
/// nodes count them until the next rollout.
///
/// `out/.deploy/FLEET/removed` has a line for each node, with its name and the groups that it voted in.
/// `removed-at` has the sequence of the profiles at the time.
struct RemovalRecord: Sendable {
  /// The groups that each removed node voted in. If entries are lost, groups count as larger than they are,
  /// which is safe.
  private(set) var groups: [Name: [Name]] = [:]
  /// The warnings about files that are damaged or unreadable.
  private(set) var warnings: Report = .init()
  private var sequenceAtRemoval: Int?
  private let directory: String
  private let currentSequence: Int

  private static let nodesFile: String = "removed"
  private static let sequenceFile: String = "removed-at"

  init(readingFrom fleet: ConnectedFleet) {
    self.init(readingFrom: fleet.recordDirectory, currentSequence: fleet.model.release.sequence.value)
  }

  /// Reads as much of the record as is usable, and puts any damage into `warnings`.
  init(readingFrom directory: String, currentSequence: Int) {
    self.directory = directory
    self.currentSequence = currentSequence
    do {
      try readGroups()
    } catch {
      addWarning(
        for: error, consequence: "removed nodes may still count as voters",
        help:
          "give the file a line `NODE GROUP` for each voter that was removed since the last rollout, or delete it"
      )
    }
    guard !groups.isEmpty else { return }
    do {
      sequenceAtRemoval = try StoredRecord(path: "\(directory)/\(Self.sequenceFile)").read {
        Int(String(decoding: $0, as: UTF8.self))
      }
    } catch {
      addWarning(
        for: error, consequence: "outdated removals may still make groups count as smaller",
        help: "deploy the whole fleet from this checkout, which resets the record")
    }
  }

  /// Returns the quorum groups in which running releases still count each removed node as a voter. There are none once
  /// all nodes run a later release, which another checkout may have deployed.
  func groups(stillCountedIn snapshot: FleetSnapshot?) -> [Name: [Name]] {
    guard let snapshot, let sequenceAtRemoval else { return groups }
    let sequences = snapshot.answers.keys.compactMap { snapshot[$0]?.status?.release?.sequence }
    return sequences.allSatisfy { $0 > sequenceAtRemoval } ? [:] : groups
  }

  /// Adds a removed node to the stored record.
  func storeRemoval(of node: Name, from votingGroups: [Name]) throws {
    try write(groups.merging([node: votingGroups]) { Set($0 + $1).sorted() })
  }

  /// Empties the file that lists the removed nodes.
  func clear() throws {
    if !groups.isEmpty { try write([:]) }
  }

  /// Reads all valid names into `groups`, and then throws if the file also has invalid ones.
  private mutating func readGroups() throws(StoredRecord.ReadError) {
    let record = StoredRecord(path: "\(directory)/\(Self.nodesFile)")
    let text = try record.read { String(decoding: $0, as: UTF8.self) } ?? ""
    var isDamaged = false
    for line in text.split(separator: "\n") {
      let fields = line.split(separator: " ")
      let names = fields.compactMap { Name(String($0)) }
      if let node = names.first { groups[node] = Array(names.dropFirst()) }
      if names.count < fields.count { isDamaged = true }
    }
    if isDamaged { throw .damaged(path: record.path) }
  }

  /// Adds a warning that a file of the record cannot be used.
  private mutating func addWarning(for error: StoredRecord.ReadError, consequence: String, help: String) {
    warnings.add(
      Diagnostic(
        HistoryRules.damagedRecord, "\(error.failure.message), so \(consequence)", at: nil, help: help))
  }

  /// Replaces the stored record with these removals and the current sequence.
  private func write(_ groups: [Name: [Name]]) throws {
    let lines = groups.map { node, groups in
      ([node] + groups).map(\.description).joined(separator: " ") + "\n"
    }
    try HostFolder(directory).replace(Self.sequenceFile, with: Array("\(currentSequence)".utf8), mode: 0o644)
    try HostFolder(directory).replace(Self.nodesFile, with: Array(lines.sorted().joined().utf8), mode: 0o644)
  }
}
