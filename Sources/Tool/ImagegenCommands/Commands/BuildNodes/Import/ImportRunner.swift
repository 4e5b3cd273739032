internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NodeImport

/// Opens the fleet that an `import` command adds to, writes the files and prints the result.
struct ImportRunner {
  static let directoryHelp: String = "directory of the fleet, which need not have nodes yet"
  static let dryRun: OptionSpec = .dryRun.withHelp(
    "check everything, show what would be added, and write nothing")

  private let directory: String
  private let role: String?
  private let isDryRun: Bool

  init(_ arguments: ParsedArguments, role: String?) {
    directory = WorkingFolder.trimmed(arguments.operands.last ?? "")
    self.role = role
    isDryRun = arguments.contains(Self.dryRun)
  }

  /// Loads the fleet that receives the nodes. If its profiles have errors, prints them and returns nil.
  func openFleet(in session: Session) throws -> FleetImport? {
    guard !directory.isEmpty, (try? HostFile.status(directory))?.kind != .file else {
      throw CommandFailure.usage(
        "\(shellWord(directory)) is not the directory of a fleet",
        help: "name that directory last, such as profiles/rack")
    }
    var findings = ImportFindings()
    let work = try FleetImport(
      into: directory, role: role, places: session.places, &findings)
    if work == nil { try session.show(findings.report, sources: findings.registry) }
    return work
  }

  /// Writes the imported files unless this is a dry run, prints the result, and returns the exit status.
  func finish(_ work: inout FleetImport, pxeDirectory: String?, in session: Session) throws -> ExitStatus {
    try work.finish(secrets: session.secrets, isTrial: isDryRun)
    let findings = work.findings
    let changes = findings.report.hasErrors ? [] : work.changes
    let created = changes.count { $0.isNew }
    let counts: [(String, Int)] = [
      ("created", created), ("changed", changes.count - created), ("unchanged", work.unchanged),
    ]
    session.note(
      work.ignored.map {
        "ignored columns of \($0.file): \($0.columns.abridged(to: 60)); --column HEADER=KEY reads one"
      } + work.notes)
    try session.show(
      findings.report, sources: findings.registry, known: findings.texts,
      summary: counts + [("passwords", work.newPasswords)],
      members: makeJSONMembers(for: work, changes: changes))
    guard !findings.report.hasErrors else {
      session.tell("nothing was written")
      return .findings
    }
    let verbs = isDryRun ? ["would create", "would add to"] : ["created", "added to"]
    let lines = changes.map {
      "\(verbs[$0.isNew ? 0 : 1]) \($0.path)\($0.keys.isEmpty ? "" : ": ")\($0.summary)\n"
    }
    if session.format == .text { try Console.print(lines.joined()) }
    let passwords: String =
      work.newPasswords == 0 ? "" : "; new passwords in the secret store: \(work.newPasswords)"
    let total = "nodes: " + counts.map { "\($1) \($0)" }.joined(separator: ", ") + passwords
    session.tell(isDryRun ? "nothing was written; without --dry-run, " + total : total)
    if !isDryRun {
      suggestNextSteps(after: work, pxeDirectory: pxeDirectory, in: session).forEach(session.tell)
    }
    return .done
  }

  /// Returns the members that describe an import in the JSON document.
  private func makeJSONMembers(for work: FleetImport, changes: [NodeChange]) -> [JSONValue.Member] {
    let files: [JSONValue] = changes.map {
      .object([
        "node": .string($0.node), "file": .string($0.path), "new": .bool($0.isNew), "keys": .strings($0.keys),
      ])
    }
    let ignored: [JSONValue] = work.ignored.map {
      .object(["file": .string($0.file), "columns": .strings($0.columns)])
    }
    return [
      .init("dryRun", .bool(isDryRun)), .init("files", .array(files)), .init("ignored", .array(ignored)),
      .init("incomplete", .strings(work.awaited)),
    ]
  }

  /// Returns the lines that tell the operator what to do after an import.
  private func suggestNextSteps(after work: FleetImport, pxeDirectory: String?, in session: Session)
    -> [String]
  {
    let quotedDirectory = shellWord(directory)
    let real = HostFile.real(directory)
    let isFound: Bool = [real, WorkingFolder.parent(of: real)].contains(HostFile.real(session.profiles))
    let fleet = isFound ? [work.fleet] : [work.fleet, "--profiles", quotedDirectory]
    guard !work.awaited.isEmpty else {
      return work.changes.isEmpty
        ? [] : ["next, read the files, and run `\(OfferedCommand(.secrets, fleet))`"]
    }
    let lack = "the MAC address or the disk is still missing for \(work.awaited.abridged())"
    guard pxeDirectory == nil else {
      return [lack, "next, boot their machines from the network, and run this command again"]
    }
    return [
      lack, "next, run `\(OfferedCommand(.publish, fleet + ["--discover", "FIRST-LAST", "--to", "ROOT"]))`",
      "then boot the machines from the network, and run `\(imagegen: .importDiscovered, quotedDirectory, "--from", "ROOT")`",
    ]
  }
}
