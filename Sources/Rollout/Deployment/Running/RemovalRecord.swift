internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections

/// The nodes that `imagegen remove` has taken out of their clusters, in `out/.deploy/FLEET/removed`: a line for each, with
/// its name and the groups that it voted in. The releases of the other nodes count them until the next rollout.
struct RemovalRecord: Sendable {
  let directory: String
  /// That of the profiles, which `removed-at` keeps.
  let sequence: Int

  /// Groups by node. Without a readable record, groups count as larger than they are, which is the safe side.
  var groups: [Name: [Name]] {
    let bytes = (try? HostFile.read(directory + "/removed", limit: 1 << 20)) ?? []
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").reduce(into: [:]) { groups, line in
      let names = line.split(separator: " ").compactMap { Name(String($0)) }
      if let node = names.first { groups[node] = Array(names.dropFirst()) }
    }
  }

  /// None once all nodes run a later release, which another checkout may have brought.
  func groups(stillCountedIn survey: FleetSurvey?) -> [Name: [Name]] {
    guard let survey, let bytes = try? HostFile.read(directory + "/removed-at", limit: 64),
      let removedAt = Int(String(decoding: bytes, as: UTF8.self))
    else { return groups }
    let running = survey.answers.keys.compactMap { survey[$0]?.status?.release?.sequence }
    return running.allSatisfy { $0 > removedAt } ? [:] : groups
  }

  func add(_ node: Name, votingIn left: [Name]) throws(CommandFailure) {
    try write(groups.merging([node: left]) { Set($0 + $1).sorted() })
  }

  func clear() throws(CommandFailure) { if !groups.isEmpty { try write([:]) } }

  private func write(_ groups: [Name: [Name]]) throws(CommandFailure) {
    let lines = groups.map { ([$0] + $1).map(\.description).joined(separator: " ") + "\n" }
    do throws(HostError) {
      try HostFolder(directory).replace("removed-at", with: Array("\(sequence)".utf8), mode: 0o644)
      try HostFolder(directory).replace("removed", with: Array(lines.sorted().joined().utf8), mode: 0o644)
    } catch {
      throw .environment(error)
    }
  }
}
