public import Diagnostics
internal import FleetModel
internal import NodeConnections

/// `USER@HOST` or `USER@HOST:PORT` of the command line; an IPv6 address is in brackets if a port follows.
public struct HostOperand: Sendable {
  let user: AccountName
  let destination: String
  let port: Int?

  /// Whether a word is meant as a host, and not as a directory.
  public static func isMeant(_ word: String) -> Bool { word.contains("@") && !word.contains("/") }

  /// Refuses an address or a DNS name whose user was forgotten.
  public static func refuse(asDirectory word: String) throws(CommandFailure) {
    guard IPAddress(word) != nil || word.contains(".") && DomainName(word) != nil else { return }
    throw .usage("\(word) has no user", help: "write root@\(word), or another user who has sudo")
  }

  init(_ word: String) throws(CommandFailure) {
    let parts = word.split(separator: "@", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, !parts[0].contains(":") else {
      // What precedes a host may be a password.
      throw .usage(
        parts.count == 1 ? "\(word.debugDescription) is not USER@HOST" : "a host is not written as USER@HOST",
        help: "write root@192.0.2.11, operator@web1.my.example:2200 or root@[2001:db8::11]:2200")
    }
    guard let user = AccountName(parts[0]) else {
      throw .usage(
        "\(parts[0].debugDescription) is not a user name that a profile can have",
        help: "use lower-case letters, digits, hyphens and underscores")
    }
    self.user = user
    var host = parts[1][...]
    var port: Int?
    if IPAddress(parts[1]) == nil, !host.hasSuffix("]"), let colon = host.lastIndex(of: ":") {
      port = try Self.port(String(host[colon...].dropFirst()), of: word.debugDescription)
      host = host[..<colon]
    }
    self.port = port
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    let isName = DomainName(String(host)) != nil && Int(host.split(separator: ".").last ?? "") == nil
    guard isName || IPAddress(String(host)) != nil else {
      throw .usage(
        "\(host.debugDescription) is not an address or a host name that a profile can have",
        help: "use lower-case letters, digits, hyphens and dots, also for an alias of ~/.ssh/config")
    }
    destination = String(host)
  }

  static func port(_ text: String, of subject: String) throws(CommandFailure) -> Int {
    guard let port = Int(text), (1...65535).contains(port) else {
      throw .usage("\(subject) needs a port from 1 to 65535, not \(text.debugDescription)")
    }
    return port
  }

  /// The hosts as nodes. One that ssh knows by a plain name keeps it, and the others are web1, web2 and so on.
  static func nodes(_ operands: [HostOperand]) -> [RemoteHost] {
    var taken = Set(operands.map(\.destination))
    var number = 0
    return operands.map { operand in
      var name = operand.destination
      if Name(name) == nil || name == "localhost" || operands.count(where: { $0.destination == name }) > 1 {
        repeat {
          number += 1
          name = "web\(number)"
        } while !taken.insert(name).inserted
      }
      var host = RemoteHost(node: name, destination: operand.destination, user: operand.user.description)
      (host.port, host.aliases) = (operand.port, [name])
      return host
    }
  }
}
