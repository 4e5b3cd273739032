internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import Profiles

/// What a row or a machine says of a node.
struct NodeValues {
  let name: Name
  let source: ValueSource
  var values: [NodeValue] = []
  var passwords: [BMCPassword] = []
}

struct BMCPassword {
  let line: [UInt8]
  let source: ValueSource
}

/// Where a value comes from.
enum ValueSource: CustomStringConvertible {
  /// With its row and column in words.
  case cell(String, Span)
  case machine(MACAddress)
  case option(String)

  var span: Span? { if case .cell(_, let span) = self { span } else { nil } }

  var description: String {
    switch self {
    case .cell(let words, _): words
    case .machine(let mac): "machine \(mac)"
    case .option(let name): "--" + name
    }
  }

  /// - Parameter other: The place of a value that this one contradicts.
  func finding(_ rule: Rule, _ message: String, against other: Span? = nil, help: String) -> Diagnostic {
    Diagnostic(
      rule, "\(self): \(message)", at: span,
      related: other.map { [Label("the other value is here", at: $0)] } ?? [], help: help)
  }
}

/// The value of one key.
struct NodeValue {
  let key: NodeKey
  /// One, unless the key takes a list.
  let words: [String]
  let source: ValueSource

  /// The words that no message may repeat: any cell but an address may be a misplaced password.
  var hidden: [String] { source.span == nil ? [] : words.filter { !Self.isAddress($0) } }

  /// The key, with the value if that may be shown.
  var summary: String { ([key.description] + (hidden.isEmpty ? words : [])).joined(separator: " ") }

  var yaml: String {
    let all: [String] = words.map {
      key.isSerialNumber
        ? YAMLScalar.quoted($0) : !key.takesText || ByteCount($0) != nil ? $0 : YAMLScalar.text($0)
    }
    return key.isList ? "[" + all.joined(separator: ", ") + "]" : all.joined()
  }

  /// Whether a node that has these words for the key has this value, however it is spelt.
  func isAmong(_ others: [String], _ networks: [Network]) -> Bool {
    Set(words.map { key.meaning(of: $0, networks) }).isSubset(
      of: others.map { key.meaning(of: $0, networks) })
  }

  static func isAddress(_ text: String) -> Bool {
    text.contains { ".:-".contains($0) }
      && (MACAddress(text) != nil || NodeAddress(text) != nil
        || HostAndPort(text).flatMap { IPAddress($0.host) } != nil)
  }
}

extension NodeValue {
  /// An address in the one network that may have it.
  init(_ address: NodeAddress, in networks: [Network], from source: ValueSource) throws(Diagnostic) {
    var homes: [Network] = networks
    if case .fixed(let fixed, _) = address {
      homes = networks.filter { $0.block?.value.contains(fixed) ?? (networks.count == 1) }
    }
    guard homes.count == 1, let key = NodeKey("addresses.\(homes[0].name.value)") else {
      let names: String = homes.map { $0.name.value.description }.joined(separator: ", ")
      let choice: String =
        source.span == nil ? "" : ", or name the network with --column HEADER=addresses.NETWORK"
      throw source.finding(
        ImportRules.unusableValue,
        homes.isEmpty
          ? "no network of the fleet contains \(address.text)"
          : "\(address.text) fits several networks: \(names)",
        help: "correct the address or `networks` in fleet.yaml" + choice)
    }
    self.init(key: key, words: [key.spelling(of: address.text, networks)], source: source)
  }
}
