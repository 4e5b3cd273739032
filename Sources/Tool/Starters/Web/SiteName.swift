public import Diagnostics
internal import FleetModel

/// The value of `--domain`: a name that an authority can check and issue a certificate for.
public struct SiteName: Sendable, CustomStringConvertible {
  /// Caddy signs for most of these itself, so the node would be ready with a certificate that no browser trusts.
  private static let privateEndings: [String] = [".localhost", ".local", ".internal", ".home.arpa"]

  public let description: String

  public init(_ text: String) throws(CommandFailure) {
    description = text.lowercased()
    let shown: String = "--domain " + text.debugDescription
    guard !text.hasPrefix("*.") else {
      throw .usage(
        "\(shown) is a wildcard, and Debian's Caddy cannot get a certificate for one",
        help: "name one site, or " + CaddyService.alternative)
    }
    guard DomainName(description) != nil, description.split(separator: ".").last?.first?.isLetter == true
    else {
      throw .usage(
        "\(shown) is not a DNS name",
        help: text.allSatisfy(\.isASCII)
          ? "write one name such as shop.example.org, without https://, a port, a path or a final dot"
          : "write its form with xn--, which `idn2 NAME` prints")
    }
    let name: String = description
    guard name.contains("."), !Self.privateEndings.contains(where: { name.hasSuffix($0) }) else {
      throw .usage(
        "\(shown) is a private name, and no public authority issues a certificate for one",
        help: "use the site's public name, in the lab too, or " + CaddyService.alternative)
    }
  }
}
