internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// `services.nix`: commands, credentials and configuration files of the node's services. It imports the rest of each unit.
struct ServicesModule {
  private let node: Node
  private let units: [UnitFile]
  private let contents: [TargetPath: [UInt8]]
  private let shared: SharedServices
  /// Places among the node's services, by the name of the unit file.
  private let services: [String: Int]
  /// The modules that `expression` imports.
  private(set) var imports: [Artifact] = []

  init(_ node: Node, units: [UnitFile], contents: [TargetPath: [UInt8]], shared: SharedServices) {
    self.shared = shared
    self.node = node
    self.units = units
    self.contents = contents
    services = Dictionary(zip(node.services.map(\.unitFileName), 0...)) { first, _ in first }
  }

  mutating func expression(_ report: inout Report) -> NixExpression {
    let programs = Programs(of: node, &report)
    let steps = units.filter { isFirstBoot($0) }.sorted { $0.name < $1.name }
    var module = NixSet()
    addUnits(to: &module, programs, &report)
    if node.firstBoot.isEnabled.value, !steps.isEmpty {
      module.add(
        ["services", "first-boot-automation"], to: .set(firstBoot(steps, &report)),
        node.firstBoot.isEnabled.origin, startsGroup: true)
    }
    addFiles(to: &module)
    if let first = programs.profile.first {
      module.add(
        ["environment", "systemPackages"], to: .list(programs.profile.map(\.value)), first.origin,
        startsGroup: true)
    }
    let hasTriggers = units.contains { !triggers(of: $0).isEmpty }
    return wrapped(importing(module), programs, hasSteps: !steps.isEmpty, hasTriggers: hasTriggers)
  }

  private mutating func share(_ unit: UnitFile, at option: [String], _ report: inout Report) {
    if let module = shared.module(of: unit, at: option, &report) { imports.append(module) }
  }

  private func importing(_ module: NixSet) -> NixSet {
    guard !imports.isEmpty else { return module }
    let paths = imports.map {
      SharedServices.imported + $0.path.description.dropFirst(SharedServices.directory.utf8.count)
    }
    var whole = NixSet()
    whole.add("imports", to: .list(paths.map { .path([.literal($0)]) }), node.name.origin)
    whole.add(contentsOf: module)
    return whole
  }

  /// First-boot units are those that run the on-node executable.
  private func isFirstBoot(_ unit: UnitFile) -> Bool {
    let executables = executables
    return unit.values("ExecStart", in: "Service").contains { value in
      let program = value.utf8.prefix { $0 != 32 }
      return executables.contains { program.elementsEqual($0.utf8) }
    }
  }

  /// The on-node executable, as units for other systems and for NixOS name it.
  private var executables: [String] {
    let path = node.firstBoot.executable.value
    return [path.description, Programs.profilePath(path.lastComponent)]
  }

  private mutating func addUnits(to module: inout NixSet, _ programs: Programs, _ report: inout Report) {
    var kinds: [String: NixSet] = [:]
    for unit in units.sorted(by: { $0.name < $1.name }) where !isFirstBoot(unit) {
      guard let options = UnitOptions(unit, references: programs.references, where: \.namesNode)
      else {
        report.add(
          Diagnostic(
            .unitNotForNixOS, "\(unit.name) cannot be expressed as a NixOS option", at: node.name.span,
            help: "define it in your own Nix module", unit: unit.name, node: node.name.value.description))
        continue
      }
      share(unit, at: ["systemd", options.kind, options.name], &report)
      var set = options.options
      let triggers = triggers(of: unit)
      if let first = triggers.first {
        set.add("restartTriggers", to: .list(triggers.map(Self.source(of:))), first.origin)
      }
      kinds[options.kind, default: NixSet()].add(options.name, set: set)
    }
    for (target, instances) in instances {
      var wants = NixSet()
      wants.add("wants", list: instances)
      kinds["targets", default: NixSet()].add(target, set: wants)
    }
    for kind in kinds.keys.sorted() {
      module.add("systemd", kind, set: kinds[kind] ?? NixSet(), startsGroup: true)
    }
  }

  /// Files that a unit's service reads when it starts: NixOS restarts a unit by itself only when the unit's own file
  /// changes.
  private func triggers(of unit: UnitFile) -> [Sourced<TargetPath>] {
    guard let service = services[unit.name].map({ node.services[$0] }) else { return [] }
    return (service.files.map(\.path) + [service.environmentFile?.path].compactMap { $0 })
      .filter { contents[$0.value] != nil }.sorted { $0.value < $1.value }
  }

  /// What NixOS made of a file.
  private static func source(of path: Sourced<TargetPath>) -> NixExpression {
    .reference("config", "environment", "etc", nameInEtc(path.value), "source")
  }

  /// What targets start of template units. NixOS has no place for it in the template: there its
  /// WantedBy= would ask for the template itself.
  private var instances: [(target: String, units: [Sourced<String>])] {
    var wanted: [String: [Sourced<String>]] = [:]
    for service in node.services where !service.instances.isEmpty {
      guard let unit = units.first(where: { $0.name == service.unitFileName }) else { continue }
      for target in unit.values("WantedBy", in: "Install") where target.hasSuffix(".target") {
        wanted[String(target.dropLast(7)), default: []] += zip(service.startedUnits, service.instances).map {
          Sourced($0, $1.origin)
        }
      }
    }
    return wanted.keys.sorted().map { ($0, wanted[$0] ?? []) }
  }

  /// The steps are data of the same table that writes the native units; the module adds nothing to
  /// them. What they do is read from the configuration file on the node, at run time.
  private mutating func firstBoot(_ steps: [UnitFile], _ report: inout Report) -> NixSet {
    let policy = node.firstBoot
    var references = PathReferences()
    for path in executables { references.add(path, [.interpolation(.reference("cfg", "executable"))]) }
    var set = NixSet()
    set.add("enable", to: .boolean(true), policy.isEnabled.origin)
    if let path = node.clusterConfig?.path {
      references.add(path.value.description, [.interpolation(.reference("cfg", "configFile"))])
      set.add("configFile", path.map(\.description))
    }
    set.add("executable", policy.executable.map(\.description))
    // A flake that was made without the program has no such package.
    let package = NixExpression.select(
      .name("self"),
      ["packages", node.target.architecture.value.nixSystem, policy.executable.value.lastComponent].map(
        NixKey.literal),
      fallback: .null)
    set.add("package", to: package, policy.executable.origin)
    var units = NixSet()
    for step in steps {
      guard let options = UnitOptions(step, references: references, where: \.namesNode) else {
        continue
      }
      share(step, at: ["services", "first-boot-automation", "steps", options.name], &report)
      units.add(options.name, set: options.options)
    }
    set.add("steps", to: .set(units), policy.isEnabled.origin)
    return set
  }

  private func wrapped(
    _ module: NixSet, _ programs: Programs, hasSteps: Bool, hasTriggers: Bool
  ) -> NixExpression {
    var local = NixSet()
    var arguments = hasSteps || hasTriggers ? ["config"] : []
    if hasSteps {
      local.add(
        "cfg", to: .reference("config", "services", "first-boot-automation"), .standard("nixos.first-boot"))
    }
    local.add("packages", set: programs.packages)
    if programs.usesInputs { arguments.append("inputs") }
    if programs.usesSelf || hasSteps { arguments.append("self") }
    let body = local.isEmpty ? NixExpression.set(module) : .local(local, .set(module))
    return arguments.isEmpty ? body : .function(.attributes(arguments, isOpen: true), body)
  }

  // MARK: Files

  /// Files below /etc are NixOS's own; others are links to such, since nothing else on NixOS writes a
  /// file with a mode and an owner outside of /etc.
  private func addFiles(to module: inout NixSet) {
    var etc = NixSet()
    var links = NixSet()
    for file in files.sorted(by: { $0.path.value < $1.path.value }) {
      guard let content = contents[file.path.value] else { continue }
      let name = Self.nameInEtc(file.path.value)
      etc.add(name, to: .set(options(file, content)), file.path.origin)
      guard !file.path.value.relative.hasPrefix("etc/") else { continue }
      var link = NixSet()
      link.add(["L+", "argument"], to: .literal("/etc/" + name), file.path.origin)
      links.add(file.path.value.description, to: .set(link), file.path.origin)
    }
    if let steps = TargetPath(NodeUnits.firstBootFile), let content = contents[steps] {
      var file = NixSet()
      file.add(
        "text", to: .literal(String(decoding: content, as: UTF8.self)), node.firstBoot.isEnabled.origin)
      etc.add(String(steps.relative.dropFirst(4)), to: .set(file), node.firstBoot.isEnabled.origin)
    }
    module.add("environment", "etc", set: etc, startsGroup: true)
    var tmpfiles = NixSet()
    tmpfiles.add("settings", "imagegen", set: links)
    tmpfiles.add("rules", list: rules)
    module.add("systemd", "tmpfiles", set: tmpfiles, startsGroup: true)
  }

  private static func nameInEtc(_ path: TargetPath) -> String {
    let path = path.relative
    return path.hasPrefix("etc/") ? String(path.dropFirst(4)) : "imagegen/" + path
  }

  /// Directories and rights that units count on; those of files that NixOS writes are its own.
  private var rules: [Sourced<String>] {
    let own = Set(files.map(\.path.value))
    return NodeUnits.temporaryFiles(for: node).filter { !own.contains($0.path) }.map {
      Sourced($0.text, $0.origin)
    }
  }

  /// A public file of root's is a link into the store; others are copies with their mode and owner.
  private func options(_ file: File, _ content: [UInt8]) -> NixSet {
    var set = NixSet()
    if file.mode.value != FileMode(0o644) || file.owner.value != .root {
      set.add("mode", file.mode.map(\.description))
      set.add("user", file.owner.map(\.description))
      set.add("group", file.owner.map(\.description))
    }
    set.add("text", to: .literal(String(decoding: content, as: UTF8.self)), file.path.origin)
    return set
  }

  private struct File {
    let path: Sourced<TargetPath>
    let mode: Sourced<FileMode>
    let owner: Sourced<AccountName>
  }

  private var files: [File] {
    node.services.flatMap { service in
      service.files.map { File(path: $0.path, mode: $0.mode, owner: $0.owner) }
        + [service.environmentFile].compactMap {
          $0.map { File(path: $0.path, mode: $0.mode, owner: $0.owner) }
        }
    }
  }
}
