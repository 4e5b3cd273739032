internal import FleetAccess
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// What `status` says of the file systems that hold a node's releases and data.
struct SpaceOverview {
  private(set) var report: Report = Report()
  private(set) var notes: [String] = []
  let member: JSONValue.Member

  private let node: FleetNode
  private let suggestions: CommandSuggestions

  /// The paths to ask a node about. A look at a data disk that is missing would wait for it.
  static func places(of node: FleetNode, answer: NodeAnswer) -> [String] {
    var paths: Set<String> = Set(node.system.releaseDirectories)
    for service in node.profile.services {
      paths.formUnion(service.dataPaths.map(\.value))
      if service.container != nil { paths.insert("/var/lib/containers") }
    }
    let missing: [String] = answer.fstabPlaces.filter { !answer.mountPoints.contains($0) }
    return paths.sorted().filter { path in !missing.contains { (path + "/").hasPrefix($0 + "/") } }
  }

  init(_ node: FleetNode, _ upkeep: NodeUpkeep, suggestions: CommandSuggestions) {
    (self.node, self.suggestions) = (node, suggestions)
    let all: [FileSystemSpace] = upkeep.fileSystems.values.sorted { $0.mountPoint < $1.mountPoint }
    member = JSONValue.Member("fileSystems", .array(all.map(Self.json)))
    for place in upkeep.silentPlaces { warn(place, "does not answer", help: repairHelp) }
    for space in all {
      let place: String = space.mountPoint
      if space.isReadOnly {
        warn(place, "is read-only", help: repairHelp)
      } else if Self.isScarce(space.bytes, below: 1 << 30) {
        warn(place, "has \(space.bytes.free >> 20) MiB free", help: roomHelp(place, counting: "-h"))
      } else if Self.isScarce(space.inodes, below: 10_000) {
        let left: String = countPhrase(space.inodes.free, noun: "inode")
        let advice: String = roomHelp(place, counting: "--inodes")
        warn(place, "has \(left) free", help: advice)
      }
    }
  }

  /// Writes fail before the last block is gone. The limit keeps a large disk from counting as full with 2% left.
  private static func isScarce(_ amount: FileSystemSpace.Amount, below limit: Int) -> Bool {
    amount.total > 0 && amount.free <= min(amount.total / 50, limit)
  }

  private static func json(_ space: FileSystemSpace) -> JSONValue {
    let free = { (amount: FileSystemSpace.Amount) -> JSONValue? in
      amount.total > 0 ? JSONValue.integer(amount.free) : nil
    }
    return .object([
      "mountPoint": .string(space.mountPoint), "readOnly": .bool(space.isReadOnly),
      "freeBytes": free(space.bytes), "freeInodes": free(space.inodes),
    ])
  }

  private mutating func warn(_ place: String, _ state: String, help: String) {
    let text: String = terminalSafe("\(place) \(state)")
    notes.append(text)
    report.merge(
      node.finding(HostRules.noRoom, message: "may fail to write: the file system at \(text)", help: help))
  }

  private func there(_ command: String) -> String {
    suggestions.command(running: command, on: node.name.description)
  }

  private var repairHelp: String {
    "run `\(there("journalctl -k -n 30"))` to look for errors of the disk, then repair it and mount it again"
  }

  private func roomHelp(_ place: String, counting option: String) -> String {
    let largest: String = "du -x -d 3 \(option) \(shellWord(terminalSafe(place))) | sort -h | tail"
    return "run `\(there(largest))` to see what fills it, then delete files or enlarge it"
  }
}
