/// The lines of the servers' configuration that name the root's directory.
public struct ServerPaths {
  private let root: String

  public init(root: String) { self.root = root }

  private static func isPlain(_ path: String) -> Bool {
    path.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._-+@".contains($0)) }
  }

  /// A path as one word, for dnsmasq and nginx.
  public static func word(_ path: String) -> String {
    guard !isPlain(path) else { return path }
    let escapes: [Unicode.Scalar: String] = [
      "\\": "\\\\", "\"": "\\\"", "\n": "\\n", "\r": "\\r", "\t": "\\t",
    ]
    return "\"" + path.unicodeScalars.map { escapes[$0] ?? String($0) }.joined() + "\""
  }

  /// For dnsmasq.
  public func dnsmasq(for plan: BootPlan) -> [String] {
    let places =
      (plan.dhcp == .external ? [] : [("dhcp-hostsfile", "dhcp/hosts.d")]) + [("tftp-root", "tftp")]
    return (places + (plan.hasUnified ? [("dhcp-optsfile", "dhcp/opts.d")] : [])).map {
      "\($0)=\(Self.word("\(root)/current/\($1)"))"
    }
  }

  /// A server block for nginx, to be included in `http { }`.
  public func nginx(for plan: BootPlan) -> String {
    // nginx has no escape for a dollar sign, but does not expand the values of geo.
    let hasDollar = root.utf8.contains(UInt8(ascii: "$"))
    let locations = Self.locations.split(separator: "\n").map { "  \($0)\n" }.joined()
    let sockets = plan.httpPorts.flatMap { ["\($0)"] + (plan.isIPv6 ? ["[::]:\($0)"] : []) }
    return """
      # HTTP of a boot server, for nginx, inside of http { }. Written by imagegen.
      \(hasDollar ? "geo $imagegen_root { default \(Self.word(root)); }\n" : "")server {
        \(sockets.map { "listen \($0);" }.joined(separator: "\n  "))
        # Machines ask by address, and another site may be the default server.
        server_name "~^[0-9.]+$"\(plan.isIPv6 ? " ~^\\[" : "");
        root \(hasDollar ? "$imagegen_root" : Self.word(root));
      \(locations)}

      """
  }

  /// The inside of that block, which is the same wherever the root is.
  static let locations = """
    # UEFI firmware goes by the type and the ending, and follows no redirects.
    types { application/efi efi; text/plain ipxe; application/json json; }
    default_type application/octet-stream;
    sendfile on;
    location = /current/http/boot.ipxe { add_header Cache-Control no-store; }
    location /store/ { add_header Cache-Control "public, max-age=31536000, immutable"; }
    location /generations/ { add_header Cache-Control "public, max-age=31536000, immutable"; }
    location /state/ { return 404; }
    # What nodes report is in the log.
    location /report/ { return 204; }

    """
}
