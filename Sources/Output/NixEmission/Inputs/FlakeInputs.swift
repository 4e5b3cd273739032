internal import Artifacts
public import Diagnostics
public import FleetModel

/// The inputs of the fleet's flake, with their lock.
struct FlakeInputs {
  /// Inputs that the system itself comes from.
  static let standardNames = Set(FlakeInput.standard.map(\.name.value.description))

  /// The attribute `inputs` of flake.nix.
  private(set) var attributes = NixSet()
  /// flake.lock, and the copies of inputs with a relative path.
  private(set) var files: [Artifact] = []

  init(_ fleet: Fleet, nodes: NixNodes, _ report: inout Report) {
    let inputs = fleet.flakeInputs
    let check = LockCheck(fleet)
    report.merge(Self.report(onNamesOf: inputs))
    report.merge(Self.report(onNixpkgsOf: fleet))
    report.merge(check.report)
    report.merge(Self.report(onProgramsOf: nodes, inputs))
    report.merge(ReleaseCheck(fleet)?.report(on: nodes) ?? Report())
    if let lock = check.lock,
      let file = NixEmission.bytes(lock.bytes, at: "flake/flake.lock", .configuration, fleet.name.origin)
    {
      files.append(file)
    }
    for input in inputs {
      input.declare(in: &attributes)
      files += input.filesInFlake.compactMap { file in
        ArtifactPath("flake/" + file.path).map {
          Artifact(
            $0, mode: file.isExecutable ? 0o755 : 0o644, kind: .configuration, content: .bytes(file.bytes),
            origin: input.url.origin)
        }
      }
    }
  }

  fileprivate static func report(onNixpkgsOf fleet: Fleet) -> Report {
    guard !fleet.inputs.keys.contains(where: { $0.description == "nixpkgs" }) else { return Report() }
    return Report(
      Diagnostic(
        .unnamedNixpkgs, "\(fleet.name.value) has NixOS nodes, but does not say which nixpkgs they get",
        at: fleet.name.span,
        help:
          "add `inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}` to fleet.yaml, which keeps the release of "
          + "running nodes; for new nodes, write the current release, such as nixos-\(NixOSRelease.newest)"))
  }

  fileprivate static func report(onNamesOf inputs: [FlakeInput]) -> Report {
    var report = Report()
    let names = Set(inputs.map(\.name.value))
    for input in inputs {
      if input.name.value.description == "self" {
        report.add(
          Diagnostic(
            .unknownInput, "self refers to the fleet's own flake and cannot be an input", at: input.name.span,
            help: "rename the input"))
      }
      for followed in input.follows where !names.contains(followed.value) {
        report.add(
          Diagnostic(
            .unknownInput, "\(input.name.value) follows \(followed.value), which is not a declared input",
            at: followed.span, help: "declare it in `inputs`, or remove it"))
      }
    }
    return report
  }

  private static func report(onProgramsOf nodes: NixNodes, _ inputs: [FlakeInput]) -> Report {
    var report = Report()
    var seen = Set<Program.FlakeAttribute>()
    for nix in nodes.programs.compactMap(\.program.nix)
    where nix.value.input != "self" && seen.insert(nix.value).inserted {
      let input = inputs.first { $0.name.value.description == nix.value.input }
      if input?.isFlake == true { continue }
      let (text, help) =
        input == nil
        ? ("is not a declared flake input", "declare it under `inputs` in fleet.yaml")
        : ("is not a flake, so it has no packages", "remove `flake: false` from the input")
      report.add(Diagnostic(.unknownInput, "\(nix.value.input) \(text)", at: nix.span, help: help))
    }
    return report
  }
}

extension NixEmission {
  /// A flake.nix with the fleet's inputs and nothing else, for Nix to lock.
  ///
  /// - Parameter held: Inputs that it names by their pinned commits.
  public static func flake(ofInputs inputs: [FlakeInput], held: [Name]) -> Checked<[UInt8]> {
    var report = FlakeInputs.report(onNamesOf: inputs)
    var (flake, set) = (NixSet(), NixSet())
    for input in inputs { input.declare(in: &set, atPin: held.contains(input.name.value)) }
    let origin = Origin.standard("nix.flake")
    flake.add("inputs", to: .set(set), origin)
    flake.add("outputs", to: .function(.variable("_"), .set(NixSet())), origin)
    guard case .bytes(let text)? = file(.set(flake), at: "flake.nix", origin, &report)?.content,
      !report.hasErrors
    else { return Checked(nil, report) }
    return Checked(text, report)
  }

  /// Reports a fleet that does not name its nixpkgs.
  public static func report(onNixpkgsOf fleet: Fleet) -> Report { FlakeInputs.report(onNixpkgsOf: fleet) }

  /// Whether the fleet names its nixpkgs, and its lock fits its inputs.
  public static func report(onLockOf fleet: Fleet) -> Report {
    var report = report(onNixpkgsOf: fleet)
    report.merge(LockCheck(fleet).report)
    return report
  }
}
