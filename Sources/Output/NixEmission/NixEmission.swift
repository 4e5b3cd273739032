public import Artifacts
public import Diagnostics
public import DiskPlanning
public import FleetModel
internal import Encodings
public import SystemdUnits

/// NixOS views of the model: the fleet's flake, its nodes' modules, and how nixos-anywhere is called.
///
/// Nothing of a secret is in any of them: all of it lands in the world-readable Nix store.
public enum NixEmission {
  /// `flake/nodes/NODE/…` and what it imports of `flake/services`, relative to the fleet's folder.
  ///
  /// - Parameters:
  ///   - node: a NixOS node.
  ///   - plan: its disk; `nil` when there is none.
  ///   - units: its units as they are written for any host: NixOS gets the same directives, with
  ///     programs' paths replaced by store paths.
  ///   - contents: the text of each service's configuration and environment files, by path on the
  ///     node.
  ///   - hardwareReport: the bytes of the file that `node.hardware` was read from.
  ///   - shared: what other nodes have printed already.
  public static func nodeFiles(
    for node: Node, plan: DiskPlan?, units: [UnitFile], contents: [TargetPath: [UInt8]] = [:],
    hardwareReport: [UInt8]? = nil, shared: SharedServices = SharedServices()
  ) -> Checked<[Artifact]> {
    var report = checkNode(node, plan: plan, units: units)
    if let plan { report.merge(OwnModuleCheck.report(on: node, plan: plan)) }
    var services = ServicesModule(node, units: units, contents: contents, shared: shared)
    var modules: [(String, NixExpression)] = [
      ("configuration.nix", ConfigurationModule(node, plan: plan).expression),
      ("hardware.nix", HardwareModule(node, plan: plan).expression),
      ("network.nix", NetworkModule(node).expression(&report)),
      ("services.nix", services.expression(&report)),
    ]
    if let plan { modules.append(("disko.nix", DiskoModule(plan, of: node).expression)) }
    if let own = node.ownDisks?.module {
      // Among the files that it refers to.
      var imports = NixSet()
      imports.add("imports", to: .list([ConfigurationModule.path(to: own)]), own.path.origin)
      modules.append(("disko.nix", .set(imports)))
    }
    let folder = "flake/nodes/\(node.name.value)/"
    var files = modules.compactMap { file($0.1, at: folder + $0.0, node.name.origin, &report) }
    files += services.imports
    if let own = node.ownDisks, own.module == nil, let text = own.text,
      let path = ArtifactPath(folder + "disko.nix")
    {
      files.append(Artifact(path, kind: .nix, content: .bytes(text), origin: own.file.origin))
    }
    report.merge(OwnModuleCheck.report(on: node, beside: files))
    files += ownFiles(of: node, in: folder)
    if let found = node.hardware, let hardwareReport,
      let path = ArtifactPath(folder + HardwareModule.reportName)
    {
      files.append(
        Artifact(path, kind: .configuration, content: .bytes(hardwareReport), origin: found.path.origin))
    }
    return Checked(report.hasErrors ? nil : files, report)
  }

  /// What `nodeFiles` finds. Printing takes a third of a check's time, and finds something only beside a user's modules and
  /// in files with a NUL: profiles cannot contain one.
  public static func report(
    on node: Node, plan: DiskPlan?, units: [UnitFile], contents: [TargetPath: [UInt8]]
  ) -> Report {
    guard node.ownModules.isEmpty, !contents.values.contains(where: { $0.contains(0) }),
      units.allSatisfy(UnitOptions.canExpress)
    else { return nodeFiles(for: node, plan: plan, units: units, contents: contents).report }
    var report = checkNode(node, plan: plan, units: units)
    _ = Programs(of: node, &report)
    NetworkModule(node).check(&report)
    return report
  }

  /// The flake around the nodes: `flake/{flake.nix,flake.lock,fleet.json,modules,payloads}`; no file
  /// when there is no node.
  ///
  /// - Parameter programs: Empty if nothing is written for good, so that nobody has looked for them.
  public static func fleetFiles(
    for fleet: Fleet, nodes: NixNodes, programs: [Architecture: OnNodeProgram] = [:]
  ) -> Checked<[Artifact]> {
    guard !nodes.isEmpty else { return Checked([]) }
    var report = Report()
    FlakeFile.checkNames(fleet.roster, &report)
    let inputs = FlakeInputs(fleet, nodes: nodes, &report)
    let packages = FlakePackages(nodes, onNodePrograms: programs, &report)
    for architecture in nodes.architecturesWithSteps {
      guard case .absent(let reason, let help)? = programs[architecture] else { continue }
      // That of x86_64 is missing only in debug builds; the others are built on request.
      report.add(
        Diagnostic(
          .noOnNodeProgram, "first-boot steps cannot run: " + reason, at: fleet.name.span, help: help,
          severity: architecture == .x86_64 ? nil : .warning))
    }
    var files = (ModuleTexts.all + ModuleTexts.guardPrograms).compactMap { module in
      bytes(Array(module.text.utf8), at: "flake/modules/" + module.name, .nix, .standard("nix.modules"))
    }
    let flake = FlakeFile(
      fleet, inputs: inputs, recipe: packages.names.isEmpty ? nil : packages.recipe)
    files += [file(flake.expression, at: "flake/flake.nix", fleet.name.origin, &report)].compactMap { $0 }
    let data = FleetData(fleet, nodes: nodes, packages: packages).bytes
    files += [bytes(data, at: "flake/fleet.json", .configuration, fleet.name.origin)].compactMap { $0 }
    files += inputs.files
    files += packages.artifacts
    return Checked(report.hasErrors ? nil : files, report)
  }

  /// The user's own modules with what they import, at the same places among one another as in the fleet's directory.
  private static func ownFiles(of node: Node, in folder: String) -> [Artifact] {
    var known: Set<String> = []
    return (node.ownModules + [node.ownDisks?.module].compactMap(\.self)).flatMap { module in
      module.files.filter { known.insert($0.path).inserted }.compactMap { file in
        ArtifactPath(folder + file.path).map { path in
          Artifact(
            path, mode: file.isExecutable ? 0o755 : 0o644,
            kind: file.path.hasSuffix(".nix") ? .nix : .configuration, content: .bytes(file.bytes),
            origin: module.path.origin)
        }
      }
    }
  }

  private static func checkNode(_ node: Node, plan: DiskPlan?, units: [UnitFile]) -> Report {
    var report = Report()
    let name = node.name
    let (user, admins) = (node.access.user.value, node.access.admins)
    if node.access.authorizedKeys.isEmpty, !admins.contains(where: { $0.name.value == user }) {
      let whom: String = admins.isEmpty ? "" : " as \(user)"
      report.add(
        Diagnostic(
          .noAuthorizedKey, "\(name.value) has no ssh key that may log in\(whom)", at: name.span,
          help: "add an operator's public key to `authorized-keys` under `access`",
          node: name.value.description))
    }
    report.merge(HardwareCheck.report(on: node))
    report.merge(InstallCheck.report(on: node))
    report.merge(OwnDiskCheck.report(on: node, plan: plan))
    report.merge(ProgramPathCheck.report(on: node, units: units))
    return report
  }

  /// A file that is this expression; without one, and with a finding, when it cannot be written.
  static func file(
    _ expression: NixExpression, at path: String, _ origin: Origin, _ report: inout Report
  ) -> Artifact? {
    do {
      return bytes(try NixPrinter.text(of: expression), at: path, .nix, origin)
    } catch {
      report.add(
        Diagnostic(
          .nulInText, "\(path) cannot contain a NUL character", at: error.origin.span,
          help: "remove it from the value"))
      return nil
    }
  }

  static func bytes(
    _ content: [UInt8], at path: String, _ kind: ArtifactKind, _ origin: Origin
  ) -> Artifact? {
    ArtifactPath(path).map { Artifact($0, kind: kind, content: .bytes(content), origin: origin) }
  }
}
