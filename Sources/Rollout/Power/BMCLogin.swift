internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import SecretStore
private import Synchronization

/// What the nodes behind one BMC share: it gets one request at a time, and none for an account that it has refused.
final class BMCGate: Sendable {
  /// By account: the node whose password it was.
  private let refused: Mutex<[String: Name]> = Mutex([:])

  fileprivate func pass<Value: Sendable>(_ login: BMCLogin, _ request: () throws(BMCFailure) -> Value)
    throws(BMCFailure) -> Value
  {
    let user: String = login.power.user.value
    return try refused.withLock { refused throws(BMCFailure) -> Value in
      if let node = refused[user] {
        throw BMCFailure(
          .login, "is not asked: it has just refused \(user) for \(node), and might lock the account",
          help: "fix the login of \(node) first")
      }
      do throws(BMCFailure) { return try request() } catch {
        if error.cause == .login { refused[user] = login.node.name.value }
        throw error
      }
    }
  }
}

/// A node's account on its BMC.
struct BMCLogin: Sendable {
  @Indirect private(set) var node: Node
  let power: PowerControl
  let password: [UInt8]
  /// The command that stores another password.
  let remedy: String
  private let gate: BMCGate

  init(of node: Node, _ power: PowerControl, in store: SecretFolder, gate: BMCGate) throws(BMCFailure) {
    let owner: Name? = power.secret.scope.value == .node ? node.name.value : nil
    let secret: DeclaredSecret = DeclaredSecret(power.secret, of: owner, in: node.fleet)
    let words: [String] = ["\(node.fleet)/\(secret.name)"] + (owner.map { ["--node", "\($0)"] } ?? [])
    let remedy: String = "run `\(OfferedCommand(.secretsSet, words))`"
    var bytes: [UInt8]
    do throws(SecretError) { bytes = try store.read(secret.file) } catch {
      if case .missing = error {
        throw BMCFailure(.login, "is not asked: secret \(secret.name) has no value", help: remedy)
      }
      throw BMCFailure(.login, "is not asked: \(error.message)", help: error.help ?? remedy)
    }
    while bytes.last == 10 || bytes.last == 13 { bytes.removeLast() }
    if let flaw = Self.flaw(of: bytes, for: power.interface) {
      throw BMCFailure(.login, "is not asked: the value of \(secret.name) \(flaw)", help: remedy)
    }
    self.node = node
    (self.power, self.password, self.remedy, self.gate) = (power, bytes, remedy, gate)
  }

  private static func flaw(of password: [UInt8], for interface: PowerControl.Interface) -> String? {
    let limit: Int = interface == .ipmi ? 20 : 256
    if password.isEmpty || password.contains(where: { $0 < 32 }) { return "is not one line of text" }
    if password.hasByteOrderMark { return "begins with a byte order mark" }
    return password.count > limit ? "has more than \(limit) bytes, which is the limit for \(interface)" : nil
  }

  /// `USER:PASSWORD`.
  var credentials: [UInt8] { Array("\(power.user.value):".utf8) + password }

  /// Every request to the BMC goes through here.
  func inTurn<Value: Sendable>(_ request: () throws(BMCFailure) -> Value) throws(BMCFailure) -> Value {
    try gate.pass(self, request)
  }

  func refusal(_ reason: String) -> BMCFailure {
    BMCFailure(
      .login, "refuses the login of \(power.user.value): \(reason)",
      help: "check `power.address`, `power.user` and that account's rights; for another password, \(remedy)")
  }

  /// What the BMC has said, fit for a message. It may repeat what it was sent.
  func quoted(_ text: some StringProtocol) -> String {
    let blank: [UInt8] = Array("***".utf8)
    let bytes: [UInt8] = Array(text.utf8.prefix(4096)).replacing(Base64.standard(credentials), with: blank)
      .replacing(password, with: blank)
    let plain: [UInt8] = bytes.prefix(200).map { (32...126).contains($0) ? $0 : UInt8(ascii: "?") }
    return String(decoding: plain, as: UTF8.self)
  }
}
