internal import Bundles
internal import Encodings
internal import InstallerCalls

/// One run of a first-boot command. It loads the configuration, and provides polling and web clients to the steps.
struct FirstBootRun {
  private static let initialPollDelayMilliseconds: Int = 250
  private static let maximumPollDelayMilliseconds: Int = 5000

  let context: InstallerContext
  let options: FirstBootOptions

  var tree: NodeTree { context.tree }
  var console: Console { context.console }
  var calls: any InstallerCalls { tree.calls }

  /// Runs a command and returns its exit status.
  func run(_ command: FirstBootCommand) -> Int32 {
    console.operation = command.operation
    if let step = options.step { console.service = step }
    do throws(ConfigurationFault) {
      return try dispatch(command)
    } catch {
      console.log(.error, error.message)
      return command.misconfigurationStatus
    }
  }

  /// Loads the configuration that a command needs, calls its implementation, and returns the exit status.
  private func dispatch(_ command: FirstBootCommand) throws(ConfigurationFault) -> Int32 {
    if case .detect = command { return try detectMode() }
    let plan = try loadPlan()
    let configuration = plan.clusterConfig == nil ? nil : try loadClusterConfiguration(plan: plan)
    if case .clusterHealth = command {
      return ClusterHealth(run: self, plan: plan, configuration: configuration).waitAndReport() ? 0 : 1
    }
    guard let service = plan.services.first(where: { $0.name == options.step }) else {
      throw ConfigurationFault("first-boot.json has no step \(options.step ?? "")")
    }
    let step = FirstBootStep(run: self, plan: plan, configuration: configuration, service: service)
    switch command {
    case .health: return step.waitUntilHealthy() ? 0 : 1
    case .join: return try step.joinCluster().rawValue
    case .bootstrap: return try step.bootstrapCluster().rawValue
    default: return try step.performInitialSetup().rawValue
    }
  }

  /// Prints whether this node bootstraps the cluster or joins it, and returns the exit status 0 or 1 respectively.
  private func detectMode() throws(ConfigurationFault) -> Int32 {
    let isBootstrap = try loadClusterConfiguration(plan: nil).isBootstrap
    let mode = isBootstrap ? "bootstrap" : "join"
    console.printResult(
      context.options.isJSON ? JSONValue.object(["mode": .string(mode)]).compact : Array(mode.utf8))
    return isBootstrap ? 0 : 1
  }

  // MARK: Configuration

  /// Reads and parses first-boot.json.
  private func loadPlan() throws(ConfigurationFault) -> FirstBootPlan {
    try FirstBootPlan(reading: try readConfigurationFile(at: FirstBootPlan.path))
  }

  /// Loads cluster-config.json from the unit's credentials, or else from the path in the plan.
  ///
  /// - Parameter loadedPlan: The plan, or `nil` to load it only if it is needed.
  private func loadClusterConfiguration(
    plan loadedPlan: FirstBootPlan?
  ) throws(ConfigurationFault) -> ClusterConfiguration {
    if let directory = options.credentialsDirectory {
      let descriptor = calls.openNamed(directory + "/cluster-config", isFolder: false)
      if descriptor >= 0 {
        defer { _ = calls.close(descriptor) }
        return try ClusterConfiguration(reading: try readCredential(from: descriptor))
      }
    }
    let plan = if let loadedPlan { loadedPlan } else { try loadPlan() }
    guard let path = plan.clusterConfig else {
      throw ConfigurationFault("first-boot.json names no cluster_config")
    }
    let relativePath = path.utf8.first == ASCII.slash ? String(path.dropFirst()) : path
    return try ClusterConfiguration(reading: try readConfigurationFile(at: relativePath))
  }

  /// Reads the open `cluster-config` credential to its end. Throws if it is unreadable or too large.
  private func readCredential(from descriptor: Int32) throws(ConfigurationFault) -> [UInt8] {
    do throws(InstallerError) {
      var bytes: [UInt8] = []
      var buffer = [UInt8](repeating: 0, count: 1 << 14)
      while bytes.count <= FirstBootPlan.limit {
        let count = try tree.fill(&buffer, from: descriptor, at: bytes.count, "cluster-config")
        if count == 0 { return bytes }
        bytes += buffer.prefix(count)
      }
      let fileTooLarge = NodeErrno(27)
      throw InstallerError(failedTo: "read", path: "cluster-config", errno: fileTooLarge)
    } catch {
      throw ConfigurationFault("Configuration file not found: \(error.message)")
    }
  }

  /// Reads a file below the node's root, following links. Throws if it is missing or unreadable.
  private func readConfigurationFile(at path: String) throws(ConfigurationFault) -> [UInt8] {
    do throws(InstallerError) {
      if let resolvedPath = try tree.resolved(path),
        let bytes = try tree.read(resolvedPath, limit: FirstBootPlan.limit)
      {
        return bytes
      }
    } catch {
      throw ConfigurationFault("Configuration file not found: \(error.message)")
    }
    throw ConfigurationFault("Configuration file not found: /\(path)")
  }

  // MARK: Polling

  /// Repeats a check with exponential backoff until it passes or the timeout expires, and returns whether it passed.
  ///
  /// `check` returns the reason for its failure, or `nil` if it passes. `onNewReason` is called whenever that reason changes.
  func poll(timeoutMilliseconds: Int, check: () -> String?, onNewReason: (String) -> Void) -> Bool {
    let deadline = calls.milliseconds() + timeoutMilliseconds
    var delay = Self.initialPollDelayMilliseconds
    var lastReason = ""
    while let reason = check() {
      if reason != lastReason {
        onNewReason(reason)
        lastReason = reason
      }
      let remainingTime = deadline - calls.milliseconds()
      guard remainingTime > 0 else { return false }
      calls.pause(milliseconds: min(remainingTime, jitteredDelay(upTo: delay)))
      delay = min(Self.maximumPollDelayMilliseconds, delay * 2)
    }
    return true
  }

  /// Returns a random delay between half of the given one and all of it, so that nodes do not retry in unison.
  func jitteredDelay(upTo milliseconds: Int) -> Int {
    let half = milliseconds / 2
    return milliseconds - Int(calls.random() % UInt64(half + 1))
  }

  // MARK: Web clients

  /// Returns the web clients for this node's servers, in the order in which to try them.
  ///
  /// The certificate of cluster-config.json comes first, then the node's other certificates. If that file names none,
  /// clients without a certificate follow: one for each authority that the node knows, and one for the system's.
  func makeClients(plan: FirstBootPlan, configuration: ClusterConfiguration?) -> [WebClient] {
    let configured = configuration?.certificates
    let others = plan.certificates.filter { $0.certificate != configured?.certificate }
    let clients = ([configured].compactMap { $0 } + others).map { paths in
      makeClient(
        trusting: paths.authority, identity: (hostPath(for: paths.certificate), hostPath(for: paths.key)))
    }
    guard configured == nil else { return clients }
    return clients + plan.authorities.map { makeClient(trusting: $0) } + [makeClient()]
  }

  /// Returns a web client that trusts the authority at a path of the node, or by default the system's authorities.
  func makeClient(trusting authority: String? = nil, identity: WebClient.Identity? = nil) -> WebClient {
    WebClient(
      calls: calls, authority: authority.map { hostPath(for: $0) }, identity: identity,
      root: context.options.root)
  }

  /// Returns an absolute path of the node with the root directory in front, so that other programs can open it.
  private func hostPath(for path: String) -> String {
    context.options.root == "/" ? path : context.options.root + path
  }
}
