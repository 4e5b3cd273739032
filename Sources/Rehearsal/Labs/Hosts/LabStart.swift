public import Diagnostics
public import FleetModel
internal import Host
internal import SecretKeeping
internal import SecretStore

/// `lab up`: gives a lab what it lacks of a fleet's hosts and secrets, and turns the hosts on.
public struct LabStart {
  /// Each takes about 30 MB of memory, and the kernel's table of neighbours has room for few more.
  public static let hostLimit: Int = 50

  /// Packages that the hosts' apt can install, besides those of the profiles.
  public var packages: [String] = []
  /// A URL, or a file of apt sources.
  public var mirror: String?
  /// `nil` leaves it as it is.
  public var latency: TimeSpan?

  private let lab: Lab
  private let fleet: Fleet
  private var secrets: FleetSecrets
  private let plans: [HostPlan]
  private let tell: (String) -> Void

  /// - Parameters:
  ///   - nodes: All nodes of the fleet, as the secrets are for all.
  ///   - chosen: Those that get a host.
  ///   - profiles: The directory of fleet.yaml.
  ///   - preinstalled: Packages that new hosts start with.
  public init(
    _ lab: Lab, fleet: Fleet, nodes: [Node], chosen: [Name], profiles: String, preinstalled: [String] = [],
    tell: @escaping (String) -> Void
  ) throws(CommandFailure) {
    (self.lab, self.fleet, self.tell) = (lab, fleet, tell)
    secrets = FleetSecrets(fleet, profiles: profiles)
    for node in nodes { secrets.add(node) }
    let wanted: Set<Name> = Set(chosen)
    plans = try nodes.filter { wanted.contains($0.name.value) }.map { node throws(CommandFailure) in
      // A host keeps what it has started with.
      let former: [String]? = lab.text(of: "hosts/\(node.name.value)/preinstalled").map {
        $0.split(separator: " ").map(String.init)
      }
      return try HostPlan(
        node, of: fleet, preinstalled: preinstalled.isEmpty && lab.fleet != nil ? former ?? [] : preinstalled)
    }
  }

  /// Returns the findings about the secrets; with errors, it has added no host.
  public func run() throws(CommandFailure) -> Report {
    var report: Report = Report()
    try lab.locked { () throws(CommandFailure) in
      let isUp: Bool = try check()
      if !isUp { try prepare() }
      if let mirror { try lab.write("mirror", mirror) }
      let present: [Name] = lab.hosts
      var archives: [LabSystem: String] = [:]
      for plan in plans where archives[plan.system] == nil && !present.contains(plan.name) {
        if !plan.system.isTested { tell("note: labs with \(plan.system.summary) are untested") }
        archives[plan.system] = try plan.system.archive(mirror: mirror ?? lab.text(of: "mirror"), tell: tell)
      }
      let repositories: [Name: String] = try fetchPackages(retries: true)
      report = try completeSecrets()
      guard !report.hasErrors else { return }
      if !isUp { try lab.call("start", toDo: "start the lab") }
      for plan in plans where !present.contains(plan.name) {
        try add(plan, from: archives[plan.system] ?? "")
      }
      try offer(repositories)
      try OperatorFiles.write(in: lab)
      if latency != nil || lab.latency.milliseconds > 0 { try lab.setLatency(latency ?? lab.latency) }
      try lab.mend(plans.map(\.name).filter(lab.isCut))
      try lab.powerOn(plans.map(\.name))
    }
    return report
  }

  /// Refuses what cannot become a part of the lab as it is. Returns whether the lab is up.
  private func check() throws(CommandFailure) -> Bool {
    let refusal = { (message: String, help: String) -> CommandFailure in
      CommandFailure(status: .findings, message: message, help: help)
    }
    let running: String? = lab.fleet
    if let running, running != fleet.name.value.description {
      throw refusal(
        "the lab is up with the fleet \(running)", "run `\(imagegen: .labDown)`, or use another --out")
    }
    let present: [Name] = running == nil ? [] : lab.hosts
    guard Set(present + plans.map(\.name)).count <= Self.hostLimit else {
      throw refusal("a lab has at most \(Self.hostLimit) hosts", "name some of the nodes")
    }
    var owners: [String: Name] = present.reduce(into: [:]) { $0[lab.address(of: $1)] = $1 }
    for plan in plans {
      if present.contains(plan.name), let old = lab.text(of: "hosts/\(plan.name)/summary"),
        old != plan.summary
      {
        throw refusal(
          "\(plan.name) is \(old) in the lab, but \(plan.summary) in the profiles",
          "run `\(imagegen: .labDown, plan.name)`, which deletes the host, and then this command again")
      }
      for address in plan.node.allAddresses.map(\.address.value.description) {
        guard let other = owners.updateValue(plan.name, forKey: address), other != plan.name else { continue }
        throw refusal(
          "\(other) and \(plan.name) both have \(address), and a lab has one network",
          "give only one of them a host; `\(imagegen: .labDown, "NODE")` deletes one")
      }
    }
    return running != nil
  }

  /// Makes the directory that of a new lab.
  private func prepare() throws(CommandFailure) {
    try lab.stop()
    for entry in (try? HostFile.list(lab.directory)) ?? [] where !["lock", ".gitignore"].contains(entry.name)
    {
      try lab.delete(entry.name)
    }
    let parts: [String: String] = [
      "keeper.sh": Resource.labKeeper, "network.sh": Resource.labNetwork, "host.sh": Resource.labHost,
      "fleet": fleet.name.value.description, "program": try OwnProgram.path(),
    ]
    for (name, text) in parts { try lab.write(name, text) }
    try lab.write("control", Resource.labControl, mode: 0o700)
    let needs: [LabNeed] = try lab.call("needs", toDo: "check this machine").split(separator: "\n").compactMap
    {
      LabNeed($0)
    }
    guard needs.isEmpty else { throw LabNeed.failure(of: needs) }
    try OperatorFiles.write(in: lab)
    try makeKey("ssh/lab_key")
  }

  /// Lets the hosts that are there install what their profiles have gained since `lab up`.
  public func offerPackages() throws(CommandFailure) {
    let repositories: [Name: String] = try fetchPackages(retries: false)
    if !repositories.isEmpty { try lab.locked { () throws(CommandFailure) in try offer(repositories) } }
  }

  /// The directory with the packages of each host that needs any.
  private func fetchPackages(retries: Bool) throws(CommandFailure) -> [Name: String] {
    var (paths, tried): ([Name: String], Set<[String]>) = ([:], [])
    for plan in plans {
      let wanted: [String] = plan.system.packages(wantedBy: plan.node) + packages
      guard !wanted.isEmpty else { continue }
      let archive: String = try plan.system.archive(mirror: mirror ?? lab.text(of: "mirror"), tell: tell)
      let (path, lacking): (String, [String]) = try plan.system.repository(
        of: wanted, from: plan.node.repositories, for: archive,
        retries: tried.insert(wanted + [archive]).inserted && retries, tell: tell)
      if let name = lacking.first(where: packages.contains) {
        throw CommandFailure(
          status: .environment, message: "cannot fetch \(name) for \(plan.system.summary)",
          help: "check the names after --package")
      }
      if !lacking.isEmpty {
        tell("note: cannot fetch \(lacking.joined(separator: ", ")); `\(imagegen: .labUp)` tries again")
      }
      paths[plan.name] = path
    }
    return paths
  }

  private func offer(_ repositories: [Name: String]) throws(CommandFailure) {
    for (name, path) in repositories.sorted(by: { $0.key < $1.key }) {
      try lab.call("in_keeper", "offer", "\(name)", path, toDo: "give \(name) the packages")
    }
  }

  private var store: SecretFolder { SecretStores(lab.secrets, isOfLab: true).folder(of: fleet.name.value) }

  private func completeSecrets() throws(CommandFailure) -> Report {
    do throws(SecretError) {
      return try secrets.complete(inLab: store, offlineKeys: lab.directory).report.errors
    } catch {
      throw error.failure
    }
  }

  private func add(_ plan: HostPlan, from archive: String) throws(CommandFailure) {
    let folder: String = "hosts/\(plan.name)"
    let taken: [Int] = lab.hosts.compactMap { lab.text(of: "hosts/\($0)/number") }.compactMap { Int($0) }
    let number: Int = (1...Self.hostLimit).first { !taken.contains($0) } ?? 0
    try lab.delete(folder)
    for (name, text) in plan.files(number: number) { try lab.write("\(folder)/\(name)", text) }
    // A release would replace any other key by the store's.
    if let key = try? store.read(.hostKey(of: plan.name)),
      let half = try? store.read(.hostPublicKey(of: plan.name))
    {
      try lab.write(folder + "/key", String(decoding: key, as: UTF8.self))
      try lab.write(folder + "/key.pub", String(decoding: half, as: UTF8.self))
    } else {
      try makeKey(folder + "/key")
    }
    let key: [Substring] = (lab.text(of: folder + "/key.pub") ?? "").split(whereSeparator: \.isWhitespace)
    do throws(HostError) {
      try HostKeyPins.write(key.prefix(2).joined(separator: " "), of: HostKeyPins.Host(plan.node), in: store)
    } catch {
      throw .environment(error)
    }
    try lab.call("in_keeper", "add", "\(plan.name)", archive, plan.user, toDo: "make a host for \(plan.name)")
    // Last: a host without it is made again.
    try lab.write(folder + "/summary", plan.summary)
  }

  private func makeKey(_ name: String) throws(CommandFailure) {
    try DownloadCache.run(
      ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", "./" + name], in: lab.directory,
      failure: "cannot make a key for the lab",
      help: "run `\(imagegen: .labDown)`, and then this command again")
  }
}
