internal import Diagnostics
internal import FleetModel
internal import Host

/// The nodes that `deploy --remove` has taken out of their clusters, a name a line in `out/.deploy/FLEET/removed`. The
/// releases of the other nodes count them until the next rollout.
struct RemovalRecord: Sendable {
  let directory: String

  /// Without a readable record, groups count as larger than they are, which is the safe side.
  var names: Set<Name> {
    let bytes = (try? HostFile.read(directory + "/removed", limit: 1 << 20)) ?? []
    return Set(bytes.split(separator: 0x0a).compactMap { Name(String(decoding: $0, as: UTF8.self)) })
  }

  func add(_ name: Name) throws(CommandFailure) { try write(names.union([name])) }

  func clear() throws(CommandFailure) { if !names.isEmpty { try write([]) } }

  private func write(_ names: Set<Name>) throws(CommandFailure) {
    let text = names.sorted().map { "\($0)\n" }.joined()
    do throws(HostError) {
      try HostFolder(directory).replace("removed", with: Array(text.utf8), mode: 0o644)
    } catch {
      throw .environment(error)
    }
  }
}
