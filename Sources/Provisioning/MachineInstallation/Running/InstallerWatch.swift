internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections

/// What runs on a machine that was told to start the installer.
struct InstallerState: Sendable {
  enum System: String {
    /// The installer of this order.
    case installer
    /// What that has installed.
    case installed
    case other
  }

  private let facts: MachineFacts

  init(answer: [UInt8]) { facts = MachineFacts(answer) }

  var system: System { facts["system"].first.flatMap(System.init) ?? .other }
  var boot: String? { facts["boot"].first }
  /// Whether the installer has looked at the machine, and takes files.
  var isReady: Bool { !facts["ready"].isEmpty }
  /// Whether the old system is lost.
  var isClaimed: Bool { !facts["claimed"].isEmpty }
  var unfit: [String] { facts["unfit"] }
  var disks: [String: FoundDisk] { FoundDisk.matched(in: facts) }
  /// So far, each with what it says.
  var stages: [(name: String, text: String)] {
    facts.words("stage").map { ($0.first ?? "", $0.dropFirst().joined(separator: " ")) }
  }
}

/// Follows a machine from its old system through the installer to the new one. All three show the pinned host key.
struct InstallerWatch: Sendable {
  let node: Node
  let nonce: String
  let shell: NodeShell
  let tell: @Sendable (String) -> Void

  static let again: String = "correct that, then run the same command again"
  static let returns: String = "; no disk was written, and the machine restarts into its old system"
  /// Minutes: a little more than the installer waits for a login, and a server takes to restart.
  private static let patience: Int = 25

  /// Waits until the installer takes files.
  ///
  /// - Parameters:
  ///   - boot: That of the old system.
  ///   - former: The login of the old system.
  func installer(after boot: String?, on former: RemoteHost) async throws(Objection) -> InstallerState {
    let check: String =
      "look at its console; check the network in its profile, and that your key is in `access: {authorized-keys: …}`"
    var (reason, isTold) = ("does not start the installer", false)
    let start: Int = HostClock.milliseconds
    while await pause(since: start) {
      var answer = await ask(node.installer)
      if case .failure(let failure) = answer, !failure.isSilence, former != node.installer,
        case .success(let state) = await ask(former)
      {
        answer = .success(state)
      }
      switch answer {
      case .success(let state) where state.isReady: return state
      case .success(let state) where state.system == .other && state.boot != boot:
        throw Objection(
          "runs its old system again, and no disk was written: the installer was not reached", check)
      case .success: break
      case .failure(let failure): reason = failure.message
      }
      if !isTold, HostClock.milliseconds - start > 300_000 {
        isTold = true
        tell("\(reason); without a login, the installer restarts into the old system after 15 minutes")
      }
    }
    throw Objection("\(reason); no disk was written, so a reset brings the old system back", check)
  }

  /// Tells each stage, and lets the machine restart after the last.
  func installation() async throws(Objection) {
    var (told, heard, reason) = (0, HostClock.milliseconds, "")
    while await pause(since: heard) {
      let state: InstallerState
      do throws(ConnectionFailure) { state = try await ask(node.installer).get() } catch {
        // It restarts by itself in the end, and the new system may not let root in.
        if !error.isSilence, (try? await ask(RemoteHost(installing: node)).get())?.system == .installed {
          return
        }
        reason = error.message
        continue
      }
      heard = HostClock.milliseconds
      guard state.system != .installed else { return }
      guard state.system == .installer else {
        throw Objection("has restarted during its installation", "run the same command again")
      }
      for stage in state.stages.dropFirst(told) {
        guard stage.name != "failed" else { throw await failure(stage.text, state) }
        tell("stage \(stage.name)")
        if stage.name == "installed" { return await release() }
      }
      told = state.stages.count
    }
    throw Objection(
      "\(reason); its installation continues without this command",
      "look at its console; when the new system runs, run `\(imagegen: .deploy, node.name.value, "--yes")`")
  }

  private func failure(_ text: String, _ state: InstallerState) async -> Objection {
    guard state.isClaimed else {
      await release()
      return Objection("is not installed: \(text)\(Self.returns)", Self.again)
    }
    return Objection(
      "is not installed: \(text); its old system is gone, and it waits in the installer",
      "do not restart it; read /run/imagegen/install.log after `\(node.installer.login)`, " + Self.again)
  }

  /// Waits until the new system has booted, and a release can trust its clock.
  func system() async throws(Objection) {
    let isLocked: Bool = node.hasDiskPassphrase
    tell(isLocked ? "restarts; type its disk's passphrase at its console" : "restarts")
    let next: String = "when the new system runs, run `\(imagegen: .deploy, node.name.value, "--yes")`"
    var reason: String = "does not restart"
    let start: Int = HostClock.milliseconds
    while await pause(since: start) {
      switch await ask(RemoteHost(installing: node)) {
      case .success(let state) where state.system == .installed:
        // The rollout says what is still wrong afterwards.
        _ = try? await shell.run(Resource.awaitBoot, on: RemoteHost(installing: node), seconds: 600)
        return tell("is installed")
      case .success(let state) where state.system == .installer: await release()
      case .success, .failure(.otherHostKey):
        throw Objection(
          "is installed, but has started another system",
          "leave the provider's rescue mode and restart it; " + next)
      case .failure(let failure): reason = failure.message
      }
    }
    throw Objection("is installed, but \(reason)", "look at its console; " + next)
  }

  /// Lets the installer restart the machine. If this is lost, it does so later by itself.
  func release() async {
    _ = await ask(node.installer, ["release"])
    await shell.disconnect(node.installer)
  }

  private func ask(_ host: RemoteHost, _ words: [String] = []) async -> Result<
    InstallerState, ConnectionFailure
  > {
    do throws(ConnectionFailure) {
      let result = try await shell.run(Resource.installerState, [nonce] + words, on: host, seconds: 120)
      let state = InstallerState(answer: result.output)
      return state.boot == nil ? .failure(.noCommand(result.lastErrors)) : .success(state)
    } catch {
      return .failure(error)
    }
  }

  /// - Returns: Whether to go on.
  private func pause(since start: Int) async -> Bool {
    (try? await Task.sleep(for: .seconds(4))) != nil
      && HostClock.milliseconds - start < Self.patience * 60_000
  }
}
