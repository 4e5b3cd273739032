internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// A node's `services.nix`: which modules and texts of `flake/services` it has, and what is its own.
struct ServicesModule {
  /// What the first-boot steps and health checks do, beside `services.nix`: it is never the same on two nodes.
  static let stepsName: String = "first-boot.json"

  let all: NodeServices
  private let steps: [UInt8]?
  let hasSteps: Bool
  private let restore: RestoreOptions?
  private let shared: SharedServices
  private(set) var modules: [ServiceModule] = []
  /// Each of the modules without the directives that all nodes share, or `nil` for one that sets nothing.
  private(set) var outlines: [NixExpression?] = []
  private(set) var values: NodeValues
  /// What `expression` refers to.
  private(set) var files: [Artifact] = []

  var node: Node { all.node }

  init(
    _ all: NodeServices, among roster: RosterWords = RosterWords(), units: [UnitFile],
    contents: [TargetPath: [UInt8]],
    shared: SharedServices
  ) {
    let node = all.node
    self.all = all
    self.shared = shared
    restore = RestoreOptions(all, units: units)
    steps = TargetPath(NodeUnits.firstBootFile).flatMap { contents[$0] }
    hasSteps = node.hasFirstBootPlan && units.map(\.name).contains(where: all.steps.contains)
    values = roster.values(of: node)
    var owners: [String: Int] = [:]
    for service in node.services {
      let jobs: [String] = service.tasks.filter { $0.schedule != nil }.map { service.unitName(of: $0) }
      let own: [String] = service.isGenerated ? [service.unitFileName] : []
      let targets: [String] = [service.dependantsTarget, service.joinDependantsTarget]
      let waits = service.declaredHealthWaits.flatMap { [$0.unitFileName, $0.dependantsTarget] }
      for unit in own + targets + waits + service.socketUnits + [service.joinUnit, service.setupUnit]
        + jobs.flatMap({ [$0 + ".service", $0 + ".timer"] })
      where owners[unit] == nil {
        owners[unit] = modules.count
      }
      modules.append(
        ServiceModule(
          name: service.name.value.description, origin: service.name.origin, service: service,
          words: NodeWords(values, in: service, among: roster)))
    }
    for unit in units.sorted(by: { $0.name < $1.name }) {
      guard hasSteps || !all.steps.contains(unit.name), UnitOptions.canExpress(unit) else { continue }
      let index: Int =
        owners[unit.name] ?? module(named: SharedServices.fileName(String(unit.name.prefix { $0 != "." })))
      // A service's own unit comes first.
      let isMain: Bool = modules[index].service?.unitFileName == unit.name
      modules[index].units.insert(unit, at: isMain ? 0 : modules[index].units.count)
    }
    outlines = modules.map { $0.expression(in: all, where: \.namesNode) }
  }

  private mutating func module(named name: String) -> Int {
    if let known = modules.firstIndex(where: { $0.name == name }) { return known }
    modules.append(ServiceModule(name: name, origin: node.name.origin))
    return modules.count - 1
  }

  /// The modules that it imports, as trees.
  var imported: [NixExpression] { modules.compactMap { $0.expression(in: all) } }

  mutating func expression(_ report: inout Report) -> NixExpression {
    var module: NixSet = NixSet()
    files = zip(modules, outlines).compactMap { module, outline in
      outline.flatMap { module.file(withOutline: $0, in: all, shared: shared, &report) }
    }
    let hasModules: Bool = !files.isEmpty
    if hasModules { module.add("imports", to: .list(files.map(Self.path)), node.name.origin) }
    let texts: NixSet = texts(&report)
    let fills: Bool = files.contains { SharedServices.contains($0) && $0.kind != .nix }
    if !fills, !hasModules { values = NodeValues() }
    if !values.entries.isEmpty {
      module.add(["_module", "args", NodeValues.name], to: .name(NodeValues.name), node.name.origin)
    }
    module.add("environment", "etc", set: texts, startsGroup: true)
    module.add(contentsOf: ownOptions)
    let body: NixExpression =
      values.entries.isEmpty ? .set(module.folded) : .local(helpers(fills: fills), .set(module.folded))
    return hasSteps ? .function(.attributes(["self"], isOpen: true), body) : body
  }

  /// The options that belong to no single service.
  var ownOptions: NixSet {
    var module: NixSet = NixSet()
    if hasSteps {
      module.add(
        ["services", "first-boot-automation"], to: .set(firstBoot), node.firstBoot.isEnabled.origin,
        startsGroup: true)
    }
    module.add("imagegen", "existingUnits", list: node.services.compactMap(\.existingUnit))
    module.add("imagegen", "existingUsers", list: all.existingUsers)
    if let restore { module.add("imagegen", "restore", set: restore.options) }
    for account in node.accounts where !node.services.contains(where: { $0.user == account.name.value }) {
      all.add(account, to: &module)
    }
    // Directories and rights that units count on; those of files that NixOS writes are its own.
    let rules: [Sourced<String>] = NodeUnits.temporaryFiles(for: node).filter {
      !all.declared.contains($0.path) && !all.programs.linksDirectory(at: $0.path)
    }
    .map { Sourced($0.text, $0.origin) }
    module.add("systemd", "tmpfiles", "rules", list: rules)
    return module
  }

  private static func path(to file: Artifact) -> NixExpression {
    .path([
      .literal(SharedServices.imported + file.path.description.dropFirst(SharedServices.directory.utf8.count))
    ])
  }

  private func helpers(fills: Bool) -> NixSet {
    let (origin, name): (Origin, NixExpression) = (node.name.origin, .name(NodeValues.name))
    var (local, set): (NixSet, NixSet) = (NixSet(), NixSet())
    for (key, value) in values.entries { set.add(key, to: .literal(value), origin) }
    local.add(NodeValues.name, to: .set(set), origin)
    local.explain("The modules in ../../services take these as an argument, and their texts as @KEY@.")
    guard fills else { return local }
    let mark: NixExpression = .function(
      .variable("key"), .string([.literal("@"), .interpolation(.name("key")), .literal("@")]))
    local.add(
      "marks", to: .apply(.name("map"), [mark, .apply(.reference("builtins", "attrNames"), [name])]), origin)
    local.add("values", to: .apply(.reference("builtins", "attrValues"), [name]), origin)
    let filled: NixExpression = .apply(
      .reference("builtins", "replaceStrings"),
      [.name("marks"), .name("values"), Self.reading(.name("file"))])
    local.add("fill", to: .function(.variable("file"), filled), origin)
    return local
  }

  private static func reading(_ path: NixExpression) -> NixExpression {
    .apply(.reference("builtins", "readFile"), [path])
  }

  /// They are `text` and not `source`, so that a file's place in the store follows from its content alone.
  private mutating func texts(_ report: inout Report) -> NixSet {
    var wanted: [(file: NodeServices.File, path: String, words: NodeWords)] = []
    for module in modules {
      // Some file systems know no case.
      var taken: Set<String> = []
      for file in module.service.map(all.files) ?? [] {
        let wish: String = SharedServices.fileName(file.path.value.lastComponent)
        var (name, count): (String, Int) = (wish, 1)
        while !taken.insert(name.lowercased()).inserted {
          count += 1
          name = "\(count)-\(wish)"
        }
        wanted.append((file, "\(SharedServices.directory)\(module.name)/\(name)", module.words))
      }
    }
    var templates: [[UInt8]] = wanted.map { $0.words.template(of: $0.file.content, escapes: false) }
    func isWrong(_ index: Int) -> Bool { values.filled(text: templates[index]) != wanted[index].file.content }
    if templates.indices.contains(where: isWrong) {
      values.entries.append(NodeValues.sign)
      for index in templates.indices where isWrong(index) {
        templates[index] = wanted[index].words.template(of: wanted[index].file.content, escapes: true)
      }
    }
    var etc: NixSet = NixSet()
    for ((file, path, _), template) in zip(wanted, templates) {
      guard let text = NixEmission.text(template, at: path, file.path.origin, &report) else { continue }
      files.append(text)
      let reference: NixExpression = Self.path(to: text)
      etc.add(
        [file.nameInEtc, "text"],
        to: values.entries.isEmpty ? Self.reading(reference) : .apply(.name("fill"), [reference]),
        file.path.origin)
    }
    let origin: Origin = node.firstBoot.isEnabled.origin
    if let steps,
      let text = NixEmission.text(
        steps, at: "flake/nodes/\(node.name.value)/\(Self.stepsName)", origin, &report)
    {
      files.append(text)
      etc.add(
        [String(NodeUnits.firstBootFile.dropFirst("/etc/".utf8.count)), "text"],
        to: Self.reading(.path([.literal("./" + Self.stepsName)])), origin)
    }
    return etc
  }

  /// What the steps do is read from the configuration file on the node, at run time.
  private var firstBoot: NixSet {
    let policy: FirstBoot = node.firstBoot
    var set: NixSet = NixSet()
    set.add("enable", to: .boolean(true), policy.isEnabled.origin)
    if let path = node.clusterConfig?.path { set.add("configFile", path.map(\.description)) }
    set.add("executable", policy.executable.map(\.description))
    // A flake that was made without the program has no such package.
    let package: NixExpression = .select(
      .name("self"),
      ["packages", node.target.architecture.value.nixSystem, policy.executable.value.lastComponent].map(
        NixKey.literal),
      fallback: .null)
    set.add("package", to: package, policy.executable.origin)
    return set
  }
}
