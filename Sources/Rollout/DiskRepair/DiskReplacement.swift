public import FleetAccess
public import Diagnostics
internal import DiskPlanning
public import Encodings
public import FleetModel
internal import NodeConnections
internal import RolloutPlanning

/// The plan that makes a new disk take the place of one that a node's arrays have lost.
public struct DiskReplacement: Sendable {
  private let node: FleetNode
  private let shell: NodeShell
  private let suggestions: CommandSuggestions
  private let lost: DiskPlan.Disk
  private let new: DiskSurvey.Candidate
  private let isResumed: Bool
  private let steps: [ReplacementSteps.Step]

  /// Asks the node, and changes nothing.
  ///
  /// - Parameters:
  ///   - word: The new disk: a path, the kernel's name or its serial number.
  ///   - mayErase: Whether it may have contents.
  public static func plan(for name: Name, of fleet: ConnectedFleet, newDisk word: String, mayErase: Bool)
    async throws -> Checked<DiskReplacement>
  {
    let node = try fleet.node(named: name.description)
    let refusal = { (obstacle: MirroredDisks.ReplacementError) -> Checked<DiskReplacement> in
      let message = terminalSafe("\(obstacle.reason), so imagegen cannot replace a disk of it")
      return Checked(nil, node.finding(ArrayRules.notReplaceable, message: message, help: obstacle.help))
    }
    let plan: DiskPlan
    do throws(MirroredDisks.ReplacementError) {
      plan = try MirroredDisks.makeValidated(for: node.profile, arrays: []).plan
    } catch {
      return refusal(error)
    }
    let survey: DiskSurvey
    do throws(ConnectionFailure) {
      let identity = node.identityFindings(for: try await fleet.shell.ask(node.host, .identity))
      guard !identity.hasErrors else { return Checked(nil, identity) }
      let disks: [(name: String, device: String)] = node.profile.machineDisks.map { disk in
        let known: String? = disk.statedDevice?.description ?? disk.serial?.value
        return (disk.name.value.description, known ?? "")
      }
      survey = try await fleet.shell.surveyDisks(for: word, profileDisks: disks, on: node.host)
    } catch {
      return Checked(nil, node.finding(for: error, suggestions: fleet.suggestions))
    }
    do throws(MirroredDisks.ReplacementError) {
      let mirror = MirroredDisks(plan: plan, arrays: survey.arrays)
      return try decide(word, survey: survey, mirror, on: node, of: fleet, mayErase: mayErase)
    } catch {
      return refusal(error)
    }
  }

  private static func decide(
    _ word: String, survey: DiskSurvey, _ mirror: MirroredDisks, on node: FleetNode,
    of fleet: ConnectedFleet, mayErase: Bool
  ) throws(MirroredDisks.ReplacementError) -> Checked<DiskReplacement> {
    guard survey.installation == node.identity else {
      throw MirroredDisks.ReplacementError(
        reason: survey.installation.map { "was installed as \($0)" } ?? "was not installed by imagegen",
        help: "on the node, partition the new disk, use `mdadm --add`, and install the boot loader")
    }
    guard let new = survey.candidate else {
      return Checked(
        nil,
        node.finding(
          ArrayRules.unfitDisk, message: "has \(survey.matches > 1 ? "several disks" : "no disk") \(word)",
          help: terminalSafe("name the whole disk; the node has \(survey.diskList)")))
    }
    let check = NewDiskCheck(candidate: new, survey: survey, node: node, suggestions: fleet.suggestions)
    if let refusal = check.availabilityError { return Checked(nil, check.report(for: refusal)) }
    let lost = try place(of: check, in: mirror)
    let work = try ReplacementSteps(for: lost, of: mirror, espMountPoints: survey.espPlaces)
    if let refusal = check.suitabilityError(replacing: lost, of: mirror, steps: work, mayErase: mayErase) {
      return Checked(nil, check.report(for: refusal))
    }
    let names: [String] = lost.partitions.map { "\($0.number) \($0.name)" }
    let erasure: String = new.contents.isEmpty ? "erase the disk, which is empty" : "erase \(new.contentList)"
    let first: [ReplacementSteps.Step] = [
      (.erase, erasure), (.mark(like: work.healthyDisk), "mark it as a disk of \(node.identity)"),
      (
        .table(arguments: lost.partitions.tableArguments),
        "create the partitions \(names.joined(separator: ", "))"
      ),
    ]
    let isResumed = check.resumedDiskName != nil
    return Checked(
      DiskReplacement(
        node: node, shell: fleet.shell, suggestions: fleet.suggestions, lost: lost, new: new,
        isResumed: isResumed,
        steps: (isResumed ? [] : first) + work.steps))
  }

  /// Of several lost disks, the one that the profile says it is, or else the first.
  private static func place(of check: NewDiskCheck, in mirror: MirroredDisks) throws(MirroredDisks
    .ReplacementError)
    -> DiskPlan.Disk
  {
    var lost = mirror.missingDisks()
    if let name = check.resumedDiskName { lost = mirror.plan.disks.filter { "\($0.name.value)" == name } }
    let named = lost.first { check.candidate.profileDisks.contains("\($0.name.value)") }
    guard let chosen = named ?? lost.first else {
      throw MirroredDisks.ReplacementError(
        reason: "has no array that misses a disk of its profile",
        help: "take the old disk out first, or mark its partitions with `mdadm --fail` on the node")
    }
    for partition in chosen.partitions {
      guard let array = mirror.array(of: partition), let member = mirror.workingMember(for: partition),
        member.disk != check.candidate.disk.name
      else { continue }
      let fail = check.suggestions.command(
        running: "mdadm /dev/\(array.device) --fail /dev/\(member.device)", on: check.node.name.description)
      throw MirroredDisks.ReplacementError(
        reason: "still uses \(member.device) of the old disk \(chosen.name.value) in array \(array.name)",
        help: "take the old disk out, or run `\(fail)`")
    }
    return chosen
  }

  /// For people.
  public var text: String {
    let head =
      "\(node.name): \(new.disk.text) \(isResumed ? "goes on to replace" : "replaces") disk \(lost.name.value)"
    return ([head] + steps.map { "  " + $0.text }).map { terminalSafe($0) + "\n" }.joined()
  }

  /// For programs.
  public var jsonMembers: [JSONValue.Member] {
    let disk: JSONValue = .object([
      "device": .string(path), "serial": new.disk.serial.map { .string($0) },
      "bytes": .integer(Int(new.disk.bytes)),
    ])
    return [
      .init("node", .string(node.name.description)), .init("replaces", .string("\(lost.name.value)")),
      .init("disk", disk), .init("resumes", .bool(isResumed)), .init("steps", .strings(steps.map(\.text))),
    ]
  }

  /// Prepares the disk. The arrays rebuild afterwards.
  public func execute() async -> Report {
    await node.reportingConnectionFailure(suggestions: suggestions) {
      () async throws(ConnectionFailure) -> Report in
      let ending = try await shell.prepare(
        new, as: "\(lost.name.value)", by: steps.map(\.step), on: node.host)
      guard ending.outcome.status == 0 else {
        let step = steps.enumerated().first { $0.offset == ending.lastStep }
        let failure: String = step.map { "could not \($0.element.text)" } ?? "has written nothing"
        return node.finding(
          ArrayRules.unfinished, message: terminalSafe("\(failure): \(ending.outcome.message)"),
          help: "correct that, then run `\(suggestions.retry)`")
      }
      var report = profileFindings
      if ending.lacksBootEntry {
        report.merge(
          node.finding(
            ArrayRules.unfinished, message: "has firmware that did not take a boot entry for the new disk",
            help: "add the disk to the boot order in the firmware's setup", severity: .warning))
      }
      return report
    }
  }

  /// What to do once it is carried out.
  public var completionMessage: String {
    "\(node.name) rebuilds its arrays; `\(suggestions.command(.status))` shows how far they are"
  }

  private var path: String { new.links.first ?? "/dev/\(new.disk.name)" }

  private var profileFindings: Report {
    var keys: [String] = []
    let needsDevice: Bool = !lost.isNamedBySerial || new.disk.serial == nil
    if needsDevice, !new.profileDisks.contains("\(lost.name.value)") { keys.append("`device: \"\(path)\"`") }
    if let serial = lost.serial, serial.value != new.disk.serial {
      keys.append(new.disk.serial.map { "`serial: \"\($0)\"`" } ?? "`serial: null`")
    }
    if lost.size.value.bytes > new.disk.bytes { keys.append("`size: \(new.disk.roundedSize)`") }
    guard !keys.isEmpty else { return Report() }
    return Report(
      Diagnostic(
        ArrayRules.staleProfile,
        "the profile of \(node.name) still describes the lost disk \(lost.name.value)",
        at: lost.device.span,
        help: terminalSafe("set \(keys.joined(separator: " and ")), and \(suggestions.newReleaseAdvice)"),
        node: node.name.description))
  }
}
