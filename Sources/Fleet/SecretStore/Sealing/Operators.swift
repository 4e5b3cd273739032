internal import Age
public import FleetModel
internal import Host

/// A person or a machine that can open the store: `operators/NAME.pub`, and the store's keys in `NAME.age`.
public struct Operator: Sendable {
  /// What `operators add` notes beside the key. A `.pub` that has merely appeared, or was changed, has no valid one.
  struct Grant {
    /// The latest key in `NAME.age`.
    let key: KeyID
    let code: String
    /// Of `NAME.age`.
    let checksum: String
  }

  public let name: Name
  public let key: OperatorKey
  var grant: Grant?

  /// The same once they are removed.
  public var removed: FormerOperator { FormerOperator(name: name, key: key) }

  var publicFile: String { "\(Operators.folder)/\(name).pub" }
  var keysFile: String { "\(Operators.folder)/\(name).age" }

  func isGranted(under keys: Keyring.Keys) -> Bool {
    guard let grant, let key = keys[grant.key] else { return false }
    return code(under: key) == grant.code
  }

  func hasWholeKeys(in directory: StoreDirectory) throws(HostError) -> Bool {
    try shortDigest(of: directory.read(keysFile)?.bytes ?? []) == grant?.checksum
  }

  func code(under storeKey: AgeKey) -> String {
    shortDigest(of: storeKey.authenticate("operator \(name) \(key)"))
  }

  func write(to directory: StoreDirectory) throws(SecretError) {
    try RecipientFile(
      key.description, note: "granted", grant.map { ["\($0.key)", $0.code, $0.checksum] } ?? []
    )
    .write(publicFile, to: directory)
  }
}

/// An operator who was removed, and still has the earlier keys: `operators/NAME.DIGEST.removed`.
public struct FormerOperator: Sendable {
  public let name: Name
  public let key: OperatorKey
  /// The first key of the store that they never had.
  var successor: KeyID?

  /// A name can be given again, to another key.
  var identifier: String { "\(name).\(shortDigest(of: Array(key.description.utf8)))" }
  var file: String { "\(Operators.folder)/\(identifier).removed" }

  /// Differs for each time that an operator is removed.
  public var removal: String { "\(identifier) \(successor?.description ?? "-")" }

  /// Until the successor has become the store's key, they have all of them.
  func has(_ id: KeyID, of store: StoreKey) -> Bool { !store.history.drop { $0 != successor }.contains(id) }

  func write(to directory: StoreDirectory) throws(SecretError) {
    try RecipientFile(key.description, note: "successor", successor.map { ["\($0)"] } ?? []).write(
      file, to: directory)
  }
}

/// Who can open a store, and who could. Needs no key.
public struct Operators: Sendable {
  /// Their directory in the store.
  public static let folder = "operators"

  /// All who have a `.pub`, in order of name.
  private(set) var listed: [Operator] = []
  /// In order of name.
  public private(set) var former: [FormerOperator] = []

  /// Without those whose removal has begun, and without keys that nobody has added.
  public var current: [Operator] { listed.filter { $0.grant != nil && !isRemoved($0) } }

  /// A plain store has none.
  public init(of store: SecretFolder) throws(SecretError) {
    if store.isSealed { self = try Operators(in: store.directory) }
  }

  init(in directory: StoreDirectory) throws(SecretError) {
    for path in try SecretError.onHost({ () throws(HostError) in try directory.list(Self.folder) }) {
      let parts = path.dropFirst(Self.folder.count + 1).split(separator: ".").map(String.init)
      guard let name = parts.first.flatMap({ Name($0) }) else { continue }
      if parts.dropFirst() == ["pub"] {
        let file = try RecipientFile(path, in: directory)
        let words = file.note("granted")
        let grant =
          words.count < 3 ? nil : Operator.Grant(key: KeyID(words[0]), code: words[1], checksum: words[2])
        listed.append(Operator(name: name, key: OperatorKey(file.key), grant: grant))
      } else if parts.last == "removed" {
        let file = try RecipientFile(path, in: directory)
        let successor = file.note("successor").first.map { KeyID($0) }
        former.append(FormerOperator(name: name, key: OperatorKey(file.key), successor: successor))
      }
    }
  }

  func isRemoved(_ person: Operator) -> Bool { former.contains { $0.key == person.key } }
}
