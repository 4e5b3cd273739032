internal import FleetModel
internal import Profiles

/// The keys that an import knows, and the spellings of their values.
extension NodeKey {
  static let roles: NodeKey = known("roles")
  static let mac: NodeKey = known("mac")
  static let serial: NodeKey = known("netboot.serial")
  static let uuid: NodeKey = known("netboot.uuid")
  static let bmc: NodeKey = known("power.address")
  static let memory: NodeKey = known("machine.memory")
  static let layout: NodeKey = known("disk.layout")
  static let device: NodeKey = known("disk.device")
  static let diskSerial: NodeKey = known("disk.serial")
  static let size: NodeKey = known("disk.size")
  static let firmware: NodeKey = known("disk.firmware")
  static let rootVolume: NodeKey = known("disk.volumes.root")

  private static func known(_ text: String) -> NodeKey {
    guard let key = NodeKey(text) else { preconditionFailure("nodes have the key \(text)") }
    return key
  }

  var isSerialNumber: Bool { path.last == "serial" }

  /// The one way in which an import writes a value.
  func spelling(of word: String, _ networks: [Network]) -> String {
    guard path[0] != "parameters" else { return word }
    if path.last == "mac" || path.last == "bond" { return MACAddress(word)?.description ?? word }
    if self == .bmc {
      // NetBox adds the length of the prefix.
      if case .fixed(let address, _)? = NodeAddress(word) { return "\(address)" }
      return word.lowercased()
    }
    if path.dropLast().last == "addresses", case .fixed(let address, let prefix)? = NodeAddress(word) {
      let network: Network? = networks.first { $0.name.value.description == path.last }
      return NodeAddress.fixed(address, prefix: prefix == network?.block?.value.prefix ? nil : prefix).text
    }
    // Spreadsheets write TRUE, and people UEFI.
    return self == .uuid || !takesText || !accepts(word) ? word.lowercased() : word
  }

  /// The same text for all words that mean the same.
  func meaning(of word: String, _ networks: [Network]) -> String {
    let text: String = spelling(of: word, networks)
    let meaning: String? =
      switch self {
      case .bmc: HostAndPort(text)?.description
      case .uuid: SystemUUID(text).map { Swift.min($0, $0.swapped).description }
      case .memory: ByteCount.memory(text)?.description
      default: path[0] == "disk" && !isSerialNumber ? ByteCount(text)?.description : nil
      }
    return meaning ?? text
  }
}

extension NodeAddress {
  var text: String {
    switch self {
    case .fixed(let address, let prefix): "\(address)" + (prefix.map { "/\($0)" } ?? "")
    case .automatic(let method): method.rawValue
    }
  }
}
