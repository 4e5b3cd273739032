internal import Age
internal import Diagnostics
public import FleetModel
internal import Host

/// Changes who can open a store, in a draft. Every change first states what is wanted and then `settle`s, which is also
/// what mends a merge or finishes a killed run. The order of writes keeps every secret readable at every moment.
public struct StoreSealing {
  private let store: SecretFolder
  private let fleet: Fleet
  /// What was done, for people.
  public private(set) var notes: [String] = []

  private var directory: StoreDirectory { store.directory }

  public init(_ draft: SecretFolder, of fleet: Fleet) { (store, self.fleet) = (draft, fleet) }

  /// Gives an operator the store's keys. The first one encrypts the store, and has to be the caller.
  public mutating func add(_ name: Name, key: OperatorKey) throws(SecretError) {
    let person = Operator(name: name, key: key)
    guard store.isSealed else { return try encrypt(for: person) }
    let operators = try Operators(in: directory)
    if let other = operators.current.first(where: { ($0.name == name) != ($0.key == key) }) {
      throw .refused(
        "operator \(other.name) exists with \(other.key == key ? "this" : "another") key",
        help: "to change a key, add the new one under another name, then remove \(other.name)")
    }
    let (current, keys) = (try StoreKey(in: directory), try store.keyring.keys(of: directory))
    if !operators.current.contains(where: { $0.name == name && $0.isGranted(under: keys) }) {
      try give(keys, of: current, to: person).write(to: directory)
      try remove(operators.former.filter { $0.key == key }.map(\.file))
    }
    try settle()
  }

  /// Takes the store from an operator: it gets a new key, for which everything is sealed again.
  public mutating func remove(_ name: Name) throws(SecretError) {
    let operators = try Operators(of: store)
    if let person = operators.current.first(where: { $0.name == name }) {
      guard operators.current.contains(where: { $0.key != person.key }) else {
        throw .refused(
          "\(name) is the last operator of \(store.path): nobody could open it",
          help: "run `\(imagegen: .operatorsAdd, "NAME", "PUBLIC-KEY-FILE")` for another one first")
      }
      try person.removed.write(to: directory)
    } else if !operators.former.contains(where: { $0.name == name }) {
      throw .refused(
        "\(store.path) has no operator \(name)", help: "run `\(imagegen: .operatorsList)` to see them")
    }
    try settle()
  }

  /// Brings operators and files to a key that no removed operator has. Needs no key if they are there already.
  public mutating func settle() throws(SecretError) {
    guard store.isSealed else { return }
    let current = try settleOperators()
    var count = 0
    for file in try SecretError.onHost({ () throws(HostError) in try store.files() }) where file.isShared {
      switch try SecretError.onHost({ () throws(HostError) in try store.stored(file) }) {
      case .plain(let value) where !fleet.keepsOffline(file): try store.write(value, as: file)
      case .sealed(let sealed) where sealed.label?.key != current.id:
        let (value, origin) = try sealed.open(with: store.keyring.keys(of: directory))
        try store.write(value, as: file, from: .stored(origin))
      default: continue
      }
      count += 1
    }
    if count > 0 { notes.append("sealed \(count) file\(count == 1 ? "" : "s") in \(store.path)") }
  }

  private mutating func encrypt(for person: Operator) throws(SecretError) {
    let (names, earlier) = try SecretError.onHost { () throws(HostError) in
      try StoreInGit(directory).restrict()
      return (try directory.list(), try directory.list(Operators.folder))
    }
    guard !names.contains(where: { $0.hasSuffix(".age") && !earlier.contains($0) }) else {
      throw .damaged("\(store.path)/\(StoreKey.file)")
    }
    // Those of a killed conversion have a key for which nothing was sealed.
    try remove(Operators(in: directory).listed.flatMap { [$0.publicFile, $0.keysFile] })
    let key = AgeKey()
    let current = StoreKey(key.recipient, after: [])
    try give([current.id: key], of: current, to: person).write(to: directory)
    guard let (_, opened) = try store.keyring.open([person], in: directory) else {
      let tried = store.keyring.tried
      throw .refused(
        "the first operator has to be you, and the key of \(person.name) is not "
          + (tried.isEmpty ? "known to be yours" : "that of \(tried)"),
        help: "add your own public key first, and name its private key with --identity FILE")
    }
    store.keyring.remember(opened, of: directory)
    try current.write(to: directory)
    for name in names where SecretFile(name) == nil && !earlier.contains(name) {
      notes.append("\(store.path)/\(name) is not a file of imagegen: it stays as it is")
    }
    try settle()
  }

  /// Returns the store's key afterwards.
  private mutating func settleOperators() throws(SecretError) -> StoreKey {
    var current = try StoreKey(in: directory)
    let operators = try Operators(in: directory)
    let leaving = operators.former.filter { $0.has(current.id, of: current) }
    let behind = operators.current.filter {
      !leaving.isEmpty || $0.grant?.key != current.id || (try? $0.hasWholeKeys(in: directory)) != true
    }
    guard !operators.current.isEmpty else { throw .damaged("\(store.path)/\(Operators.folder)") }
    if !behind.isEmpty {
      var keys = try store.keyring.keys(of: directory)
      if let stranger = behind.first(where: { !$0.isGranted(under: keys) }) {
        let path = "\(store.path)/\(stranger.publicFile)"
        throw .refused(
          "your keys cannot confirm that an operator has added \(path)",
          help:
            "look at its history in git; if the key is right, run `\(imagegen: .operatorsAdd, stranger.name, path)`"
        )
      }
      if !leaving.isEmpty {
        let key = AgeKey()
        current = StoreKey(key.recipient, after: current.history)
        keys[current.id] = key
        store.keyring.remember(keys, of: directory)
        notes.append(
          "the store has a new key: set $\(Keyring.keyVariable) in CI to what `\(imagegen: .operatorsKey)` prints"
        )
      }
      for var person in leaving {
        person.successor = current.id
        try person.write(to: directory)
      }
      // Grants come last: each operator can confirm them only with a key that all of them have.
      let granted = try behind.map { person throws(SecretError) in try give(keys, of: current, to: person) }
      if !leaving.isEmpty { try current.write(to: directory) }
      for person in granted { try person.write(to: directory) }
    }
    try remove(operators.listed.filter(operators.isRemoved).flatMap { [$0.keysFile, $0.publicFile] })
    return current
  }

  /// Writes the keys for an operator, and returns them with their grant.
  private mutating func give(_ keys: Keyring.Keys, of current: StoreKey, to person: Operator)
    throws(SecretError)
    -> Operator
  {
    guard let key = keys[current.id] else { throw .busy(folder: store.path) }
    let text = current.history.reversed().compactMap { keys[$0] }.map { $0.secretText + "\n" }.joined()
    let sealed = try AgeProgram.seal(Array(text.utf8), for: person.key).mapError {
      SecretError.refused(
        "age cannot encrypt for \(person.name): \($0.reason)",
        help: "check the public key; one of a plugin needs that plugin on this machine")
    }.get()
    try SecretError.onHost { () throws(HostError) in try directory.write(sealed, as: person.keysFile) }
    notes.append("gave the store's key to \(person.name) (\(person.key.fingerprint))")
    let grant = Operator.Grant(
      key: current.id, code: person.code(under: key), checksum: shortDigest(of: sealed))
    return Operator(name: person.name, key: person.key, grant: grant)
  }

  private func remove(_ names: [String]) throws(SecretError) {
    try SecretError.onHost { () throws(HostError) in for name in names { try directory.remove(name) } }
  }
}
