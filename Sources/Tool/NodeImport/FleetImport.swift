public import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
public import ProgramSources
internal import SecretKeeping
public import SecretStore

/// Adds values to the node files of a fleet: checks the result in memory, and then writes all of it or nothing.
public struct FleetImport {
  /// The fleet as it was.
  let context: FleetContext
  /// In order of name.
  let networks: [Network]
  let role: NodeValue?
  /// Of every node that a row or a machine stands for, in order of name.
  private var nodes: [NodeChange] = []
  public internal(set) var findings: ImportFindings
  public internal(set) var ignored: [(file: String, columns: [String])] = []
  public internal(set) var notes: [String] = []
  /// The nodes of the fleet that still lack a MAC address or a system disk.
  public private(set) var awaited: [String] = []
  public private(set) var newPasswords: Int = 0

  public var fleet: String { context.fleet.name.value.description }
  public var changes: [NodeChange] { nodes.filter { $0.isNew || !$0.added.isEmpty } }
  public var unchanged: Int { nodes.count - changes.count }

  /// `nil` if the fleet's own files have errors, which `findings` then has. Errors that its nodes may mend are left for later.
  public init?(into folder: String, role: String?, places: ProjectPlaces, _ findings: inout ImportFindings)
    throws(CommandFailure)
  {
    let loaded: Checked<ProfileSet> = ProfileLoader.load(folder: folder, registry: &findings.registry)
    for finding in loaded.report.errors.diagnostics where loaded.value?.isLackOfNodes(finding) != true {
      findings.report.add(finding)
    }
    guard var profiles = loaded.value, !findings.report.hasErrors else { return nil }
    if let user = FleetFinder.users(ofBase: profiles).first {
      throw CommandFailure(
        status: .findings,
        message: "\(folder) only describes the fleets that use it, and all would get its nodes",
        help: "import into one of them, such as \(user)")
    }
    if let role, Name(role).map(profiles.has(role:)) != true {
      throw CommandFailure(
        status: .findings, message: "no role named \(shellWord(role))",
        help: "add its file to \(folder)/roles, or correct --role")
    }
    profiles.places = places
    let resolved: Checked<FleetContext> = FleetResolution.resolve(profiles)
    guard let context = resolved.value else {
      findings.report.merge(resolved.report)
      return nil
    }
    (self.context, self.findings) = (context, findings)
    networks = context.fleet.networks.values.sorted { $0.name.value < $1.name.value }
    self.role = role.map { NodeValue(key: .roles, words: [$0], source: .option("role")) }
  }

  /// A node's file; `nil` after an error in it.
  mutating func open(_ name: Name, roles: NodeValue?) throws(CommandFailure) -> NodeText? {
    let opened: Checked<NodeText> = try NodeText.open(name, roles: roles?.words ?? [], in: context)
    findings.report.merge(opened.report)
    return opened.value
  }

  /// Joins values by their nodes, and adds those that are missing to the texts.
  mutating func add(_ all: [NodeValues]) throws(CommandFailure) {
    let groups: [Name: [NodeValues]] = Dictionary(grouping: all) { $0.name }
    guard Set(groups.keys).union(context.profiles.nodes.map(\.name)).count <= ProfileSet.nodeLimit else {
      throw CommandFailure(
        status: .findings, message: "\(fleet) would have more than \(ProfileSet.nodeLimit) nodes",
        help: "divide the nodes among several fleets")
    }
    for (name, parts) in groups.sorted(by: { $0.key < $1.key }) {
      let node: NodeValues = NodeValues(
        name: name, source: parts[0].source, values: parts.flatMap { $0.values },
        passwords: parts.flatMap { $0.passwords })
      guard let text = try open(name, roles: node.values.first { $0.key == .roles }) else { continue }
      let change: NodeChange = NodeChange(node, to: text, networks)
      findings.report.merge(change.report)
      nodes.append(change)
    }
  }

  /// Does nothing once there is an error.
  public mutating func finish(secrets: SecretStores, isTrial: Bool) throws(CommandFailure) {
    guard !findings.report.hasErrors, let passwords = try check(secrets), !findings.report.hasErrors else {
      return
    }
    findings.report.merge(try passwords.write(isTrial: true).report)
    guard !findings.report.hasErrors else { return }
    newPasswords = passwords.missing.count
    guard !isTrial else { return }
    let files: WrittenNodes = try WrittenNodes(changes.map { $0.text })
    do throws(CommandFailure) {
      let stored: StoreOutcome = try passwords.write(isTrial: false)
      findings.report.merge(stored.report)
      notes += stored.notes
    } catch {
      try files.takeBack()
      throw error
    }
    if findings.report.hasErrors { try files.takeBack() } else { files.keep() }
  }

  /// Runs `check` on the fleet with the new texts. A node that lacks hardware is checked as far as it is known.
  private mutating func check(_ secrets: SecretStores) throws(CommandFailure) -> PasswordImport? {
    var (profiles, drafts): (ProfileSet, [SourceID: NodeChange]) = (context.profiles, [:])
    for change in changes { drafts[findings.register(change.path, change.text.bytes)] = change }
    profiles.take(drafts.map { (text: $0.value.text, source: $0.key) })
    let loaded: Checked<FleetContext> = FleetLoading.load(profiles)
    guard let next = loaded.value?.withoutFileContents.awaitingHardware, !loaded.report.hasErrors else {
      findings.add(loaded.report, in: drafts)
      return nil
    }
    var passwords: PasswordImport = PasswordImport(
      secrets.folder(of: next.fleet.name.value), for: FleetSecrets(next.fleet, profiles: profiles.folder))
    let given: [Name: [BMCPassword]] = Dictionary(
      uniqueKeysWithValues: nodes.map { ($0.text.name, $0.passwords) })
    var (report, whole): (Report, [Name]) = (Report(), [])
    for file in profiles.nodes {
      let resolved: Checked<ResolvedNode> = FleetLoading.node(file.name, in: next)
      report.merge(resolved.report.errors)
      guard let found = resolved.value, !resolved.report.hasErrors else { continue }
      report.merge(try passwords.add(found.node, with: given[file.name] ?? []))
      if found.lacksHardware {
        awaited.append(file.name.description)
      } else if drafts[file.source] != nil {
        whole.append(file.name)
      }
    }
    // Warnings about keys without an effect may only be for want of the hardware.
    if awaited.isEmpty { report.merge(loaded.report) }
    report.merge(FleetChecking.report(on: whole, in: next))
    findings.add(report, in: drafts)
    return passwords
  }
}
