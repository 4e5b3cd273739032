internal import Age
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Synchronization

/// Finds the keys of encrypted stores with what the caller has, once for each store and only when a sealed file is read.
public final class Keyring: Sendable {
  typealias Keys = [KeyID: AgeKey]

  /// The variable with the fleet's key itself.
  public static let keyVariable = "IMAGEGEN_STORE_KEY"

  /// Whether the caller has said what to use. If that does not open the store, it is a mistake.
  public let isExplicit: Bool
  private let storeKey: String?
  /// Files of identities, and what has named them.
  private let sources: [String]
  private let origin: String
  private let identities = Mutex<[String: Result<Identity, SecretError>]>([:])
  private let opened = Mutex<[String: Result<Keys, SecretError>]>([:])

  /// Without arguments, a keyring that opens nothing.
  ///
  /// - Parameters:
  ///   - identity: The value of `--identity`.
  ///   - variable: The environment. CI sets a secret that a job may not have to the empty text.
  public init(identity: String? = nil, variable: (String) -> String? = { _ in nil }) {
    let values = [Self.keyVariable, "IMAGEGEN_IDENTITY", "HOME", "XDG_CONFIG_HOME"].map { name in
      variable(name).flatMap { $0.isEmpty ? nil : $0 }
    }
    let (named, home) = (identity ?? values[1], values[2])
    storeKey = identity == nil ? values[0] : nil
    isExplicit = named != nil || storeKey != nil
    origin = identity == nil && named != nil ? "$IMAGEGEN_IDENTITY" : "--identity"
    let standard = home.map { home in
      ["\(values[3] ?? "\(home)/.config")/age/keys.txt", "\(home)/.ssh/id_ed25519", "\(home)/.ssh/id_rsa"]
    }
    sources = named.map { [$0] } ?? standard?.filter { (try? HostFile.status($0)) != nil } ?? []
  }

  /// The store's current key, and those of its earlier ones that the caller has.
  func keys(of directory: StoreDirectory) throws(SecretError) -> Keys {
    try opened.withLock { opened in
      let result = opened[directory.path] ?? Result { () throws(SecretError) in try find(directory) }
      opened[directory.path] = result
      return result
    }.get()
  }

  /// For a store whose key has just changed.
  func remember(_ keys: Keys, of directory: StoreDirectory) {
    opened.withLock { $0[directory.path] = .success(keys) }
  }

  /// Opens the keys of whichever of these operators the caller is; `nil` if none.
  func open(_ operators: [Operator], in directory: StoreDirectory) throws(SecretError) -> (Operator, Keys)? {
    var failure: SecretError?
    for source in sources {
      do throws(SecretError) {
        if let found = try open(operators, in: directory, with: identity(source)) { return found }
      } catch {
        failure = failure ?? error
      }
    }
    if let failure { throw failure }
    return nil
  }

  /// The identities that were tried, for messages.
  var tried: String { sources.compactMap { try? identity($0).name }.joined(separator: ", ") }

  static func locked(_ message: String, help: String) -> SecretError {
    .locked(CommandFailure(status: .findings, message: message, help: help))
  }

  private func find(_ directory: StoreDirectory) throws(SecretError) -> Keys {
    let current = try StoreKey(in: directory)
    if let storeKey { return try keys(inVariable: storeKey, current, of: directory.path) }
    let operators = try Operators(in: directory)
    guard let (caller, keys) = try open(operators.listed, in: directory) else {
      let names = operators.current.map { "\($0.name)" }.joined(separator: ", ")
      throw Self.locked(
        "\(directory.path) is encrypted, and "
          + (sources.isEmpty
            ? "there is no identity in ~/.ssh or ~/.config/age/keys.txt, and $\(Self.keyVariable) is empty"
            : "no operator has the identity \(tried)"),
        help:
          "name your private key with --identity FILE, or set $\(Self.keyVariable); for access, send your public key "
          + "to an operator (\(names)), who runs `\(imagegen: .operatorsAdd)`")
    }
    guard keys[current.id] != nil else {
      throw Self.locked(
        "operator \(caller.name) does not have the current key of \(directory.path)",
        help: "ask another operator to run `\(imagegen: .secrets)`, and to push the result")
    }
    return keys
  }

  /// The variable may have the keys of other fleets too, which this one's operators must never get.
  private func keys(inVariable text: String, _ current: StoreKey, of path: String) throws(SecretError) -> Keys
  {
    let all = Self.keys(in: text)
    let keys = all.filter { current.history.contains($0.key) }
    guard keys[current.id] == nil else { return keys }
    let cause =
      all.isEmpty
      ? "is not an age key"
      : keys.isEmpty
        ? "is not the key of \(path)" : "is the key that \(path) had before an operator was removed"
    throw Self.locked(
      "$\(Self.keyVariable) \(cause)",
      help:
        "set it to what `\(imagegen: .operatorsKey)` prints; an operator's own key belongs into $IMAGEGEN_IDENTITY"
    )
  }

  private func open(_ operators: [Operator], in directory: StoreDirectory, with identity: Identity)
    throws(SecretError) -> (Operator, Keys)?
  {
    let own = operators.first { identity.names($0.key) }
    for candidate in own.map({ [$0] }) ?? operators {
      let content = try SecretError.onHost { () throws(HostError) in try directory.read(candidate.keysFile) }
      guard let sealed = content?.bytes, AgeFile(sealed) != nil else {
        guard own != nil else { continue }
        throw .damaged("\(directory.path)/\(candidate.keysFile)")
      }
      switch try AgeProgram.open(sealed, with: identity) {
      case .success(let text): return (candidate, Self.keys(in: String(decoding: text, as: UTF8.self)))
      case .failure(let refusal): if own != nil { throw Identity.unusable(identity.name, refusal) }
      }
    }
    return nil
  }

  private func identity(_ source: String) throws(SecretError) -> Identity {
    try identities.withLock { known in
      let result = known[source] ?? Result { () throws(SecretError) in try Identity(source, origin: origin) }
      known[source] = result
      return result
    }.get()
  }

  private static func keys(in text: String) -> Keys {
    Keys(AgeKey.all(in: text).map { (KeyID(of: $0.recipient), $0) }) { first, _ in first }
  }
}
