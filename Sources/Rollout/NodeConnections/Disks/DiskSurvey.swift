internal import Host

/// The disks and arrays of a node, and all about the disk that an operator has named.
public struct DiskSurvey: Sendable {
  public struct Disk: Sendable {
    /// The kernel's name: `sdb`.
    public let name: String
    public let bytes: UInt64
    public let serial: String?
  }

  /// Something on a disk or on one of its partitions.
  public struct Finding: Sendable {
    /// The kernel's name of that.
    public let device: String
    public let value: String
  }

  /// The disk that was named.
  public struct Candidate: Sendable {
    public let disk: Disk
    public let sectorBytes: Int
    public let isReadOnly: Bool
    public let isUnreadable: Bool
    /// Its paths in /dev/disk, those by id first.
    public let links: [String]
    /// The GUID of its partition table.
    public let table: String?
    /// `FLEET/NODE` in its mark.
    public let owner: String?
    /// The labels of its partitions.
    public let labels: [String]
    /// Signatures, as blkid(8) names them.
    public let contents: [Finding]
    /// Who holds it: the kernel's name of an array or a mapped device, `btrfs` or `swap`.
    public let holders: [Finding]
    public let mountPoints: [String]
    /// The disks of the profile whose `device` leads to it.
    public let profileDisks: [String]
    /// Of these facts. The node writes nothing once they have changed.
    let digest: String
  }

  public let arrays: [RunningArray]
  public let disks: [Disk]
  /// `FLEET/NODE`, if imagegen has installed this Debian.
  public let installation: String?
  /// Where the installation mounts ESPs.
  public let espPlaces: [String]
  /// The table's GUID of each replacement that has not ended, by the disk's name in the profile.
  public let begun: [String: String]
  /// How many disks answer to what the operator has written.
  public let matches: Int
  /// `nil` unless that is one.
  public let candidate: Candidate?

  /// `nil` for an answer that was cut off: it could lack what speaks against the disk.
  init?(_ output: [UInt8]) {
    let lines = AnswerLines(output)
    let values = lines.values
    guard values["described"] != nil else { return nil }
    let list = { (key: String) -> [String] in lines.lists[key] ?? [] }
    let findings = { (key: String) -> [Finding] in
      list(key).compactMap { line -> Finding? in
        let words: [Substring] = line.split(separator: " ", maxSplits: 1)
        return words.count == 2 ? Finding(device: String(words[0]), value: String(words[1])) : nil
      }
    }
    arrays = RunningArray.all(in: lines)
    disks = list("disk").compactMap { line -> Disk? in
      let words: [String] = line.split(separator: " ").map { String($0) }
      guard words.count > 1, let sectors = UInt64(words[1]), sectors < 1 << 50 else { return nil }
      return Disk(name: words[0], bytes: sectors * 512, serial: words.dropFirst(2).first)
    }
    (installation, espPlaces, matches) = (values["installation"], list("esp"), list("match").count)
    begun = findings("begun").reduce(into: [:]) { $0[$1.device] = $1.value }
    guard matches == 1, let disk = disks.first(where: { $0.name == values["match"] }) else {
      candidate = nil
      return
    }
    let sectorBytes: Int = Int(values["new.logical_block_size"] ?? "") ?? 512
    let table: String? = values["new.table"] == "" ? nil : values["new.table"]
    candidate = Candidate(
      disk: disk, sectorBytes: sectorBytes,
      isReadOnly: values["new.ro"] != "0", isUnreadable: values["new.unreadable"] != nil,
      links: list("new.link"), table: table,
      owner: values["new.owner"], labels: list("new.label"), contents: findings("new.content"),
      holders: findings("new.holder"), mountPoints: list("new.mount"), profileDisks: list("named"),
      digest: values["digest"] ?? "")
  }
}

extension NodeShell {
  /// Asks a node about its disks, and changes nothing.
  ///
  /// - Parameters:
  ///   - word: A disk's path, the kernel's name of it, or its serial number.
  ///   - profileDisks: The `device` of each disk of the profile, or else its serial number.
  public func surveyDisks(
    for word: String, profileDisks: [(name: String, device: String)], on host: RemoteHost
  )
    async throws(ConnectionFailure) -> DiskSurvey
  {
    let result = try await step(
      Resource.describeArrays + Resource.describeDisks + Self.callingArguments,
      ["describe_disks", word] + profileDisks.map { "\($0.name)=\($0.device)" }, on: host, seconds: 300)
    guard let survey = DiskSurvey(result.output) else { throw ScriptCall.loss }
    return survey
  }
}
