internal import FleetModel

/// The rules that an active ufw applies to incoming connections of either IPv4 or IPv6.
struct UfwRules {
  /// The reason why a connection is blocked.
  enum BlockReason {
    /// No rule allows the connection, and the default policy denies it.
    case policy
    /// A rule denies the connection.
    case rule
  }

  /// The options of an iptables rule, with their values.
  private typealias Rule = [String: String]

  private let rules: [Rule]
  private let acceptsByDefault: Bool

  /// Parses the output of `iptables -S`. Returns `nil` if ufw is not active.
  ///
  /// - Parameter prefix: The prefix of the names of ufw's chains.
  init?(_ lines: [String], prefix: String) {
    guard lines.contains("-N \(prefix)-user-input") else { return nil }
    acceptsByDefault = lines.contains("-P INPUT ACCEPT")
    rules = lines.filter { $0.hasPrefix("-A \(prefix)-user-input ") }.map { line in
      let arguments = line.split(separator: " ").map(String.init)
      return Dictionary(zip(arguments, arguments.dropFirst())) { first, _ in first }
    }
  }

  /// Returns the reason why a port is blocked. Returns `nil` if it is open, even if the operator has opened
  /// it to only some of the callers.
  ///
  /// - Parameter callers: The addresses that need the port, or `nil` for everyone.
  func blockReason(forPort port: Int, transport: Port.TransportProtocol, from callers: AddressBlock?)
    -> BlockReason?
  {
    for rule in rules where [nil, transport.rawValue].contains(rule["-p"]) && rule["-i"] != "lo" {
      let ports = rule["--dport"] ?? rule["--dports"]
      if let ports, !Self.portList(ports, contains: port) { continue }
      guard let target = rule["-j"] else { continue }
      let source = rule["-s"].flatMap { AddressBlock($0) }
      if target == "ACCEPT" || target.hasSuffix("-user-limit-accept") {
        // A rule that only trusts a host or an interface says nothing about the clients of this port.
        let appliesToCallers =
          callers == nil
          ? ports != nil || source == nil && rule["-i"] == nil
          : Self.block(source, contains: callers) || Self.block(callers, contains: source)
        if appliesToCallers { return nil }
      } else if ["DROP", "REJECT"].contains(target), Self.block(source, contains: callers),
        ["-i", "-d", "--sport", "--sports"].allSatisfy({ rule[$0] == nil })
      {
        return .rule
      }
    }
    return acceptsByDefault ? nil : .policy
  }

  /// Returns whether one address block contains all of another. A `nil` block stands for all addresses.
  private static func block(_ outer: AddressBlock?, contains inner: AddressBlock?) -> Bool {
    guard let outer, let inner else { return outer == nil }
    return outer.covers(inner)
  }

  /// Returns whether a list of ports and ranges, such as `80,8000:8010`, contains a port.
  private static func portList(_ list: String, contains port: Int) -> Bool {
    list.split(separator: ",").contains { range in
      let bounds = range.split(separator: ":").compactMap { Int($0) }
      return bounds.contains { $0 <= port } && bounds.contains { $0 >= port }
    }
  }
}
