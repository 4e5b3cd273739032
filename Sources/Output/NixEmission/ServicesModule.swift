internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// `services.nix`: commands, accounts, credentials and configuration files of the node's services. It imports the rest of each unit.
struct ServicesModule {
  private let node: Node
  private let units: [UnitFile]
  private let contents: [TargetPath: [UInt8]]
  private let shared: SharedServices
  private let inputs: ServiceInputs
  private let files: [TargetPath: File]
  /// Places among the node's services, by the name of the unit file.
  private let services: [String: Int]
  /// The modules that `expression` imports.
  private(set) var imports: [Artifact] = []

  init(_ node: Node, units: [UnitFile], contents: [TargetPath: [UInt8]], shared: SharedServices) {
    self.shared = shared
    self.node = node
    self.units = units
    self.contents = contents
    inputs = ServiceInputs(node)
    files = Dictionary(Self.files(of: node).map { ($0.path.value, $0) }) { first, _ in first }
    services = Dictionary(zip(node.services, 0...).filter(\.0.isGenerated).map { ($0.unitFileName, $1) }) {
      first, _ in first
    }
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
    module.add("imagegen", "existingUnits", list: node.services.compactMap(\.existingUnit))
    module.add("users", set: users, startsGroup: true)
    addFiles(to: &module, programs)
    if let first = programs.profile.first {
      module.add(
        ["environment", "systemPackages"], to: .list(programs.profile.map(\.value)), first.origin,
        startsGroup: true)
    }
    let hasTriggers = files.keys.contains { contents[$0] != nil }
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

  private func isFirstBoot(_ unit: UnitFile) -> Bool { NodeUnits.isStep(unit.name, on: node) }

  /// The on-node executable, as units for other systems and for NixOS name it.
  private var executables: [String] {
    let path = node.firstBoot.executable.value
    return [path.description, Program.profilePath(path.lastComponent)]
  }

  private mutating func addUnits(to module: inout NixSet, _ programs: Programs, _ report: inout Report) {
    var kinds: [String: NixSet] = [:]
    for unit in units.sorted(by: { $0.name < $1.name }) where !isFirstBoot(unit) {
      guard let options = UnitOptions(unit, references: programs.references(in: unit), where: \.namesNode)
      else {
        report.add(
          Diagnostic(
            .unitNotForNixOS, "\(unit.name) cannot be expressed as a NixOS option", at: node.name.span,
            help: "define it in your own Nix module", unit: unit.name, node: node.name.value.description))
        continue
      }
      share(unit, at: ["systemd", options.kind, options.name], &report)
      var set = options.options
      for (option, reloads) in [("restartTriggers", false), ("reloadTriggers", true)] {
        let triggers = triggers(of: unit, reloading: reloads, programs)
        if let first = triggers.first { set.add(option, to: .list(triggers.map(\.value)), first.origin) }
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

  /// What a unit's service reads when it starts: NixOS restarts a unit by itself only when the unit's own file changes.
  /// Secrets are not in the store, so a rollout restarts their readers.
  private func triggers(of unit: UnitFile, reloading: Bool, _ programs: Programs) -> [Sourced<NixExpression>]
  {
    guard let index = services[unit.name] else { return [] }
    let service = node.services[index]
    // The packages of its command are in the unit already.
    let words = service.command.map(\.content.value)
    var packages = Set(
      service.programs.filter { words.contains(.program($0.name.value)) }.compactMap(\.nix?.value))
    let reloaded = service.reloadedPaths ?? []
    return inputs[service].filter { reloaded.contains($0) == reloading }.flatMap {
      path -> [Sourced<NixExpression>] in
      if let package = programs.package(at: path) {
        return packages.insert(package.attribute).inserted ? [package.expression] : []
      }
      guard let file = files[path], contents[path] != nil else { return [] }
      let source = NixExpression.reference("config", "environment", "etc", Self.nameInEtc(path), "source")
      let rights = file.isLink ? [] : [NixExpression.literal("\(file.mode.value) \(file.owner.value)")]
      return ([source] + rights).map { Sourced($0, file.path.origin) }
    }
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

  private var users: NixSet {
    var accounts = NixSet()
    var groups = NixSet()
    for account in node.accounts where account.name.value != .root {
      let name = account.name.map(\.description)
      // The units name this group, also where the user exists with another: NixOS refuses to define that user twice.
      groups.add(name.value, to: .set(NixSet()), name.origin)
      guard account.name.value != node.access.user.value, name.value != "nobody" else { continue }
      var set = NixSet()
      set.add("isSystemUser", to: .boolean(true), name.origin)
      set.add("group", name)
      if let home = account.home { set.add("home", to: .literal(home.description), name.origin) }
      accounts.add(name.value, set: set)
    }
    var users = NixSet()
    users.add("users", set: accounts)
    users.add("groups", set: groups)
    return users
  }

  // MARK: Files

  /// Files below /etc are NixOS's own; others are links to such, since nothing else on NixOS writes a
  /// file with a mode and an owner outside of /etc.
  private func addFiles(to module: inout NixSet, _ programs: Programs) {
    var etc = NixSet()
    var links = NixSet()
    for file in files.values.sorted(by: { $0.path.value < $1.path.value }) {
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
    let lines = rules.map { $0.map(NixExpression.literal) } + programs.links
    if let first = lines.first { tmpfiles.add("rules", to: .list(lines.map(\.value)), first.origin) }
    module.add("systemd", "tmpfiles", set: tmpfiles, startsGroup: true)
  }

  private static func nameInEtc(_ path: TargetPath) -> String {
    let path = path.relative
    return path.hasPrefix("etc/") ? String(path.dropFirst(4)) : "imagegen/" + path
  }

  /// Directories and rights that units count on; those of files that NixOS writes are its own.
  private var rules: [Sourced<String>] {
    NodeUnits.temporaryFiles(for: node).filter { files[$0.path] == nil }.map {
      Sourced($0.text, $0.origin)
    }
  }

  private func options(_ file: File, _ content: [UInt8]) -> NixSet {
    var set = NixSet()
    if !file.isLink {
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

    /// A public file of root's is a link into the store; others are copies with their mode and owner.
    var isLink: Bool { mode.value == FileMode(0o644) && owner.value == .root }
  }

  private static func files(of node: Node) -> [File] {
    node.services.flatMap { service in
      service.files.map { File(path: $0.path, mode: $0.mode, owner: $0.owner) }
        + [service.environmentFile].compactMap {
          $0.map { File(path: $0.path, mode: $0.mode, owner: $0.owner) }
        }
    }
  }
}
