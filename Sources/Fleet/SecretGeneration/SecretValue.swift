internal import Encodings
internal import FleetModel
internal import Host
internal import SecretStore

/// Values of declared secrets.
enum SecretValue {
  /// A new value; `nil` for a kind that only an operator can supply. Whoever is done with the value wipes it.
  static func generate(_ kind: SecretDeclaration.Kind) throws(HostError) -> [UInt8]? {
    var random = try HostRandom.bytes(kind == .password ? 24 : 32)
    defer { wipe(&random) }
    return switch kind {
    case .key32: random
    case .password: Base64.urlSafe(random) + [10]
    case .hex32: Hexadecimal.digits(random) + [10]
    case .given, .givenCertificate: nil
    }
  }

  /// How many bytes a value may have that was made elsewhere: a password may be anyone's choice, hex
  /// may lack its line feed.
  static func sizes(of kind: SecretDeclaration.Kind) -> ClosedRange<Int> {
    switch kind {
    case .hex32: 64...65
    case .password: 1...4096
    case .key32: 32...32
    case .given, .givenCertificate: 1...SecretFolder.limit
    }
  }
}
