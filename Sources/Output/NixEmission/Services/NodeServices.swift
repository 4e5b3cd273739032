internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// What all modules of a node's services need to know of one another.
struct NodeServices {
  struct File {
    let path: Sourced<TargetPath>
    let mode: Sourced<FileMode>
    let owner: Sourced<AccountName>
    /// Its group, or `nil` for the one with its owner's name.
    let group: Sourced<AccountName>?
    /// The first service that has it.
    let service: Name
    let content: [UInt8]

    /// A public file of root's is a link into the store; others are copies with their mode and owner.
    var isLink: Bool { mode.value == FileMode(0o644) && owner.value == .root && group == nil }
    var isInEtc: Bool { path.value.isInEtc }
    var nameInEtc: String { path.value.nameInEtc }
  }

  @Indirect private(set) var node: Node
  let programs: Programs
  /// What is wrong with the programs.
  let programFindings: Report
  /// The unit files of the first-boot steps.
  let steps: [String]
  /// The paths of all services' files, also of those without a content.
  private(set) var declared: Set<TargetPath> = []
  private var files: [TargetPath: File] = [:]
  private let inputs: ServiceInputs

  init(_ node: Node, contents: [TargetPath: [UInt8]]) {
    var report = Report()
    self.node = node
    programs = Programs(of: node, &report)
    programFindings = report
    steps = NodeUnits.steps(on: node)
    inputs = ServiceInputs(node)
    for service in node.services {
      var own: [(Sourced<TargetPath>, Sourced<FileMode>, Sourced<AccountName>)] = service.files.map {
        ($0.path, $0.mode, $0.owner)
      }
      if let file = service.environmentFile { own.append((file.path, file.mode, file.owner)) }
      for (path, mode, owner) in own where declared.insert(path.value).inserted {
        files[path.value] = contents[path.value].map { content in
          let group = service.files.first { $0.path.value == path.value }?.group
          return File(
            path: path, mode: mode, owner: owner, group: group, service: service.name.value, content: content)
        }
      }
    }
  }

  /// In order of path.
  func files(of service: Service) -> [File] {
    files.values.filter { $0.service == service.name.value }.sorted { $0.path.value < $1.path.value }
  }

  /// What a service reads when it starts: NixOS restarts a unit by itself only when the unit's own file changes.
  /// Secrets are not in the store, so a rollout restarts their readers.
  func triggers(of service: Service, reloading: Bool) -> [Sourced<NixExpression>] {
    guard !reloading || service.reload != nil else { return [] }
    // The packages of its command are in the unit already.
    let words = service.command.map(\.content.value)
    var packages = Set(
      service.programs.filter { words.contains(.program($0.name.value)) }.compactMap(\.nix?.value))
    let reloaded = service.reloadedPaths ?? []
    // The package of a download is unknown until it is fetched, which `review` never does.
    let digests = reloading ? [] : service.programs.compactMap(\.build?.download?.digest)
    var triggers = digests.map { digest in digest.map { NixExpression.literal($0.description) } }
    for path in inputs[service] where reloaded.contains(path) == reloading {
      if let package = programs.package(at: path) {
        if packages.insert(package.attribute).inserted { triggers.append(package.expression) }
      } else {
        triggers += self.triggers(forEntryAt: path, of: service)
      }
    }
    return triggers
  }

  /// Returns the expressions that change with the entry of a service's `files` at a path.
  private func triggers(forEntryAt path: TargetPath, of service: Service) -> [Sourced<NixExpression>] {
    let source = NixExpression.reference("config", "environment", "etc", path.nameInEtc, "source")
    if let file = service.downloads.first(where: { $0.path.value == path }) {
      return [Sourced(source, file.path.origin)]
    }
    if let entry = service.pathEntries.first(where: { $0.pathInRelease == path }) {
      return [Sourced(.literal("\(entry.path.value) is \(entry.summary)"), entry.path.origin)]
    }
    guard let file = files[path] else { return [] }
    let group = file.group.map { ":\($0.value)" } ?? ""
    let rights = file.isLink ? [] : [NixExpression.literal("\(file.mode.value) \(file.owner.value)\(group)")]
    return ([source] + rights).map { Sourced($0, file.path.origin) }
  }

  /// The on-node executable and the cluster's file, as the options of first-boot-automation.nix.
  var referencesOfSteps: PathReferences {
    var references: PathReferences = PathReferences()
    let executable: TargetPath = node.firstBoot.executable.value
    for path in [executable.description, Program.profilePath(executable.lastComponent)] {
      references.add(path, [.interpolation(.reference("cfg", "executable"))])
    }
    if let path = node.clusterConfig?.path {
      references.add(path.value.description, [.interpolation(.reference("cfg", "configFile"))])
    }
    return references
  }

  /// The users of existing units, which their modules define.
  var existingUsers: [Sourced<String>] {
    node.services.compactMap { service -> Sourced<String>? in
      guard service.existingUnit != nil, case .account(let name) = service.identity else { return nil }
      return name.map(\.description)
    }
  }

  func add(_ account: Account, to module: inout NixSet) {
    guard account.name.value != .root else { return }
    let name: Sourced<String> = account.name.map(\.description)
    module.add(["users", "groups", name.value], to: .set(NixSet()), name.origin, startsGroup: true)
    // These accounts exist with another group, and NixOS refuses to define a user twice.
    guard account.name.value != node.access.user.value, name.value != "nobody" else { return }
    var set: NixSet = NixSet()
    set.add("isSystemUser", to: .boolean(true), name.origin)
    set.add("group", name)
    if let home = account.home { set.add("home", to: .literal(home.description), name.origin) }
    module.add("users", "users", name.value, set: set)
  }
}

extension TargetPath {
  var isInEtc: Bool { relative.hasPrefix("etc/") }

  /// The name in `environment.etc`. Files below /etc are NixOS's own; others are links to such, since nothing else on NixOS
  /// writes a file with a mode and an owner outside of /etc.
  var nameInEtc: String { isInEtc ? String(relative.dropFirst(4)) : "imagegen/" + relative }
}
