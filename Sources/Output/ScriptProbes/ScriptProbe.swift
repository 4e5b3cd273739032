internal import Encodings

/// A probe that travels with a command, for a unit of which the node has no health check.
public struct ScriptProbe: Hashable, Sendable {
  /// The paths of a certificate that a probe shows, and of the CA that it then trusts.
  public typealias Client = (authority: String, certificate: String, key: String)

  /// nixos-health.sh.
  public static var script: String { Resource.nixosHealth }

  /// Calls of nixos-health.sh, which all have to succeed.
  private let calls: [[String]]

  /// The port takes connections.
  public init(tcp port: Int, address: String) { calls = [["probe_tcp", address, "\(port)"]] }

  /// An A query has this answer, or any.
  public init(dns port: Int, address: String, name: String, answer: String?) {
    calls = [["probe_dns", address, "\(port)", name] + [answer].compactMap(\.self)]
  }

  /// The command exits with 0.
  public init(command: [String]) { calls = [["probe_command"] + command] }

  /// GET has one of the statuses, and this body or these fields.
  ///
  /// - Parameter clients: They are tried in turn, and then the system's CAs.
  public init(
    url: String, headers: [(name: String, value: String)], statuses: [Int], body: String?,
    fields: [(key: String, value: String)], followsRedirects: Bool, clients: [Client]
  ) {
    // To curl, `Name:` means that the header is left out.
    let options =
      headers.map { ("header", $1.allSatisfy(\.isWhitespace) ? "\($0);" : "\($0): \($1)") }
    let ways: [[(String, String)]] = clients.map {
      [("cacert", $0.authority), ("cert", $0.certificate), ("key", $0.key)]
    }
    let configurations: [String] = (ways + [[]]).map { Self.configuration(options + $0) }
    let host = headers.first { $0.name.lowercased() == "host" }?.value ?? String(url.split(separator: "/")[1])
    let request =
      ["probe_http", url, statuses.map { "\($0)" }.joined(separator: " "), followsRedirects ? host : ""]
      + configurations
    calls = [request] + (body.map { [["has_body", $0]] } ?? []) + fields.map { ["has_field", $0, $1] }
  }

  private static func configuration(_ options: [(String, String)]) -> String {
    options.map { "\($0) = \"\($1.replacing("\\", with: "\\\\").replacing("\"", with: "\\\""))\"\n" }.joined()
  }

  /// The functions that nixos-health.sh expects, for the probes of each service with an existing unit.
  public static func functions(_ checks: [String: [ScriptProbe]]) -> String {
    let services = checks.sorted { $0.key < $1.key }
    let names = services.map { "\(shellWord($0.key))) ;; " }
    let cases = services.map { name, probes -> String in
      let commands = probes.flatMap(\.calls).map { $0.map(shellWord).joined(separator: " ") }
      return "\(shellWord(name))) \(commands.joined(separator: " && ")) ;; "
    }
    return """
      is_existing() { case $1 in \(names.joined())*) false ;; esac; }
      check() { case $1 in \(cases.joined())esac; }

      """
  }
}
