/// An mdraid array, as the kernel of a node describes it (md(4)).
public struct RunningArray: Hashable, Sendable {
  public enum Condition: String, Sendable {
    /// It has all members. Their first synchronisation, or a check, may be in progress.
    case whole
    /// It copies its data to as many new members as it lacks.
    case rebuilding
    case degraded
    /// It has lost more members than it can do without.
    case broken
    /// The kernel has found members, and has not started it.
    case inactive
  }

  public struct Member: Hashable, Sendable {
    public enum State: String, Sendable {
      /// It has the array's data.
      case working
      /// It waits, or is being filled.
      case spare
      case failed
    }

    /// The kernel's name: `sdb3`.
    public let device: String
    public let state: State
    /// The label of its partition, and the kernel's name of its disk; `nil` for a member that is not a partition.
    public let label: String?
    public let disk: String?
    let bytes: UInt64
    /// Where the data begins, in bytes.
    let offset: UInt64
  }

  /// The kernel's name: `md127`.
  public let device: String
  /// Its name in /dev/md, or else the kernel's.
  public let name: String
  /// `raid1`; empty if it is inactive.
  public let level: String
  public let condition: Condition
  /// How many members it has when it is whole, and how many of these it lacks.
  public let slots: Int
  public let missing: Int
  /// How far a rebuild is; `nil` while it waits for another array on the same disks.
  public let percent: Int?
  public let members: [Member]
  /// The size of its logical sectors.
  public let sectorBytes: Int
  /// The least size of a new member: the data, and at most a mebibyte behind it for superblock and bitmap.
  public let memberBytes: UInt64

  /// Reads what describe-arrays.sh prints. The containers of firmware RAID hold no data, and are left out.
  static func all(in lines: AnswerLines) -> [RunningArray] {
    let values = lines.values
    return (lines.lists["array"] ?? []).map { device in
      RunningArray(device, members: lines.lists["\(device):member"] ?? []) { values["\(device):\($0)"] ?? "" }
    }.filter { $0.level != "container" && !$0.members.isEmpty }.sorted { $0.name < $1.name }
  }

  private init(_ device: String, members names: [String], value: @escaping (String) -> String) {
    // Bounded, so that no answer overflows.
    let number = { (text: String) -> UInt64 in min(UInt64(text) ?? 0, 1 << 50) }
    let text = { (key: String) -> String? in value(key).isEmpty ? nil : value(key) }
    self.device = device
    name = text("name") ?? device
    level = value("level")
    members = names.map { name in
      let flags = value("\(name):state").split(separator: ",")
      // A disk that was pulled out is in sync until something is written.
      let isGone = flags.contains("faulty") || text("\(name):size") == nil
      return Member(
        device: name, state: isGone ? .failed : flags.contains("in_sync") ? .working : .spare,
        label: text("\(name):label"), disk: text("\(name):disk"), bytes: number(value("\(name):size")) * 512,
        offset: number(value("\(name):offset")) * 512)
    }
    // During a reshape the former number follows in parentheses.
    slots = Int(number(String(value("raid_disks").prefix { $0 != " " })))
    missing = Int(number(value("degraded")))
    let spares: Int = members.count { $0.state == .spare }
    let isFilling: Bool = spares >= missing && value("sync_action") == "recover"
    condition =
      switch value("array_state") {
      case "inactive", "clear": .inactive
      case "broken": .broken
      default: missing == 0 ? .whole : isFilling ? .rebuilding : .degraded
      }
    let progress: [UInt64] = value("sync_completed").split(separator: " / ").map { number(String($0)) }
    percent =
      condition == .rebuilding && progress.count == 2 && progress[1] > 0
      ? Int(progress[0] * 100 / progress[1]) : nil
    sectorBytes = Int(number(value("logical_block_size")))
    let data: UInt64 = number(value("component_size")) * 1024
    let needed: UInt64 = data + (1 << 20)
    let sizes: [UInt64] = members.filter { $0.state == .working }.map { min($0.bytes, $0.offset + needed) }
    memberBytes = sizes.min() ?? data
  }
}
