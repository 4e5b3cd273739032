internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections
internal import SecretStore

/// What a host says of itself.
struct SurveyedHost: Sendable {
  let remote: RemoteHost
  let key: OfferedKey
  let system: HostSystem
  /// Where it has accepted the connection; `nil` if other machines cannot use that.
  let address: IPAddress?
  /// The same for two ways to one machine.
  let machine: String
  /// FLEET/NODE of an earlier `deploy`.
  let identity: String?
  let lacksInterpreter: Bool
  /// Whether it is known that other machines use nothing on it but ssh.
  let isIdle: Bool
}

/// The first contact with the operator's hosts. It changes nothing on them.
struct HostSurvey: Sendable {
  private let shell: NodeShell

  /// Asks all hosts, after `trust` has seen their keys.
  ///
  /// - Parameter trust: Throws if a host must not be asked.
  nonisolated(nonsending) static func ask(
    _ hosts: [RemoteHost], for interpreter: Interpreter?, tell: @escaping @Sendable (String) -> Void,
    trust: (RemoteHost, OfferedKey) throws(CommandFailure) -> Void
  ) async throws(CommandFailure) -> [SurveyedHost] {
    let (directory, shell): (String, NodeShell)
    do throws(HostError) { directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-init") } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(directory) }
    let pins = directory + "/" + HostKeyPins.name
    do throws(HostError) { shell = try NodeShell(hosts: [], knownHosts: pins, tell: tell) } catch {
      throw .environment(error)
    }
    let survey = HostSurvey(shell: shell)
    do throws(CommandFailure) {
      let keys = try await each(hosts) { host throws(CommandFailure) in try await survey.key(of: host) }
      let offers = Array(zip(hosts, keys))
      for (host, key) in offers { try trust(host, key) }
      do throws(HostError) {
        try HostFile.write(Self.pins(offers), to: pins, mode: 0o600)
        try shell.readPins()
      } catch {
        throw .environment(error)
      }
      let answers = try await each(offers) { offer throws(CommandFailure) in
        try await survey.describe(offer.0, key: offer.1, interpreter)
      }
      await shell.close()
      return answers
    } catch {
      await shell.close()
      throw error
    }
  }

  /// A known_hosts file for the nodes that these hosts become.
  static func pins(_ offers: [(RemoteHost, OfferedKey)]) -> [UInt8] {
    let lines = offers.compactMap { host, key in
      KnownHosts.line(
        names: [host.destination], addresses: [], port: host.port ?? 22, alias: host.node,
        publicKey: key.shown.text)
    }
    return Array(lines.sorted().joined().utf8)
  }

  /// All at once. The failure is that of the first item, whichever answers first.
  private static func each<Item: Sendable, Value: Sendable>(
    _ items: [Item], _ work: @escaping @Sendable (Item) async throws(CommandFailure) -> Value
  ) async throws(CommandFailure) -> [Value] {
    try await items.tryingEach(work).map { result throws(CommandFailure) in try result.get() }
  }

  private func key(of host: RemoteHost) async throws(CommandFailure) -> OfferedKey {
    do throws(ConnectionFailure) { return try await shell.offeredKey(of: host) } catch {
      throw Self.failure(error, at: host)
    }
  }

  private func describe(_ host: RemoteHost, key: OfferedKey, _ interpreter: Interpreter?)
    async throws(CommandFailure) -> SurveyedHost
  {
    let answer: [String: String]
    do throws(ConnectionFailure) {
      let arguments = interpreter.map { [$0.program] } ?? []
      answer =
        AnswerLines(try await shell.run(Resource.describeHost, arguments, on: host, asRoot: false).output)
        .values
      // `deploy` needs sudo.
      if host.user != "root" { _ = try await shell.run("true", on: host) }
    } catch {
      throw Self.failure(error, at: host)
    }
    let address = answer["address"].flatMap(IPAddress.init)
    let loopback = ["127.0.0.0/8", "::1/128"].compactMap(AddressBlock.init)
    return SurveyedHost(
      remote: host, key: key, system: try HostSystem(answer, of: host.shown),
      address: address.flatMap { own in own.isLinkLocal || loopback.contains { $0.contains(own) } ? nil : own
      },
      machine: [answer["machine"], answer["address"], key.shown.text].compactMap(\.self).joined(
        separator: " "),
      identity: answer["identity"], lacksInterpreter: answer["missing"] != nil, isIdle: answer["idle"] != nil)
  }

  private static func failure(_ failure: ConnectionFailure, at host: RemoteHost) -> CommandFailure {
    let help =
      switch failure {
      case .needsPassword:
        ConnectionFailure.passwordHelp
          + "; or add `\(host.user) ALL=(root) NOPASSWD: ALL` to /etc/sudoers.d/imagegen on the host"
      case .wrongPassword, .untriedPassword: ConnectionFailure.refusalHelp
      case .needsTerminal: "add `Defaults:\(host.user) !requiretty` to /etc/sudoers.d/imagegen on the host"
      case .noCommand: "give \(host.user) a login shell\(host.user == "root" ? "" : " and sudo") on the host"
      case .noProgram: "install openssh-client"
      default: "check that `\(host.login)` works without a prompt"
      }
    return CommandFailure(
      status: failure.isSilence ? .environment : .findings, message: "\(host.shown) \(failure.message)",
      help: help)
  }
}

extension RemoteHost {
  /// As the operator has named it.
  var shown: String {
    guard let port else { return destination }
    return (destination.contains(":") ? "[\(destination)]" : destination) + ":\(port)"
  }
}
