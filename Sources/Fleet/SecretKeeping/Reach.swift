internal import FleetModel
internal import Host
internal import SecretGeneration
internal import SecretStore

/// The keys outside the store that an operator may have, or may have used. It is noted when they leave, as nothing would tell
/// these keys from later ones afterwards.
struct Reach {
  enum Kind: String {
    /// Root on a node can copy it.
    case hostKey = "host-key"
    /// Its certificates stay valid, and the store has their keys.
    case offlineAuthority = "offline-ca"
    /// A key of `authorized-keys` that is no operator's and no admin's, as that of CI is.
    case login
  }

  private(set) var lines: [String] = []

  init(of secrets: FleetSecrets, _ store: SecretFolder) throws(SecretError) {
    let pins = try SecretError.onHost { () throws(HostError) in
      try HostKeyPins.pins(of: secrets.machines, in: store)
    }
    add(.hostKey, pins.values.flatMap { $0.current + $0.former })
    for (name, authority) in secrets.fleet.authorities where authority.isOffline {
      add(.offlineAuthority, store.identifiers(ofAuthority: name))
    }
    let operators: Operators = try Operators(of: store)
    let owned: [String] =
      (operators.current.map(\.key) + operators.former.map(\.key)).map(\.description)
      + secrets.logins.filter { $0.admin != nil }.map(\.line)
    let fingerprint = { (line: String) in LoginKey(line).fingerprint }
    add(.login, Set(secrets.logins.map { fingerprint($0.line) }).subtracting(owned.map(fingerprint)))
  }

  /// Earlier versions have noted nothing.
  init(of person: FormerOperator, in store: SecretFolder) throws(SecretError) {
    lines = try store.lines(of: .departure(of: person)) ?? []
  }

  func has(_ kind: Kind, anyOf keys: [String]) -> Bool {
    keys.contains { lines.contains("\(kind.rawValue) \($0)") }
  }

  private mutating func add(_ kind: Kind, _ keys: some Sequence<String>) {
    lines = (lines + keys.map { "\(kind.rawValue) \($0)" }).sorted()
  }
}

extension SecretFolder {
  /// Those of the CAs that nodes get to trust under that name.
  func identifiers(ofAuthority name: Name) -> [String] {
    CertificateFacts.all(in: (try? read(.authorityCertificate(name))) ?? []).map(\.identifier)
  }
}
