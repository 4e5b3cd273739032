internal import FleetModel

/// What an active ufw does with new connections of IPv4 or of IPv6.
struct UfwRules {
  /// What keeps a connection out.
  enum Obstacle {
    case policy, rule
  }

  /// The options of each rule with their values, in order.
  private let rules: [[String: String]]
  private let admitsOthers: Bool

  /// Reads lines of `iptables -S`; `nil` if ufw is not active.
  ///
  /// - Parameter prefix: How the names of its chains begin.
  init?(_ lines: [String], prefix: String) {
    guard lines.contains("-N \(prefix)-user-input") else { return nil }
    admitsOthers = lines.contains("-P INPUT ACCEPT")
    rules = lines.filter { $0.hasPrefix("-A \(prefix)-user-input ") }.map { line in
      let words: [String] = line.split(separator: " ").map(String.init)
      return Dictionary(zip(words, words.dropFirst())) { first, _ in first }
    }
  }

  /// `nil` if the port is open, or if the operator has chosen to which of the callers it is.
  ///
  /// - Parameter callers: `nil` for everyone.
  func obstacle(to port: Int, _ transport: Port.TransportProtocol, from callers: AddressBlock?)
    -> Obstacle?
  {
    for rule in rules where [nil, transport.rawValue].contains(rule["-p"]) && rule["-i"] != "lo" {
      let ports: String? = rule["--dport"] ?? rule["--dports"]
      guard let target = rule["-j"], ports.map({ Self.list($0, has: port) }) ?? true else { continue }
      let source: AddressBlock? = rule["-s"].flatMap { AddressBlock($0) }
      if target == "ACCEPT" || target.hasSuffix("-user-limit-accept") {
        // A rule that only trusts a host or an interface says nothing about the clients of this port.
        let isMeant: Bool =
          callers == nil
          ? ports != nil || source == nil && rule["-i"] == nil
          : Self.covers(source, callers) || Self.covers(callers, source)
        if isMeant { return nil }
      } else if ["DROP", "REJECT"].contains(target), Self.covers(source, callers),
        ["-i", "-d", "--sport", "--sports"].allSatisfy({ rule[$0] == nil })
      {
        return .rule
      }
    }
    return admitsOthers ? nil : .policy
  }

  private static func covers(_ outer: AddressBlock?, _ inner: AddressBlock?) -> Bool {
    guard let outer, let inner else { return outer == nil }
    return outer.prefix <= inner.prefix && outer.contains(inner.base)
  }

  /// - Parameter text: Such as `80,8000:8010`.
  private static func list(_ text: String, has port: Int) -> Bool {
    text.split(separator: ",").contains { range in
      let ends: [Int] = range.split(separator: ":").compactMap { Int($0) }
      return ends.contains { $0 <= port } && ends.contains { $0 >= port }
    }
  }
}
