internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Pipeline
internal import Profiles

/// `imagegen build`: writes what the nodes need into the output directory.
enum BuildCommand {
  /// The PXE directory in the commands that `build` suggests.
  static let suggestedPXEDirectory: String = "pxe"

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let nodes = try NodeOperands(session.arguments.operands, session.arguments)
    var settings = BuildSettings(session)
    settings.decrypts = session.arguments.flag("extra-files")
    settings.bootImage = try imageOptions(from: session)
    let selection = try nodes.select(in: session.profiles, places: session.places)
    var report = selection.report
    var built = 0
    if !report.hasErrors {
      for part in selection.parts {
        guard !part.context.fleet.hasOwnFlake else {
          report.merge(FleetChecking.report(on: part.nodes, in: part.context))
          session.tell(
            "\(part.context.fleet.name.value) has its own flake: nothing to generate; `\(imagegen: .deploy)` has Nix build its systems"
          )
          continue
        }
        let outcome = try await build(part, selection, session, settings)
        report.merge(outcome.report)
        if outcome.report.hasErrors { continue }
        tell(session, part, outcome)
        built += part.nodes.count
      }
    }
    try session.show(
      report, sources: selection.registry, summary: [("nodes", built), ("fleets", selection.parts.count)])
    return report.hasErrors ? .findings : .done
  }

  private static func build(
    _ part: FleetSelection.Part, _ selection: FleetSelection, _ session: Session, _ settings: BuildSettings
  ) async throws(CommandFailure) -> FleetBuild.Outcome {
    let progress = Progress(
      total: part.nodes.count, what: "building \(part.context.fleet.name.value)",
      isShown: !session.isQuiet && session.format == .text)
    defer { progress.finish() }
    return try await FleetBuild(
      part, registry: selection.registry, settings: settings, findings: selection.report
    ).run { progress.advance() }
  }

  private static func tell(_ session: Session, _ part: FleetSelection.Part, _ outcome: FleetBuild.Outcome) {
    let secrets: SecretOmissions = outcome.secrets
    let fleet = part.context.fleet.name.value
    let count = part.nodes.count
    session.tell(
      "built \(count == 1 ? "\(fleet)/\(part.nodes[0])" : "\(count) nodes of \(fleet)") in \(session.out)/\(fleet)"
    )
    session.tell(results(outcome.outputs, of: part, session))
    if outcome.hasNixOSBundle {
      session.tell(
        "  note: on NixOS, `imagegen-install check` uses the bundle to test programs, secrets and disks")
    }
    for line in advice(on: outcome.bootImages, of: part, session: session) { session.tell("  " + line) }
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
    if !session.arguments.flag("boot-image"), secrets.missing == 0,
      let next = nextCommand(outcome.outputs, of: part, session)
    {
      session.tell("  next: " + next)
    }
    for line in installationAdvice(for: outcome, of: part, session: session) { session.tell("  " + line) }
  }

  private static func results(_ outputs: Set<Output>, of part: FleetSelection.Part, _ session: Session)
    -> String
  {
    let fleet: String = "\(session.out)/\(part.context.fleet.name.value)"
    let node: String = "\(fleet)/\(part.nodes.count == 1 ? "\(part.nodes[0])" : "NODE")"
    let found: [[String]] = OutputLocation.locations(of: outputs).map {
      [$0.title, $0.path(fleetDirectory: fleet, nodeDirectory: node)]
    }
    return String(TextTable.text(found + [["runbook", fleet + "/RUNBOOK.md"]]).dropLast())
  }

  private static func nextCommand(_ outputs: Set<Output>, of part: FleetSelection.Part, _ session: Session)
    -> String?
  {
    let fleet: Name = part.context.fleet.name.value
    let nodes: [String] = part.isByName ? part.nodes.map { "\(fleet)/\($0)" } : ["\(fleet)"]
    let command = { (verb: String, options: [String]) in
      "`\(session.suggestions(part, verb: verb, words: nodes + options).retry)`"
    }
    if outputs.contains(.netboot), Session.lab == nil, !part.context.fleet.formed.value {
      return command("publish", ["--to", suggestedPXEDirectory]) + " writes a PXE directory"
    }
    return outputs.isDisjoint(with: [.bundle, .nixos])
      ? nil : command("deploy", []) + " shows what would change on running nodes"
  }
}

extension BuildSettings {
  /// The arguments that `build` and `diff` share.
  init(_ session: Session, skipsBuildSteps: Bool = false) {
    self.init(
      secrets: session.secrets, out: session.out, signatures: session.arguments.value("signatures"),
      jobs: session.jobs)
    steps = session.arguments.flag("rebuild") ? .all : .outdated
    if skipsBuildSteps { steps = .kept }
    let isShown: Bool = !session.isQuiet
    tell = { if isShown { Console.say($0 + "\n") } }
  }
}
