/// How to reach the BMC that switches a node's machine.
public struct PowerControl: Sendable {
  public enum Interface: String, CaseIterable, Sendable {
    case redfish, ipmi

    fileprivate var port: PortNumber { PortNumber(unchecked: self == .redfish ? 443 : 623) }
  }

  /// One BMC, which may have the machines of several nodes.
  public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    public let address: HostAndPort
    /// The host from which that address is reached. Two sites may use the same addresses.
    public let via: HostAndPort?

    public var description: String { "\(address)" + (via.map { " via \($0)" } ?? "") }
  }

  /// An account on the host that runs the client.
  public struct Relay: Hashable, Sendable, CustomStringConvertible {
    public let user: String?
    public let address: HostAndPort

    /// Reads `[USER@]HOST[:PORT]`.
    public init?(_ text: String) {
      let at: String.Index? = text.lastIndex(of: "@")
      user = at.map { String(text[..<$0]) }
      guard user.map(HostAndPort.isWord) ?? true,
        let address = HostAndPort(at.map { String(text[$0...].dropFirst()) } ?? text)
      else { return nil }
      self.address = address
    }

    public var description: String { (user.map { $0 + "@" } ?? "") + address.description }
  }

  public let interface: Interface
  public let address: Sourced<HostAndPort>
  public let user: Sourced<String>
  /// The secret with that user's password.
  public let secret: SecretDeclaration
  /// IPMI's cipher suite; `nil` for 17, then 3.
  public var cipher: Int?
  /// The last part of the path of a Redfish system; `nil` for the one that has the node's identity.
  public var system: Sourced<String>?
  public var via: Relay?

  public init(
    _ interface: Interface, address: Sourced<HostAndPort>, user: Sourced<String>, secret: SecretDeclaration
  ) {
    (self.interface, self.address, self.user, self.secret) = (interface, address, user, secret)
  }

  public var port: PortNumber { address.value.port ?? interface.port }

  public var endpoint: Endpoint {
    var plain: HostAndPort = address.value
    plain.host = plain.host.lowercased()
    if plain.port == interface.port { plain.port = nil }
    return Endpoint(address: plain, via: via?.address)
  }
}

/// A name or an address, and perhaps a port: `bmc1`, `10.0.9.11:8443`, `fd00::11`, `[fd00::11]:8443`.
public struct HostAndPort: Hashable, Sendable, CustomStringConvertible {
  /// Without brackets.
  public fileprivate(set) var host: String
  public fileprivate(set) var port: PortNumber?

  public init?(_ text: String) {
    var name: String = text
    if IPAddress(text) == nil, text.last != "]", let colon = text.lastIndex(of: ":") {
      let digits: Substring = text[colon...].dropFirst()
      guard let number = Int(digits).flatMap({ PortNumber($0) }), number.description == digits else {
        return nil
      }
      (name, port) = (String(text[..<colon]), number)
    }
    let isBracketed: Bool = name.first == "[" && name.last == "]"
    if let address = IPAddress(isBracketed ? String(name.dropFirst().dropLast()) : name) {
      host = "\(address)"
    } else if Self.isWord(name), name.split(separator: ".").last?.allSatisfy(\.isNumber) == false {
      // A resolver would read 10.0.9.011 as 10.0.9.9.
      host = name
    } else {
      return nil
    }
  }

  /// As in a URL.
  public var description: String {
    (host.contains(":") ? "[\(host)]" : host) + (port.map { ":\($0)" } ?? "")
  }

  /// Whether no program takes it for an option, and no shell for more than a word.
  fileprivate static func isWord(_ word: String) -> Bool {
    (1...253).contains(word.utf8.count) && word.first != "-"
      && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
  }
}
