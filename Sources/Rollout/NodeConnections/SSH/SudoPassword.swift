internal import Host
internal import Synchronization

/// The operator's password for sudo(8), and what each node has made of it. A command has one, however many shells it opens.
public final class SudoPassword: Sendable {
  /// What sudo does on a node.
  enum Need: Sendable {
    case nothing
    case password([UInt8])
    /// It is not given the password again.
    case refused(ConnectionFailure)
  }

  /// Tries a password on a node.
  typealias Trial = @Sendable ([UInt8]) async throws(ConnectionFailure) -> Void

  private struct State {
    var password: [UInt8]?
    var wasAsked: Bool = false
    var isAsking: Bool = false
    var needs: [RemoteHost: Need] = [:]
    var wasAccepted: Bool = false
    /// The node that was tried first, if it has refused.
    var refuser: String?
  }

  public static let variable: String = "IMAGEGEN_SUDO_PASSWORD"
  /// That of this process.
  public static let shared: SudoPassword = SudoPassword { prompt in
    HostQuestion.isPossible ? HostQuestion.hiddenAnswer(to: prompt) : nil
  }

  private let state: Mutex<State> = Mutex(State())
  private let ask: @Sendable (String) -> [UInt8]?
  /// Nodes may share their accounts, and with them the count of failed attempts. So they are tried one after the other
  /// until one has accepted the password.
  private let (fleet, nodes): (Turnstile, Turnstile) = (Turnstile(width: 1), Turnstile(width: 1))

  init(ask: @escaping @Sendable (String) -> [UInt8]?) { self.ask = ask }

  /// Takes the variable's value. An empty one is what CI makes of a secret that is not set.
  public func set(_ value: String?) {
    state.withLock { $0.password = value?.isEmpty == false ? value.map { Array($0.utf8) } : nil }
  }

  /// `NAME=VALUE` for an imagegen that goes on in place of this one.
  public var handedOn: [String] {
    state.withLock { $0.password }.map { [Self.variable + "=" + String(decoding: $0, as: UTF8.self)] } ?? []
  }

  /// Whether its question is the terminal's last line.
  public var isAsking: Bool { state.withLock { $0.isAsking } }

  /// `nil` until sudo has run there.
  func need(of host: RemoteHost) -> Need? { state.withLock { $0.needs[host] } }

  func noteSuccess(on host: RemoteHost) { state.withLock { $0.needs[host] = $0.needs[host] ?? .nothing } }

  func noteRefusal(by host: RemoteHost) {
    state.withLock { state in
      state.needs[host] = .refused(.wrongPassword)
      if !state.wasAccepted { state.refuser = host.node }
    }
  }

  /// For a node whose sudo has asked: gets the password, and tries it there once.
  func establish(on host: RemoteHost, _ trial: Trial) async throws(ConnectionFailure) {
    let failure: ConnectionFailure? = await nodes.pass(host.node) {
      let alone: ConnectionFailure?? = await fleet.pass("") {
        state.withLock { $0.wasAccepted } ? .none : .some(await attempt(on: host, trial))
      }
      if let alone { return alone }
      return await attempt(on: host, trial)
    }
    if let failure { throw failure }
  }

  private func attempt(on host: RemoteHost, _ trial: Trial) async -> ConnectionFailure? {
    switch need(of: host) {
    case .password: return nil
    case .refused(let failure): return failure
    case .nothing, nil: break
    }
    if let refuser = state.withLock({ $0.refuser }) { return .untriedPassword(refusedBy: refuser) }
    guard let password = password(for: host) else {
      return HostInterruption.isWanted ? .interrupted : .needsPassword
    }
    do throws(ConnectionFailure) { try await trial(password) } catch {
      if error == .wrongPassword { noteRefusal(by: host) }
      if case .noCommand = error { state.withLock { $0.needs[host] = .refused(error) } }
      return error
    }
    state.withLock { ($0.needs[host], $0.wasAccepted) = (.password(password), true) }
    return nil
  }

  private func password(for host: RemoteHost) -> [UInt8]? {
    let (known, wasAsked): ([UInt8]?, Bool) = state.withLock { ($0.password, $0.wasAsked) }
    guard known == nil, !wasAsked else { return known }
    state.withLock { $0.isAsking = true }
    let typed: [UInt8]? = ask("sudo password of \(host.user) on \(host.node): ").flatMap {
      $0.isEmpty ? nil : $0
    }
    state.withLock { ($0.password, $0.wasAsked, $0.isAsking) = (typed, true, false) }
    return typed
  }
}
