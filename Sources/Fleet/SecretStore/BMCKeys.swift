internal import Encodings
public import FleetModel
internal import Host

/// The digest of a BMC's public key, as curl pins it: `sha256//BASE64`.
public struct BMCKey: Hashable, Sendable, CustomStringConvertible {
  public let description: String

  public init?(_ text: String) {
    let prefix: String = "sha256//"
    let digits: [UInt8] = Array(text.utf8.dropFirst(prefix.utf8.count))
    guard text.hasPrefix(prefix), let digest = Base64.decode(digits), digest.count == 32,
      Base64.standard(digest) == digits
    else { return nil }
    description = text
  }
}

/// `secrets/FLEET/bmc_keys`: a line for each BMC, with its address and the key that an operator has confirmed.
public struct BMCKeys: Sendable {
  public static let name: String = "bmc_keys"
  private var keys: [String: BMCKey] = [:]

  public init(of store: SecretFolder) throws(SecretError) {
    let bytes: [UInt8]? = try SecretError.onHost { () throws(HostError) in
      try store.directory.read(Self.name)?.bytes
    }
    for words in KeyText.lines(bytes ?? []) {
      let address: String = words.dropLast().joined(separator: " ")
      guard !address.isEmpty, let key = words.last.flatMap(BMCKey.init), (keys[address] ?? key) == key else {
        throw .refused(
          "\(store.path)/\(Self.name) is damaged at the line `\(words.joined(separator: " "))`",
          help: "keep one line `ADDRESS sha256//…` for each BMC, and delete all else")
      }
      keys[address] = key
    }
  }

  public subscript(bmc: PowerControl.Endpoint) -> BMCKey? { keys[bmc.description] }

  /// Makes each the only key of its BMC.
  public static func pin(_ new: [PowerControl.Endpoint: BMCKey], in store: SecretFolder) throws(SecretError) {
    try store.transaction { draft throws(SecretError) in
      var all: [String: BMCKey] = try BMCKeys(of: draft).keys
      for (bmc, key) in new { all[bmc.description] = key }
      // Sorted, so that git can merge the pins of two operators.
      let lines: [String] = all.map { "\($0.key) \($0.value)\n" }.sorted()
      try SecretError.onHost { () throws(HostError) in
        try draft.directory.write(Array(lines.joined().utf8), as: name)
        if draft.isSealed { try StoreInGit(draft.directory).restrict() }
      }
      try draft.commit()
    }
  }
}
