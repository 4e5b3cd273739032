internal import Encodings
internal import Host

/// What a NixOS node says of a system in its store before it runs it.
public struct SystemPreview: Hashable, Sendable {
  /// What `switch-to-configuration dry-activate` says.
  public struct Activation: Hashable, Sendable {
    /// Units that restart, reload, and stop for good.
    public let restarts: [String], reloads: [String], stops: [String]
    /// Units that have changed, and go on running as they are.
    public let skips: [String]

    /// It has no other format than these sentences.
    init(_ lines: [String]) {
      let units = { (verb: String) -> Set<String> in
        let start = "would \(verb) units: "
        return Set(
          lines.filter { $0.hasPrefix(start) }.flatMap { $0.dropFirst(start.count).split(separator: ", ") }
            .map(String.init))
      }
      let (stopped, started) = (units("stop the following"), units("start the following"))
      restarts = units("restart the following").union(stopped.intersection(started)).sorted()
      reloads = units("reload the following").sorted()
      stops = stopped.subtracting(started).sorted()
      skips = units("NOT stop the following changed").sorted()
    }
  }

  /// `nil` if the dry run has failed.
  public let activation: Activation?
  /// The last lines of the dry run.
  public let said: [String]
  /// Why only a boot leads to the system: `dbus-implementation changes from dbus to broker`.
  public let inhibitors: [String]
  /// Parts that a switch leaves as they have booted: `kernel`, `initrd`.
  public let bootChanges: [String]
  /// Whether the boot loader can start a system once, and keep its default.
  public let bootsOnce: Bool
  /// Whether a system that has booted can reboot into the previous one without the operator.
  public let countsDown: Bool
  /// Mount points that come, go or change. A mount that fails takes the node off the network.
  public let mounts: [String]
  /// Whether the node has encrypted disks, for which a boot may ask, or cannot tell.
  public let hasLockedDisks: Bool
  /// Units that a target wants from now on.
  public let addedUnits: [String]
  /// Units that no target wants any more.
  public let endedUnits: [String]
  /// The packages whose version changes, or `nil` if the node's Nix could not tell.
  public let versionChanges: [VersionChange]?
  /// See `NodeStatus.directories`.
  public let directories: [String]
  /// Those of the units in question that the system does not have.
  public let missingUnits: [String]
  /// Those of the files in question that the running system has, and that were changed on the node.
  public let editedFiles: [String]
  /// Those of the files in question that the node has from elsewhere.
  public let foreignFiles: [String]
  /// The path at which the system expects the node's ssh host key, if the running system has it elsewhere.
  public let hostKeyDestination: String?
  /// The change of the host ID, if that may keep the node from importing its ZFS pools.
  public let hostIDChange: HostIDChange?
  public let efiPartitions: BootLoaderTargets
  public let bootDisks: BootLoaderTargets
  /// The migrations that the running system has with the same script and programs, as `SERVICE.TASK`.
  public let unchangedTasks: Set<String>
  /// The one-way tasks that have run since the node last had the system.
  public let oneWayTasks: [String]
  /// Whether a reboot would end a hold, because /etc is in memory and the running system cannot restore it.
  public let losesHolds: Bool
  /// The accounts that the node has before the switch.
  public let accounts: Set<String>

  /// `nil` if the node does not have the system.
  init?(_ output: [UInt8]) {
    let answer = AnswerLines(output)
    let (lists, values) = (answer.lists, answer.values)
    guard let status = values["status"] else { return nil }
    activation = status == "0" ? Activation(lists["said"] ?? []) : nil
    said = Array((lists["said"] ?? []).filter { !$0.isEmpty }.suffix(10))
    (bootChanges, missingUnits) = (lists["reboot"] ?? [], lists["lacks"] ?? [])
    (mounts, hasLockedDisks) = (Set(lists["mounts"] ?? []).sorted(), values["disks"] != nil)
    (editedFiles, foreignFiles) = (lists["file.edited"] ?? [], lists["file.foreign"] ?? [])
    directories = lists["directory"] ?? []
    hostKeyDestination = values["host-key.destination"]
    hostIDChange = HostIDChange(answer)
    efiPartitions = BootLoaderTargets(efiPartitionsIn: answer)
    bootDisks = BootLoaderTargets(bootDisksIn: answer)
    unchangedTasks = Set(lists["task.unchanged"] ?? [])
    oneWayTasks = Set(lists["task.one-way"] ?? []).sorted()
    losesHolds = values["holds"] != nil
    accounts = Set(lists["account"] ?? [])
    addedUnits = Set(lists["adds"] ?? []).sorted()
    endedUnits = Set(lists["ends"] ?? []).sorted()
    versionChanges = values["packages"] == nil ? (lists["package"] ?? []).compactMap(VersionChange.init) : nil
    (bootsOnce, countsDown) = (values["boots"] != nil, values["counts"] != nil)
    // As NixOS does it: only what both systems name counts.
    let next = Self.fixtures(of: "next", in: values)
    inhibitors = Self.fixtures(of: "now", in: values).sorted(by: <).compactMap { name, old in
      next[name].flatMap { $0 == old ? nil : "\(name) changes from \(old) to \($0)" }
    }
  }

  /// What must not change under a running system. The release is one of them, as systems before 26.05 have no inhibitors.
  private static func fixtures(of system: String, in values: [String: String]) -> [String: String] {
    let file = { (name: String) in values["\(system).\(name)"].flatMap { Base64.decode(Array($0.utf8)) } }
    let declared = file("switch-inhibitors").flatMap { try? JSONReader.parse($0) }?.members ?? []
    var fixtures: [String: String] = declared.reduce(into: [:]) { $0[$1.key] = $1.value.text }
    fixtures["the init interface"] = file("init-interface-version")?.textLines.first
    fixtures["the NixOS release"] = values["\(system).release"]
    return fixtures
  }
}

extension NodeShell {
  /// Asks a node what a system would change; `nil` if that is not in its store.
  ///
  /// - Parameters:
  ///   - units: Units that the system has to have.
  ///   - files: The absolute paths of files that the system replaces.
  public func preview(system: String, units: [String], files: [String], on host: RemoteHost)
    async throws(ConnectionFailure)
    -> SystemPreview?
  {
    let result: HostProgram.Result = try await step(
      Self.nixosScript(), ["preview", system] + units + files, on: host, seconds: 300)
    if let reason = AnswerLines(result.output).lists["unreadable"]?.first {
      throw .unreadable(NodeFault(.machine, reason))
    }
    return SystemPreview(result.output)
  }
}
