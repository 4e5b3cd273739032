internal import Bundles
internal import Encodings
internal import InstallerCalls

/// How a step of the first boot ended.
enum StepOutcome: Int32 {
  case done = 0
  /// It may go better another time.
  case gaveUp = 1
  /// Was so before, and is marked so now.
  case already = 2
}

/// One run of a command of the first boot.
struct FirstBootRun {
  let context: InstallerContext
  let options: FirstBootOptions

  var tree: NodeTree { context.tree }
  var console: Console { context.console }
  var calls: any InstallerCalls { tree.calls }

  /// Runs it; its exit status.
  func run(_ command: FirstBootCommand) -> Int32 {
    console.operation = command.operation
    let step = options.step
    if let step { console.service = step }
    do throws(ConfigurationFault) {
      if case .detect = command {
        return try facts(nil).isBootstrap ? detected("bootstrap", 0) : detected("join", 1)
      }
      let plan = try plan()
      let facts = plan.clusterConfig == nil ? nil : try facts(plan)
      if case .clusterHealth = command {
        return ClusterHealth(run: self, plan: plan, facts: facts).isWell() ? 0 : 1
      }
      guard let service = plan.services.first(where: { $0.name == step }) else {
        throw ConfigurationFault("first-boot.json has no step \(step ?? "")")
      }
      let work = FirstBootStep(run: self, plan: plan, facts: facts, service: service)
      switch command {
      case .health: return work.health() ? 0 : 1
      case .join: return try work.join().rawValue
      case .bootstrap: return try work.bootstrap().rawValue
      default: return try work.setup().rawValue
      }
    } catch {
      console.log(.error, error.message)
      return command.misconfigurationStatus
    }
  }

  private func detected(_ mode: String, _ status: Int32) -> Int32 {
    console.printResult(
      context.options.isJSON ? JSONValue.object(["mode": .string(mode)]).compact : Array(mode.utf8))
    return status
  }

  // MARK: Configuration

  private func plan() throws(ConfigurationFault) -> FirstBootPlan {
    try FirstBootPlan(reading: try read(FirstBootPlan.path))
  }

  /// cluster-config.json: the unit's credential, or where the plan says.
  private func facts(_ known: FirstBootPlan?) throws(ConfigurationFault) -> ClusterConfiguration {
    if let credentials = options.credentialsDirectory {
      let file = calls.openNamed(credentials + "/cluster-config", isFolder: false)
      if file >= 0 {
        defer { _ = calls.close(file) }
        return try ClusterConfiguration(reading: try content(of: file))
      }
    }
    let plan = if let known { known } else { try plan() }
    guard let path = plan.clusterConfig else {
      throw ConfigurationFault("first-boot.json names no cluster_config")
    }
    let relative = path.utf8.first == 47 ? String(path.dropFirst()) : path
    return try ClusterConfiguration(reading: try read(relative))
  }

  private func content(of file: Int32) throws(ConfigurationFault) -> [UInt8] {
    do throws(InstallerError) {
      var bytes: [UInt8] = []
      var buffer = [UInt8](repeating: 0, count: 1 << 14)
      while bytes.count <= FirstBootPlan.limit {
        let count = try tree.fill(&buffer, from: file, at: bytes.count, "cluster-config")
        if count == 0 { return bytes }
        bytes += buffer.prefix(count)
      }
      throw InstallerError(failedTo: "read", path: "cluster-config", errno: NodeErrno(27))
    } catch {
      throw ConfigurationFault("Configuration file not found: \(error.message)")
    }
  }

  private func read(_ path: String) throws(ConfigurationFault) -> [UInt8] {
    do throws(InstallerError) {
      if let place = try tree.resolved(path), let bytes = try tree.read(place, limit: FirstBootPlan.limit) {
        return bytes
      }
    } catch {
      throw ConfigurationFault("Configuration file not found: \(error.message)")
    }
    throw ConfigurationFault("Configuration file not found: /\(path)")
  }

  /// A path of the node as another program finds it.
  func hostPath(_ path: String) -> String { context.options.root == "/" ? path : context.options.root + path }

  // MARK: What all steps do

  /// Asks a probe until it holds or time is up, more and more seldom, never all nodes at once. `waiting` is told of
  /// each refusal.
  func wait(milliseconds: Int, _ refusal: () -> String?, waiting: (String) -> Void) -> Bool {
    let deadline = calls.milliseconds() + milliseconds
    var delay = 250
    var told = ""
    while true {
      guard let reason = refusal() else { return true }
      if reason != told {
        waiting(reason)
        told = reason
      }
      let left = deadline - calls.milliseconds()
      guard left > 0 else { return false }
      calls.pause(milliseconds: min(left, jittered(delay)))
      delay = min(5000, delay * 2)
    }
  }

  /// Half of it to all of it.
  func jittered(_ milliseconds: Int) -> Int {
    let half = milliseconds / 2
    return milliseconds - Int(calls.random() % UInt64(half + 1))
  }

  /// The clients for this node's servers, to be tried in turn: what cluster-config.json says, then the node's other
  /// certificates, and without either one for each authority that the node knows.
  func clients(_ plan: FirstBootPlan, _ facts: ClusterConfiguration?) -> [WebClient] {
    let configured = facts?.certificates
    let known = plan.certificates.filter { $0.certificate != configured?.certificate }
    let clients = ([configured].compactMap { $0 } + known).map { tls in
      client(trusting: tls.authority, showing: (hostPath(tls.certificate), hostPath(tls.key)))
    }
    guard configured == nil else { return clients }
    return clients + plan.authorities.map { client(trusting: $0) } + [client()]
  }

  func client(trusting authority: String? = nil, showing identity: (certificate: String, key: String)? = nil)
    -> WebClient
  {
    WebClient(
      calls: calls, authority: authority.map { hostPath($0) }, identity: identity, root: context.options.root)
  }
}

/// Files that say that a step was done, and when: an ISO 8601 time, as `date -Iseconds` writes it.
struct Markers {
  let tree: NodeTree
  let folder: String

  func isThere(_ name: String) throws(InstallerError) -> Bool {
    for parent in NodePaths.ancestors(of: folder + "/x") where try tree.status(parent) == nil { return false }
    return try tree.status("\(folder)/.\(name)") != nil
  }

  func write(_ name: String) throws(InstallerError) {
    try keep(
      Array((Timestamp(secondsSince1970: tree.calls.seconds()).withOffset + "\n").utf8), as: "." + name,
      mode: 0o644)
  }

  /// Writes a file so that a crash leaves it whole or leaves none.
  func keep(_ bytes: [UInt8], as name: String, mode: UInt32) throws(InstallerError) {
    // Other steps may be making them as well.
    for made in try tree.makeDirectories(folder) { try tree.sync(NodePaths.parent(of: made)) }
    try tree.writeAtomically(bytes, to: "\(folder)/\(name)", mode: mode, isDurable: true)
  }

  /// What a marker says; `nil` where there is none.
  func time(_ name: String) throws(InstallerError) -> String? {
    guard try isThere(name) else { return nil }
    let bytes = try tree.read("\(folder)/.\(name)", limit: 256) ?? []
    return String(decoding: bytes.filter { $0 > 32 }, as: UTF8.self)
  }
}
