internal import Deployment
package import Diagnostics
internal import DiskGuard
internal import Encodings
package import FleetModel
internal import Host
internal import NetbootEmission
internal import NixEmission
package import Pipeline
internal import Profiles
internal import RolloutPlanning
package import SecretStore

/// Evaluates, checks and builds the systems that one installation takes from the user's own flake.
package actor OwnSystems {
  private let flake: OwnFlake
  private let files: PassedFiles
  private var systems: [Name: OwnSystem] = [:]

  /// Returns `nil` for a fleet without `flake`. Throws if the selected nodes would ignore one of the files.
  package init?(of part: FleetSelection.Part, files: PassedFiles, secrets: SecretStores, out: String)
    throws(CommandFailure)
  {
    try files.checkUse(by: part.nodes, of: part.context.fleet)
    guard let directory = part.context.profiles.ownFlake?.value else { return nil }
    flake = OwnFlake(directory: directory, secretsDirectory: secrets.path, outputDirectory: out)
    self.files = files
  }

  /// Evaluates the systems of the nodes that have disks, and returns the reasons not to install them.
  package func check(_ nodes: [Node], tell: @Sendable (String) -> Void) async -> Report {
    var report = Report()
    for node in nodes where !node.machineDisks.isEmpty {
      tell("\(node.name.value): evaluating its system")
      let checked = await examine(node)
      report.merge(checked.report)
      guard let system = checked.value else { continue }
      systems[node.name.value] = system
      let port = Int(node.access.port?.value.value ?? 22)
      if !system.details.sshPorts.contains(port), let other = system.details.sshPorts.first {
        tell(
          "note: the sshd of \(node.name.value) will not listen on \(port); for `deploy`, set `access.port` to \(other)"
        )
      }
    }
    return report
  }

  /// Builds the systems that have passed the checks, and stops at the first failure.
  package func build(tell: @escaping @Sendable (String) -> Void) async -> Report {
    for (name, system) in systems.sorted(by: { $0.key < $1.key }) {
      tell("\(name): building its system")
      let derivations = [system.details.diskoScript.derivation, system.details.system.derivation]
      let report = await flake.build(derivations, of: system.node) { tell("\(name): \($0)") }
      if report.hasErrors { return report }
    }
    return Report()
  }

  /// Returns the system of a node that has passed the checks.
  func system(of node: Name) -> OwnSystem? { systems[node] }

  private func examine(_ node: Node) async -> Checked<OwnSystem> {
    let name = node.name.value
    let diskKeys = files.diskKeys(for: name)
    do throws(Objection) {
      let keyContents = Set(diskKeys.map(\.bytes))
      let directory = try files.directory(for: name).map { path throws(Objection) in
        try PassedDirectory(path, diskKeys: keyContents)
      }
      // This comes before the evaluation, which copies the flake.
      if let exposed = try findExposedFile(in: directory, or: diskKeys) {
        let objection = Objection(
          "would have \(exposed) in the Nix store, because it is part of the flake",
          "move it out of the flake's directory and out of git; if it was committed or evaluated, replace the key"
        )
        return Checked(nil, Report(objection.finding(OwnFlakeRules.exposure, about: name)))
      }
      let evaluated = try await evaluate(node)
      guard let answer = evaluated.value else { return Checked(nil, evaluated.report) }
      let configuration = try readConfiguration(from: answer)
      let objections = OwnConfigurationCheck(
        node: node, configuration: configuration, suppliedKeyFiles: diskKeys.map(\.installerPath)
      ).objections
      guard let details = configuration.details, objections.isEmpty else {
        return refuse(name, because: objections)
      }
      let extraFiles = try ExtraFiles(from: directory, for: details)
      if let twin = systems.first(where: { $0.value.extraFiles.publicHostKey == extraFiles.publicHostKey }) {
        throw Objection(
          "would have the same host key as \(twin.key)", "give each node its own, with --extra-files NODE=DIR"
        )
      }
      return Checked(OwnSystem(node: node, details: details, extraFiles: extraFiles, diskKeys: diskKeys))
    } catch {
      return refuse(name, because: [error])
    }
  }

  private func readConfiguration(from answer: JSONValue) throws(Objection) -> OwnConfiguration {
    do throws(MissingJSONMember) { return try OwnConfiguration(answer) } catch {
      throw Objection(
        "has a configuration for which Nix gives no usable `\(error.key)`",
        "check that the flake uses the modules of nixpkgs and disko unchanged")
    }
  }

  /// Returns a part of the flake that is one of a node's files, or a copy of one of its keys.
  private func findExposedFile(in directory: PassedDirectory?, or diskKeys: [PassedFiles.DiskKey])
    throws(Objection) -> String?
  {
    let paths = [directory?.path].compactMap(\.self) + diskKeys.map(\.localPath)
    if let path = paths.first(where: flake.includes) { return path }
    do throws(HostError) {
      return try flake.findFile(withContentIn: Set(diskKeys.map(\.bytes)).union(directory?.secrets ?? []))
    } catch {
      throw Objection("has a flake that cannot be read: \(error.message)", "make its files readable")
    }
  }

  private func refuse(_ node: Name, because objections: [Objection]) -> Checked<OwnSystem> {
    Checked(
      nil, objections.reduce(into: Report()) { $0.add($1.finding(NetbootRules.installRefused, about: node)) })
  }

  /// Has Nix apply `own-installation.nix` to a node's configuration.
  private func evaluate(_ node: Node) async throws(Objection) -> Checked<JSONValue> {
    let entryPoint = "import ./own-installation.nix (builtins.fromJSON (builtins.readFile ./profile.json))\n"
    let directory = try PrivateDirectory { directory throws(HostError) in
      try HostFile.makeDirectories(directory + "/disk-guard", mode: 0o700)
      let texts = ModuleTexts.ownInstallation.map { ($0.name, $0.text) } + [("default.nix", entryPoint)]
      for (name, text) in texts {
        try HostFile.write(Array(text.utf8), to: directory + "/" + name, mode: 0o644)
      }
      try HostFile.write(Self.guardOptions(of: node).pretty, to: directory + "/profile.json", mode: 0o644)
    }
    defer { try? HostFile.removeTree(directory.path) }
    return await flake.evaluate(node, withFunctionIn: directory.path)
  }

  /// Returns the options of `disk-guard.nix` that follow from a node's profile.
  private static func guardOptions(of node: Node) -> JSONValue {
    let disks = node.machineDisks.map { disk in
      JSONValue.Member(
        disk.name.value.description,
        .object([
          "device": .string(disk.device.value.description), "serial": disk.serial.map { .string($0.value) },
          "bytes": .integer(Int(clamping: disk.size.value.bytes)),
        ]))
    }
    return .object([
      "diskOwner": .string(node.identity),
      "diskFirmware": node.firmware.flatMap { [.uefi, .bios].contains($0) ? .string($0.rawValue) : nil },
      "refusesUnrecognisedDisks": .bool(DiskGuard.refusesUnrecognisedDisks(of: node)),
      "disks": .object(disks),
    ])
  }
}
