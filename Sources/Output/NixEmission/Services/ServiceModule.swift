internal import Artifacts
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// `flake/services/NAME.nix`: a service with its units, first-boot steps, account and programs, or a unit of no service.
struct ServiceModule {
  let name: String
  let origin: Origin
  @Indirect var service: Service?
  var units: [UnitFile] = []
  var words: NodeWords = NodeWords()

  /// The file; `nil` if it cannot be printed.
  ///
  /// - Parameter outline: The module without the directives that all nodes share.
  func file(
    withOutline outline: NixExpression, in all: NodeServices, shared: SharedServices, _ report: inout Report
  )
    -> Artifact?
  {
    let path: String = SharedServices.directory + name + ".nix"
    // Most of a unit is its sandbox, which is printed once for all nodes.
    guard var key = NixEmission.file(outline, at: path, origin, &report)?.inlineBytes
    else { return nil }
    key.reserveCapacity(key.count + 2048 * units.count)
    key.append(text: path)
    for unit in units {
      key.append(text: unit.name)
      for section in unit.sections {
        key.append(text: section.name)
        for directive in section.directives {
          key.append(text: directive.key)
          key.append(UInt8(ascii: "="))
          if !directive.namesNode { key.append(text: directive.value) }
          key.append(10)
        }
      }
    }
    return shared.module(for: key) {
      expression(in: all).flatMap {
        NixEmission.file($0, at: path, heading: NixEmission.heading, origin, &report)
      }
    }
  }

  /// - Parameter isTaken: Which directives of its units.
  func expression(in all: NodeServices, where isTaken: (UnitFile.Directive) -> Bool = { _ in true })
    -> NixExpression?
  {
    var module: NixSet = NixSet()
    for unit in units { add(unit, to: &module, in: all, where: isTaken) }
    if let service {
      addInstances(of: service, to: &module)
      for task in service.tasks where task.usesNextRelease { add(task, of: service, to: &module) }
      for account in all.node.accounts where account.name.value == service.user {
        all.add(account, to: &module)
      }
      for file in all.files(of: service) { add(file, to: &module) }
      for file in service.downloads { file.addOptions(to: &module) }
      for entry in service.pathEntries { entry.addOptions(to: &module) }
      includeSSHSettings(among: all.files(of: service), in: &module)
      let (links, packages) = all.programs.installed(for: service)
      if let first = links.first {
        module.add(
          ["systemd", "tmpfiles", "rules"], to: .list(links.map(\.value)), first.origin, startsGroup: true)
        module.explain("Tasks and configuration files find the programs where other systems have them.")
      }
      if let first = packages.first {
        // Health checks and operators run the scripts too. Any interpreter that the node installs wins over these.
        let interpreters = defaultInterpreters.map {
          NixExpression.apply(.reference("lib", "lowPrio"), [$0])
        }
        module.add(
          ["environment", "systemPackages"], to: .list(packages.map(\.value) + interpreters), first.origin)
      }
    }
    return module.isEmpty ? nil : wrapped(module.folded, all.programs)
  }

  /// Steps are data of the same table that writes the native units; first-boot-automation.nix adds nothing to them.
  private func add(
    _ unit: UnitFile, to module: inout NixSet, in all: NodeServices,
    where isTaken: (UnitFile.Directive) -> Bool
  ) {
    let isStep: Bool = all.steps.contains(unit.name)
    var references: PathReferences = isStep ? all.referencesOfSteps : all.programs.references(in: unit)
    references.words = words
    let pathOwner = serviceSharingPath(with: unit)
    let options = UnitOptions(unit, references: references) { directive in
      isTaken(directive) && directive.value != pathOwner?.taskPathAssignmentOnNixOS
    }
    guard let options else { return }
    var set: NixSet = options.options
    if let pathOwner, let name = UnitOptions.place(of: pathOwner.unitFileName)?.name {
      set.add("path", to: taskPath(of: pathOwner, unitName: name), origin)
    }
    if let service, service.isGenerated, service.unitFileName == unit.name {
      set.add("path", to: path(of: service, on: all.node), origin)
      for (option, reloads) in [("restartTriggers", false), ("reloadTriggers", true)] {
        let triggers: [Sourced<NixExpression>] = all.triggers(of: service, reloading: reloads)
        if let first = triggers.first { set.add(option, to: .list(triggers.map(\.value)), first.origin) }
      }
    }
    let parent: [String] =
      isStep ? ["services", "first-boot-automation", "steps"] : ["systemd", options.kind]
    module.add(
      parent + [options.name], to: .set(set), set.bindings.first?.origin ?? origin, startsGroup: true)
  }

  /// Adds the options of rollout-tasks.nix for a migration or a restore task.
  private func add(_ task: ServiceTask, of service: Service, to module: inout NixSet) {
    let taskOrigin = task.span.map(Origin.profile) ?? origin
    var set = NixSet()
    set.add("script", to: .literal(task.script), taskOrigin)
    if !(service.plainVariables + task.environment).contains(where: { $0.name.value.description == "PATH" }) {
      let unitName = service.isFilesOnly ? nil : UnitOptions.place(of: service.unitFileName)?.name
      let path = unitName.map { taskPath(of: service, unitName: $0) }
      set.add("path", to: path ?? .literals(service.searchPrefixesOnNixOS), taskOrigin)
    }
    if task.trigger == .beforeRollout {
      set.add("inputs", to: .list(inputs(of: task, of: service)), taskOrigin)
    }
    if task.isOneWay { set.add("oneWay", flag: true, taskOrigin) }
    module.add("imagegen", "tasks", "\(service.name.value).\(task.name)", set: set, startsGroup: true)
  }

  /// Returns the texts whose change makes a migration due. Every update of nixpkgs changes every store path, so one is
  /// used only for a program of another input, whose content nothing else identifies.
  private func inputs(of task: ServiceTask, of service: Service) -> [NixExpression] {
    let packages = service.programs.compactMap { program -> NixExpression? in
      let names = ["\(service.name.value)", "\(program.name.value)"]
      switch program.nix?.value.input {
      case nil, "self": return nil
      case "nixpkgs": return .reference("packages", names[0], names[1], "name")
      default: return .reference("packages", names[0], names[1], "outPath")
      }
    }
    return [.literal(service.inputDigest(of: task).description)] + packages
  }

  /// Makes NixOS's ssh client read the files that Debian's reads by itself.
  private func includeSSHSettings(among files: [NodeServices.File], in module: inout NixSet) {
    let settings = files.map(\.path).filter { SystemPath.isSSHClientSettings($0.value) }
    guard let first = settings.first else { return }
    let lines = settings.map { "Include \"\($0.value)\"" }.joined(separator: "\n")
    // After another module's `Host` line, an `Include` would apply to that host alone.
    module.add(
      ["programs", "ssh", "extraConfig"], to: .apply(.reference("lib", "mkBefore"), [.literal(lines)]),
      first.origin, startsGroup: true)
  }

  /// On NixOS, a unit's PATH does not have the system's programs. They come after all that modules add, `mkAfter` included, and
  /// as plain paths, so that a new package of the node restarts nothing.
  private func path(of service: Service, on node: Node) -> NixExpression {
    let last = service.searchPrefixesOnNixOS.map(NixExpression.literal) + defaultInterpreters
    let system: NixExpression = .apply(
      .reference("lib", "mkOrder"), [.integer(2000), .list(last)])
    let own: [NixExpression] = service.packages.map { ConfigurationModule.package($0.value) }
    return own.isEmpty ? system : .apply(.reference("lib", "mkMerge"), [.list([.list(own), system])])
  }

  /// The `path` of a task. An existing unit lacks the system's programs, and may have no options at all.
  private func taskPath(of service: Service, unitName: String) -> NixExpression {
    let keys = ["systemd", "services", unitName, "path"].map(NixKey.literal)
    guard !service.isGenerated else { return .select(.name("config"), keys, fallback: nil) }
    let system = NixExpression.apply(
      .reference("lib", "mkOrder"), [.integer(2000), .literals(service.searchPrefixesOnNixOS)])
    return .apply(
      .reference("lib", "mkMerge"), [.list([.select(.name("config"), keys, fallback: .list([])), system])])
  }

  private var defaultInterpreters: [NixExpression] {
    guard let service else { return [] }
    return Set(service.packagedScripts.compactMap(\.defaultPackage)).sorted().map(ConfigurationModule.package)
  }

  /// Returns the service if the unit is one of its scheduled tasks, which have to find the same interpreters.
  private func serviceSharingPath(with unit: UnitFile) -> Service? {
    guard let service, !service.isFilesOnly,
      service.tasks.contains(where: {
        $0.schedule != nil && service.unitName(of: $0) + ".service" == unit.name
      })
    else { return nil }
    return service
  }

  /// What targets start of a template. NixOS has no place for it in the template: there its WantedBy= would ask for the
  /// template itself.
  private func addInstances(of service: Service, to module: inout NixSet) {
    guard !service.instances.isEmpty, let unit = units.first(where: { $0.name == service.unitFileName })
    else { return }
    let instances: [Sourced<String>] = zip(service.startedUnits, service.instances).map {
      Sourced($0, $1.origin)
    }
    for (key, option) in [("WantedBy", "wants"), ("RequiredBy", "requires")] {
      let lines: [UnitFile.Directive] = unit.directives(in: "Install").filter { $0.key == key }
      for parent in Set(UnitOptions.words(of: lines).map(\.value)).sorted() {
        guard let (kind, name) = UnitOptions.place(of: parent) else { continue }
        module.add("systemd", kind, name, option, list: instances)
      }
    }
  }

  /// The node's `services.nix` adds the text: a text that differs among nodes then does not make this module differ.
  private func add(_ file: NodeServices.File, to module: inout NixSet) {
    if !file.isLink {
      var set: NixSet = NixSet()
      set.add("mode", file.mode.map(\.description))
      set.add("user", file.owner.map(\.description))
      set.add("group", (file.group ?? file.owner).map(\.description))
      module.add(["environment", "etc", file.nameInEtc], to: .set(set), file.path.origin, startsGroup: true)
    }
    guard !file.isInEtc else { return }
    module.add(
      ["systemd", "tmpfiles", "settings", "imagegen", file.path.value.description, "L+", "argument"],
      to: .literal("/etc/" + file.nameInEtc), file.path.origin, startsGroup: file.isLink)
  }

  private func wrapped(_ module: NixSet, _ programs: Programs) -> NixExpression {
    let used: Set<[String]> = NixExpression.set(module).variables
    var local: NixSet = NixSet()
    if used.contains(where: { $0[0] == "cfg" }) {
      local.add(
        "cfg", to: .reference("config", "services", "first-boot-automation"), .standard("nixos.first-boot"))
    }
    local.add(contentsOf: programs.bindings(among: used).folded)
    let names: Set<String> = Set(used.union(NixExpression.set(local).variables).map { $0[0] })
    let arguments: [String] = ["config", "inputs", "lib", "pkgs", "self", NodeValues.name].filter(
      names.contains)
    let body: NixExpression = local.isEmpty ? .set(module) : .local(local, .set(module))
    return arguments.isEmpty ? body : .function(.attributes(arguments, isOpen: true), body)
  }
}
