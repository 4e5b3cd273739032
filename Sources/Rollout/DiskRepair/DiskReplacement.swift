public import Diagnostics
internal import DiskPlanning
public import Encodings
public import FleetAccess
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// A plan to replace a disk that has failed in a node's mdraid arrays, or is missing from them.
public struct DiskReplacement: Sendable {
  private let node: FleetNode
  private let shell: NodeShell
  private let suggestions: CommandSuggestions
  private let lostDisk: DiskPlan.Disk
  private let newDisk: DiskSurvey.Candidate
  /// Whether the plan continues an earlier run, which has already partitioned the new disk.
  private let isResumed: Bool
  private let steps: [ReplacementSteps.Step]

  /// Inspects the node's disks and plans the replacement, without changing anything.
  ///
  /// - Parameters:
  ///   - identifier: The new disk's path, kernel name or serial number.
  ///   - mayErase: Whether to accept a new disk that is not empty.
  public static func plan(
    for name: Name, of fleet: ConnectedFleet, newDisk identifier: String, mayErase: Bool
  )
    async throws -> Checked<DiskReplacement>
  {
    let node = try fleet.node(named: name.description)
    do throws(MirroredDisks.ReplacementError) {
      let layout = try MirroredDisks.makeValidated(for: node.profile, arrays: []).plan
      let result = await surveyDisks(on: node, of: fleet, newDisk: identifier)
      guard let survey = result.value else { return Checked(nil, result.report) }
      let mirror = MirroredDisks(plan: layout, arrays: survey.arrays)
      return try makePlan(
        newDisk: identifier, survey: survey, mirror: mirror, on: node, of: fleet, mayErase: mayErase)
    } catch {
      let message = terminalSafe("\(error.reason), so imagegen cannot replace a disk of it")
      return Checked(nil, node.finding(ArrayRules.notReplaceable, message: message, help: error.help))
    }
  }

  /// Verifies the node's identity, then queries its disks and arrays. Returns only findings if either fails.
  private static func surveyDisks(on node: FleetNode, of fleet: ConnectedFleet, newDisk identifier: String)
    async -> Checked<DiskSurvey>
  {
    do throws(ConnectionFailure) {
      let identityFindings = node.identityFindings(for: try await fleet.shell.ask(node.host, .identity))
      guard !identityFindings.hasErrors else { return Checked(nil, identityFindings) }
      let disks = node.profile.machineDisks.map { disk in
        let device = disk.statedDevice?.description ?? disk.serial?.value
        return (name: disk.name.value.description, device: device ?? "")
      }
      return Checked(try await fleet.shell.surveyDisks(for: identifier, profileDisks: disks, on: node.host))
    } catch {
      return Checked(nil, node.finding(for: error, suggestions: fleet.suggestions))
    }
  }

  /// Computes the replacement plan from a survey of the node's disks.
  ///
  /// Returns only findings if the new disk is unsuitable, and throws if the node's state rules out any disk.
  private static func makePlan(
    newDisk identifier: String, survey: DiskSurvey, mirror: MirroredDisks, on node: FleetNode,
    of fleet: ConnectedFleet, mayErase: Bool
  ) throws(MirroredDisks.ReplacementError) -> Checked<DiskReplacement> {
    guard survey.installation == node.identity else {
      throw MirroredDisks.ReplacementError(
        reason: survey.installation.map { "was installed as \($0)" } ?? "was not installed by imagegen",
        help: "on the node, partition the new disk, use `mdadm --add`, and install the boot loader")
    }
    guard let newDisk = survey.candidate else {
      return Checked(
        nil,
        node.finding(
          ArrayRules.unfitDisk,
          message: "has \(survey.matches > 1 ? "several disks" : "no disk") \(identifier)",
          help: terminalSafe("name the whole disk; the node has \(survey.diskList)")))
    }
    let check = NewDiskCheck(candidate: newDisk, survey: survey, node: node, suggestions: fleet.suggestions)
    if let error = check.availabilityError { return Checked(nil, check.report(for: error)) }
    let lostDisk = try findDiskToReplace(in: mirror, check: check)
    let restoration = try ReplacementSteps(for: lostDisk, of: mirror, espMountPoints: survey.espPlaces)
    if let error = check.suitabilityError(
      replacing: lostDisk, of: mirror, steps: restoration, mayErase: mayErase)
    {
      return Checked(nil, check.report(for: error))
    }
    let isResumed = check.resumedDiskName != nil
    let initialSteps =
      isResumed
      ? []
      : partitioningSteps(for: newDisk, replacing: lostDisk, healthyDisk: restoration.healthyDisk, on: node)
    return Checked(
      DiskReplacement(
        node: node, shell: fleet.shell, suggestions: fleet.suggestions, lostDisk: lostDisk, newDisk: newDisk,
        isResumed: isResumed, steps: initialSteps + restoration.steps))
  }

  /// Returns the steps that erase the new disk, write the node's name on it, and partition it like the lost disk.
  private static func partitioningSteps(
    for newDisk: DiskSurvey.Candidate, replacing lostDisk: DiskPlan.Disk, healthyDisk: String,
    on node: FleetNode
  ) -> [ReplacementSteps.Step] {
    let partitionList = lostDisk.partitions.map { "\($0.number) \($0.name)" }.joined(separator: ", ")
    let eraseText =
      newDisk.contents.isEmpty ? "erase the disk, which is empty" : "erase \(newDisk.contentList)"
    return [
      .init(action: .erase, text: eraseText),
      .init(action: .mark(like: healthyDisk), text: "mark it as a disk of \(node.identity)"),
      .init(
        action: .table(arguments: lostDisk.partitions.tableArguments),
        text: "create the partitions \(partitionList)"),
    ]
  }

  /// Returns the lost disk of the profile that the new disk replaces.
  ///
  /// A resumed replacement keeps its disk. Otherwise this is the lost disk whose entry in the profile matches
  /// the new disk, or else the first. Throws if no disk is lost, or if an array still uses the old disk.
  private static func findDiskToReplace(
    in mirror: MirroredDisks, check: NewDiskCheck
  ) throws(MirroredDisks.ReplacementError) -> DiskPlan.Disk {
    var lostDisks = mirror.missingDisks()
    if let name = check.resumedDiskName {
      lostDisks = mirror.plan.disks.filter { "\($0.name.value)" == name }
    }
    let matchingDisk = lostDisks.first { check.candidate.profileDisks.contains("\($0.name.value)") }
    guard let oldDisk = matchingDisk ?? lostDisks.first else {
      throw MirroredDisks.ReplacementError(
        reason: "has no array that misses a disk of its profile",
        help: "take the old disk out first, or mark its partitions with `mdadm --fail` on the node")
    }
    for partition in oldDisk.partitions {
      guard let array = mirror.array(of: partition), let member = mirror.workingMember(for: partition),
        member.disk != check.candidate.disk.name
      else { continue }
      let failCommand = check.suggestions.command(
        running: "mdadm /dev/\(array.device) --fail /dev/\(member.device)", on: check.node.name.description)
      throw MirroredDisks.ReplacementError(
        reason: "still uses \(member.device) of the old disk \(oldDisk.name.value) in array \(array.name)",
        help: "take the old disk out, or run `\(failCommand)`")
    }
    return oldDisk
  }

  /// The plan as text: a heading, and a line for each step.
  public var text: String {
    let heading =
      "\(node.name): \(newDisk.disk.text) \(isResumed ? "goes on to replace" : "replaces") disk \(lostDisk.name.value)"
    return ([heading] + steps.map { "  " + $0.text }).map { terminalSafe($0) + "\n" }.joined()
  }

  /// The plan, for JSON output.
  public var jsonMembers: [JSONValue.Member] {
    let disk: JSONValue = .object([
      "device": .string(newDisk.preferredPath), "serial": newDisk.disk.serial.map { .string($0) },
      "bytes": .integer(Int(newDisk.disk.bytes)),
    ])
    return [
      .init("node", .string(node.name.description)), .init("replaces", .string("\(lostDisk.name.value)")),
      .init("disk", disk), .init("resumes", .bool(isResumed)), .init("steps", .strings(steps.map(\.text))),
    ]
  }

  /// Prepares the new disk and adds it to the RAID arrays, which rebuild afterwards. Returns the findings.
  public func execute() async -> Report {
    await node.reportingConnectionFailure(suggestions: suggestions) {
      () async throws(ConnectionFailure) -> Report in
      let result = try await shell.prepare(
        newDisk, as: "\(lostDisk.name.value)", by: steps.map(\.action), on: node.host)
      guard result.outcome.status == 0 else {
        let failedStep = steps.enumerated().first { $0.offset == result.lastStep }
        let failure = failedStep.map { "could not \($0.element.text)" } ?? "has written nothing"
        return node.finding(
          ArrayRules.unfinished, message: terminalSafe("\(failure): \(result.outcome.message)"),
          help: "correct that, then run `\(suggestions.retry)`")
      }
      var report = staleProfileFindings
      if result.lacksBootEntry {
        report.merge(
          node.finding(
            ArrayRules.unfinished, message: "has firmware that did not take a boot entry for the new disk",
            help: "add the disk to the boot order in the firmware's setup", severity: .warning))
      }
      return report
    }
  }

  /// The message that tells the operator how to follow the rebuild after a successful replacement.
  public var completionMessage: String {
    "\(node.name) rebuilds its arrays; `\(suggestions.command(.status))` shows how far they are"
  }

  /// A finding that lists the settings to update, if the profile does not describe the new disk yet.
  private var staleProfileFindings: Report {
    var settings: [String] = []
    let needsDevice = !lostDisk.isNamedBySerial || newDisk.disk.serial == nil
    if needsDevice, !newDisk.profileDisks.contains("\(lostDisk.name.value)") {
      settings.append("`device: \"\(newDisk.preferredPath)\"`")
    }
    if let serial = lostDisk.serial, serial.value != newDisk.disk.serial {
      settings.append(newDisk.disk.serial.map { "`serial: \"\($0)\"`" } ?? "`serial: null`")
    }
    if lostDisk.size.value.bytes > newDisk.disk.bytes {
      settings.append("`size: \(newDisk.disk.roundedSize)`")
    }
    guard !settings.isEmpty else { return Report() }
    return Report(
      Diagnostic(
        ArrayRules.staleProfile,
        "the profile of \(node.name) still describes the lost disk \(lostDisk.name.value)",
        at: lostDisk.device.span,
        help: terminalSafe("set \(settings.joined(separator: " and ")), and \(suggestions.newReleaseAdvice)"),
        node: node.name.description))
  }
}
