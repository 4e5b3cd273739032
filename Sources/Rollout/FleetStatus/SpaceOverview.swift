internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import NodeConnections
internal import NodeUnits
internal import RolloutPlanning

/// The status of the file systems that hold a node's releases and data.
struct SpaceOverview {
  private static let lowByteLimit: Int = 1 << 30
  private static let lowInodeLimit: Int = 10_000

  private(set) var section: StatusSection = .init()

  private let node: FleetNode
  private let suggestions: CommandSuggestions

  /// Returns the release and data directories whose file systems the node should be queried about.
  ///
  /// Paths on a missing data disk are left out, because accessing them would wait for the disk.
  static func pathsToCheck(on node: FleetNode, answer: NodeAnswer) -> [String] {
    var paths = Set(node.system.releaseDirectories)
    for service in node.profile.services {
      paths.formUnion(service.dataPaths.map(\.value))
      if service.container != nil { paths.insert("/var/lib/containers") }
    }
    let missingMounts = answer.fstabPlaces.filter { !answer.mountPoints.contains($0) }
    return paths.sorted().filter { path in !missingMounts.contains { (path + "/").hasPrefix($0 + "/") } }
  }

  /// Lists the file systems, and warns about those that are unresponsive, read-only or nearly full.
  init(_ node: FleetNode, upkeep: NodeUpkeep, suggestions: CommandSuggestions) {
    self.node = node
    self.suggestions = suggestions
    let fileSystems = upkeep.fileSystems.values.sorted { $0.mountPoint < $1.mountPoint }
    section.addField("fileSystems", value: .array(fileSystems.map(Self.json)))
    for path in upkeep.silentPlaces { addWarning(about: path, problem: "does not answer", help: repairHelp) }
    for space in fileSystems {
      let path = space.mountPoint
      if space.isReadOnly {
        addWarning(about: path, problem: "is read-only", help: repairHelp)
      } else if Self.isNearlyExhausted(space.bytes, limit: Self.lowByteLimit) {
        addWarning(
          about: path, problem: "has \(space.bytes.free >> 20) MiB free",
          help: cleanupHelp(for: path, duOption: "-h"))
      } else if Self.isNearlyExhausted(space.inodes, limit: Self.lowInodeLimit) {
        let freeInodes = countPhrase(space.inodes.free, noun: "inode")
        let help = cleanupHelp(for: path, duOption: "--inodes")
        addWarning(about: path, problem: "has \(freeInodes) free", help: help)
      }
    }
  }

  /// Returns whether the free amount is at most 2% of the total, and also at most `limit`.
  ///
  /// Writes fail before the last block is gone. The limit keeps a large disk from counting as full too early.
  private static func isNearlyExhausted(_ amount: FileSystemSpace.Amount, limit: Int) -> Bool {
    amount.total > 0 && amount.free <= min(amount.total / 50, limit)
  }

  /// Returns the JSON object that describes a file system and its free space.
  private static func json(for space: FileSystemSpace) -> JSONValue {
    let free = { (amount: FileSystemSpace.Amount) -> JSONValue? in
      amount.total > 0 ? JSONValue.integer(amount.free) : nil
    }
    return .object([
      "mountPoint": .string(space.mountPoint), "readOnly": .bool(space.isReadOnly),
      "freeBytes": free(space.bytes), "freeInodes": free(space.inodes),
    ])
  }

  /// Adds a note and a finding that writes to the file system at `path` may fail.
  private mutating func addWarning(about path: String, problem: String, help: String) {
    let text = terminalSafe("\(path) \(problem)")
    section.notes.append(text)
    section.report.merge(
      node.finding(HostRules.noRoom, message: "may fail to write: the file system at \(text)", help: help))
  }

  /// Returns the imagegen command line that runs a shell command on the node.
  private func remoteCommand(_ command: String) -> String {
    suggestions.command(running: command, on: node.name.description)
  }

  private var repairHelp: String {
    "run `\(remoteCommand("journalctl -k -n 30"))` to look for errors of the disk, then repair it and mount it again"
  }

  /// Returns advice on finding out with du(1) what fills the file system at `path`.
  private func cleanupHelp(for path: String, duOption: String) -> String {
    let usageCommand = "du -x -d 3 \(duOption) \(shellWord(terminalSafe(path))) | sort -h | tail"
    return "run `\(remoteCommand(usageCommand))` to see what fills it, then delete files or enlarge it"
  }
}
