internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import SecretStore

/// `imagegen pin` locks a fleet's flake inputs and container images.
struct PinCommand: Command {
  private enum Options {
    static let input: OptionSpec = .init(
      "input", .many("NAME"), help: "update only this input, or the image of this service")
    static let missing: OptionSpec = .init(
      "missing", help: "lock only new and changed inputs; keep the others as they are")
  }

  static let spec: CommandSpec = .init(
    "pin", summary: "lock a fleet's flake inputs and container images at their latest versions",
    discussion: """
      Runs `nix flake lock`, so Nix must be installed and reach the inputs. The lock is flake.lock beside fleet.yaml: \
      keep it in git. Inputs with `github` also get their rev, nar-hash and last-modified in fleet.yaml. The digests of \
      the images that services name in `container.from` go to images.lock; skopeo, podman or docker looks them up, and a \
      fleet of such services without NixOS needs no Nix.
      """,
    operands: [
      OperandSpec("FLEET", .optional, help: "the fleet's name or directory; default: the only fleet")
    ],
    options: [Options.input, Options.missing],
    examples: [
      .init("imagegen pin plasmacloud", "update nixpkgs, disko and all other inputs"),
      .init("imagegen pin plasmacloud --input nixpkgs", "update nixpkgs alone"),
      .init("imagegen pin plasmacloud --missing", "lock an input that you have added"),
    ])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = [.project, .talk]

  private static let baseAdvice: String = "name a digest there, and change it to update the base"

  private let fleetName: String?
  /// The inputs and services to update. If there are none, all are updated.
  private let names: [String]
  private let locksOnlyMissing: Bool

  init(_ arguments: ParsedArguments, in session: Session) throws {
    fleetName = arguments.operands.first
    names = arguments.values(of: Options.input)
    locksOnlyMissing = arguments.contains(Options.missing)
    guard names.isEmpty || !locksOnlyMissing else {
      throw CommandFailure.usage(
        "--missing has no effect with --input, which also locks what is missing", help: "remove --missing")
    }
  }

  func run(in session: Session) throws -> ExitStatus {
    let selection = try NodeOperands.loadFleet(named: fleetName, in: session).having(.inputs)
    let refuse = { (report: Report) throws(CommandFailure) -> ExitStatus in
      try session.show(report, sources: selection.registry)
      return .findings
    }
    guard let context = selection.parts.first?.context, !selection.report.hasErrors else {
      return try refuse(selection.report)
    }
    let images = ImagePinning(context)
    let (movesAll, inputs): (Bool, [String]) = (
      names.isEmpty && !locksOnlyMissing, names.filter { !images.knows($0) }
    )
    let declared = context.fleet.flakeInputs.map(\.name.value.description)
    if let name = inputs.first(where: { images.builtServices.contains($0) && !declared.contains($0) }) {
      throw CommandFailure(
        status: .findings,
        message: "the image of \(name) is built from a Dockerfile, whose FROM is not pinned here",
        help: Self.baseAdvice)
    }
    var ofNix: InputPinning.Outcome?
    if !images.hasContainers || !inputs.isEmpty || names.isEmpty && images.usesNix {
      let exposed = PrivateInputs.report(on: context.fleet, secrets: session.secrets.path, out: session.out)
      guard !exposed.hasErrors else { return try refuse(exposed) }
      let pinned = try InputPinning(context, moving: movesAll ? nil : inputs, besides: images.services).run()
      guard pinned.value != nil else { return try refuse(pinned.report) }
      ofNix = pinned.value
    }
    var outcome = try images.run(
      moving: movesAll ? nil : names, tell: BuildOptions().makeSettings(in: session).tell)
    outcome.changes += ofNix?.changes ?? []
    outcome.written += ofNix?.written ?? []
    if session.format == .json {
      try session.show(
        Report(), sources: selection.registry,
        members: [
          .init("pins", .array(outcome.changes.map(\.json))), .init("written", .strings(outcome.written)),
        ])
    } else {
      for change in outcome.changes { try Console.print(change.text + "\n") }
      for path in outcome.written { session.tell("updated \(path)") }
      if !images.builtServices.isEmpty, movesAll {
        session.tell("the FROM of a Dockerfile is not pinned here; " + Self.baseAdvice)
      }
      if outcome.written.isEmpty {
        session.tell(
          "all \(ofNix == nil ? "pinned images of \(context.fleet.name.value)" : "inputs in \(context.profiles.folder)/fleet.yaml") are \(locksOnlyMissing ? "locked" : "up to date")"
        )
      }
    }
    return .done
  }
}
