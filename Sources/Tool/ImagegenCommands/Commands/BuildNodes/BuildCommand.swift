internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen build` writes what the nodes need into the output directory.
struct BuildCommand: Command {
  private enum Options {
    static let extraFiles: OptionSpec = .init(
      "extra-files",
      help:
        "write the secrets of an encrypted secret store to extra-files/ and disk-keys/, for nixos-anywhere")
    static let bootImage: OptionSpec = .init(
      "boot-image",
      help: "also write the kernel and initrd that the scripts in NODE/netboot load; may download a kernel")
  }

  static let spec: CommandSpec = .init(
    "build", summary: "build nodes and write the results to out/FLEET",
    discussion: """
      Replaces the fleet's directory in one step after everything is written: if a build fails or is killed, \
      the previous results stay untouched. Refuses a directory with files that no build wrote. Never creates \
      secrets; manifest.json lists the ones that are missing. With one fleet, its name can be left out.
      """,
    usage: "[NODE... | --all]", operands: [.nodes],
    options: [
      .allNodes.withHelp("build all nodes of all fleets"), .signatures,
      .rebuild, Options.extraFiles, Options.bootImage, .kernel, .modules, .installer,
    ],
    examples: [
      .init("imagegen build node01", "build one node"),
      .init("imagegen build node01 --boot-image", "also make its netboot directory ready for any web server"),
      .init("imagegen build --all --jobs 4", "build everything, four nodes at once"),
      .init(
        "imagegen build unibus/homer --out /srv/build",
        "build one node of a named fleet into another directory"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = .all

  /// The PXE directory in the commands that `build` suggests.
  static let suggestedPXEDirectory: String = "pxe"

  private let nodes: NodeOperands
  private var settings: BuildSettings

  var writesBootImage: Bool { settings.bootImage != nil }
  var writesSecrets: Bool { settings.decrypts }

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodes = try NodeOperands(arguments, in: session)
    settings = BuildOptions(arguments).makeSettings(in: session)
    settings.decrypts = arguments.contains(Options.extraFiles)
    if arguments.contains(Options.bootImage) {
      settings.bootImage = BootImageOptions(arguments).makeImageOptions(jobs: session.jobs)
    } else if let option = arguments.firstGiven(of: [.kernel, .modules, .installer]) {
      throw CommandFailure.usage(
        "\(option.spelling) has no effect without a boot image", help: "add --boot-image")
    }
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let selection = try nodes.loadFleets(in: session)
    var report = selection.report
    var built = 0
    if report.hasErrors {
      for part in selection.parts { try FleetBuild.protectEarlierSecrets(of: part, settings: settings) }
    } else {
      for part in selection.parts {
        guard !part.context.fleet.hasOwnFlake else {
          report.merge(try describeOwnFlake(of: part, among: selection, in: session))
          continue
        }
        let outcome = try await buildNodes(of: part, among: selection, in: session)
        report.merge(outcome.report)
        if outcome.report.hasErrors { continue }
        logSummary(of: outcome, for: part, in: session)
        built += part.nodes.count
      }
    }
    try session.show(
      report, sources: selection.registry, summary: [("nodes", built), ("fleets", selection.parts.count)])
    return report.hasErrors ? .findings : .done
  }

  /// Builds the selected nodes of one fleet, and shows the progress on a terminal.
  private func buildNodes(of part: FleetSelection.Part, among selection: FleetSelection, in session: Session)
    async throws -> FleetBuild.Outcome
  {
    let progress = Progress(
      total: part.nodes.count, what: "building \(part.context.fleet.name.value)",
      isShown: !session.isQuiet && session.format == .text)
    defer { progress.finish() }
    return try await FleetBuild(
      part, registry: selection.registry, settings: settings, findings: selection.report
    ).run { progress.advance() }
  }

  /// Logs where the results of a fleet are, what they lack, and what to do next.
  private func logSummary(of outcome: FleetBuild.Outcome, for part: FleetSelection.Part, in session: Session)
  {
    let secrets = outcome.secrets
    let fleet = part.context.fleet.name.value
    let count = part.nodes.count
    session.tell(
      "built \(count == 1 ? "\(fleet)/\(part.nodes[0])" : "\(count) nodes of \(fleet)") in \(session.out)/\(fleet)"
    )
    session.tell(tabulateOutputs(outcome.outputs, of: part, in: session))
    if outcome.hasNixOSBundle {
      session.tell(
        "  note: on NixOS, `imagegen-install check` uses the bundle to test programs, secrets and disks")
    }
    for line in makeBootAdvice(for: outcome.bootImages, of: part, in: session) { session.tell("  " + line) }
    let files = { (count: Int) in "  note: \(count) secret file\(count == 1 ? " is" : "s are")" }
    if secrets.missing > 0 {
      session.tell("\(files(secrets.missing)) missing (listed in manifest.json): \(secrets.help)")
    }
    if secrets.withheld > 0 {
      session.tell(
        "\(files(secrets.withheld)) left in the encrypted secret store for `deploy`; to install by hand, build with --extra-files"
      )
    }
    // With a new boot image, the next step is to serve it.
    if !writesBootImage, secrets.missing == 0,
      let next = suggestNextCommand(for: outcome.outputs, of: part, in: session)
    {
      session.tell("  next: " + next)
    }
    for line in makeInstallationAdvice(for: outcome, of: part, in: session) { session.tell("  " + line) }
  }

  /// Returns a table with the path of each output that was built.
  private func tabulateOutputs(_ outputs: Set<Output>, of part: FleetSelection.Part, in session: Session)
    -> String
  {
    let fleet = "\(session.out)/\(part.context.fleet.name.value)"
    let node = "\(fleet)/\(part.nodes.count == 1 ? "\(part.nodes[0])" : "NODE")"
    let found: [[String]] = OutputLocation.locations(of: outputs).map {
      [$0.title, $0.path(fleetDirectory: fleet, nodeDirectory: node)]
    }
    return String(TextTable.text(found + [["runbook", fleet + "/RUNBOOK.md"]]).dropLast())
  }

  /// Returns advice to publish or deploy the outputs, or nil if neither applies.
  private func suggestNextCommand(for outputs: Set<Output>, of part: FleetSelection.Part, in session: Session)
    -> String?
  {
    let fleet = part.context.fleet.name.value
    let nodes = part.isByName ? part.nodes.map { "\(fleet)/\($0)" } : ["\(fleet)"]
    let command = { (verb: String, options: [String]) in
      "`\(session.suggestions(part, verb: verb, words: nodes + options).retry)`"
    }
    if outputs.contains(.netboot), Session.lab == nil, !part.context.fleet.formed.value {
      return command("publish", ["--to", Self.suggestedPXEDirectory]) + " writes a PXE directory"
    }
    return outputs.isDisjoint(with: [.bundle, .nixos])
      ? nil : command("deploy", []) + " shows what would change on running nodes"
  }
}
