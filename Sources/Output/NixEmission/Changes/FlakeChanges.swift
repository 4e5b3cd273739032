public import Artifacts
internal import Encodings
public import FleetModel
internal import NodeUnits

/// What a node takes from the files that all nodes of a flake share.
public struct FlakeUse: Sendable {
  private var units: [Program.FlakeAttribute: [String]] = [:]
  private let firstBootProgram: String
  private let hasOwnModule: Bool
  private let mayUseOwnPackages: Bool

  public init(_ node: Node) {
    firstBootProgram = node.firstBoot.executable.value.lastComponent
    hasOwnModule = !node.ownModules.isEmpty || node.ownDisks != nil
    mayUseOwnPackages = OwnDiskCheck.mentions(["self"], on: node)
    let inputs = ServiceInputs(node)
    var packages: [TargetPath: Program.FlakeAttribute] = [:]
    for program in node.services.flatMap(\.programs) {
      for path in program.paths { packages[path] = packages[path] ?? program.nix?.value }
    }
    for service in node.services {
      for package in Set(inputs[service].compactMap { packages[$0] }) {
        units[package, default: []] += service.startedUnits
      }
    }
  }

  /// What another build of a package that the flake makes of payloads means.
  func meaning(ofPackage name: String) -> ChangeMeaning {
    .units(restarts: units[Program.FlakeAttribute(input: "self", attribute: name)] ?? [])
      ?? (name == firstBootProgram
        ? ChangeMeaning(.content, "only first-boot steps run it")
        : mayUseOwnPackages
          ? .unclassified("a package that your modules may use") : .idle("no service of the node runs it"))
  }

  /// What another revision of an input means. The system itself comes from nixpkgs and disko.
  func meaning(ofInput name: String) -> ChangeMeaning {
    if FlakeInputs.standardNames.contains(name) {
      return ChangeMeaning(.reboot, "package sources change; a new kernel needs a reboot")
    }
    if hasOwnModule {
      return ChangeMeaning(.reboot, "\(name) changes; if your Nix module uses it, this may need a reboot")
    }
    return .units(restarts: units.filter { $0.key.input == name }.flatMap(\.value))
      ?? ChangeMeaning.idle("no program of the node comes from \(name)")
  }
}

extension NixEmission {
  /// What a change of a file that all nodes share means for each of them; `nil` for files of another kind.
  ///
  /// The files are read once, however many nodes are asked about.
  public static func meaning(ofShared change: FileChange) -> ((FlakeUse) -> ChangeMeaning)? {
    switch change.path(below: "flake") {
    case "flake.nix":
      let inputs = InputSources(change.next).differences(from: InputSources(change.former))
      let rest = outputs(change)
      return { use in .all(inputs.map(use.meaning(ofInput:)) + rest) ?? Self.samePackages }
    case "flake.lock":
      let (former, next) = (InputSources(change.former), InputSources(change.next))
      let inputs = next.differences(from: former)
      let moves = inputs.map { next.words(on: $0, since: former) }
      return { use in
        let meanings = inputs.map(use.meaning(ofInput:))
        return .all(zip(meanings, moves).map { ChangeMeaning($0.kind, $1) } + meanings) ?? Self.samePackages
      }
    case "fleet.json":
      let packages = changedRecipes(change)
      return { use in
        .all(packages.map(use.meaning(ofPackage:))) ?? .idle("only your own Nix modules read it")
      }
    case let path?:
      let parts = path.split(separator: "/").map(String.init)
      if parts.count >= 2, parts[0] == "modules" {
        // A module comes or goes with the file that imports it, which may belong to another node.
        let comesOrGoes = change.kind == .added || change.kind == .removed
        return { _ in
          comesOrGoes ? .idle("matters only to the files that import it") : meaning(ofModule: parts[1])
        }
      }
      if parts.count >= 3, parts[0] == "inputs" { return { $0.meaning(ofInput: parts[1]) } }
      if parts.count >= 4, parts[0] == "payloads" { return { $0.meaning(ofPackage: parts[2]) } }
      return nil
    case nil: return nil
    }
  }

  private static var samePackages: ChangeMeaning {
    ChangeMeaning(
      .content,
      "the locked revisions stay the same, and so do all packages, until `imagegen pin` moves them")
  }

  /// Returns the names of the packages that fleet.json tells the flake to build differently.
  private static func changedRecipes(_ change: FileChange) -> [String] {
    let recipes = [change.former, change.next].map { files in
      let document = files.bytes(of: change.path).flatMap { try? JSONReader.parse($0) }
      let members = (document?["recipes"]?.members ?? []).flatMap { $0.value.members ?? [] }
      return Dictionary(grouping: members, by: \.key).mapValues { $0.map(\.value) }
    }
    return recipes[0].filter { name, recipe in recipes[1][name].map { $0 != recipe } ?? false }.keys.sorted()
  }

  /// What differs in flake.nix beside its inputs.
  private static func outputs(_ change: FileChange) -> [ChangeMeaning] {
    guard let texts = change.texts else { return [ChangeMeaning(.reboot, "too large to compare")] }
    let (former, next) = (NixOutline(Array(texts.former.utf8)), NixOutline(Array(texts.next.utf8)))
    let changed = next.differences(from: former)
    return former.others != next.others || changed.contains { !["inputs", "description"].contains($0.first) }
      ? [ChangeMeaning(.restart, "the flake builds the systems of all nodes differently")] : []
  }

  /// The modules of `ModuleTexts`. Two of them are only used before a node is installed.
  static func meaning(ofModule name: String) -> ChangeMeaning {
    switch name {
    case "default.nix", "node-modules.nix": ChangeMeaning(.restart, "restarts the services it configures")
    case "deploy-access.nix", "etc-conflicts.nix", "existing-units.nix": NixOptions.checks
    case "add-boot-entries.sh", "boot-entries.nix": NixOptions.bootOrder
    case "closed-ports.nix": NixOptions.firewall
    case "await-disk.sh", "data-disks.nix":
      ChangeMeaning(.content, "nodes with data disks wait differently at the next boot")
    case "disk-retry.nix", "disk-wait.nix", "initrd-kind.nix":
      ChangeMeaning(.content, "encrypted nodes wait differently at the next boot")
    case "disk-boot.nix", "disk-checks.nix", "disk-contents.nix", "disk-formats.nix", "disk-guard",
      "disk-guard.nix", "disk-keys.nix", "disk-memory.nix", "disk-names.nix", "disk-plan.nix":
      ChangeMeaning(.content, "changes the disk check of the next installation")
    case "disk-unlock.nix":
      ChangeMeaning(.content, "nodes with `unlock` open their disks differently at the next boot")
    case "first-boot-automation.nix", "step-switches.nix":
      ChangeMeaning(.restart, "reconfigures the first-boot steps")
    case "one-way-holds.nix":
      ChangeMeaning(.content, "changes how the hold after a one-way task outlasts a reboot")
    case "restore-hold.nix": NixOptions.restoreHold
    case "rollout-tasks.nix": ChangeMeaning(.content, "changes how migrations and restore tasks are stored")
    case "package.nix": ChangeMeaning(.restart, "the flake builds its packages differently")
    case "prune-links.sh", "stale-links.nix":
      ChangeMeaning(.content, "changes how the links of earlier releases are removed")
    case "vm-choice.nix", "vm-fleet.nix", "vm-guest.nix", "vm-health.sh", "vm-install.nix", "vm-option.nix",
      "vm-secrets.nix", "vm-tests.nix":
      TestFacts.meaning
    case "netboot-base.nix", "node-installers.nix": ChangeMeaning(.content, "the installer changes")
    default: .unclassified("imagegen's module \(name)")
    }
  }
}
