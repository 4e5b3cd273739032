internal import Diagnostics
internal import FleetModel

/// The service that `init --domain` writes, and what an operator has to know of it.
struct CaddyService {
  /// A directory of the node that Caddy serves for an app, below a path that begins and ends with a slash.
  struct StaticFiles {
    let url: String
    let directory: String
  }

  enum Content {
    case app(service: String, port: String, files: StaticFiles?)
    case pages(directory: String)
  }

  static let name: String = "caddy"
  static let ports: [Int] = [80, 443, 2019]
  static let alternative: String =
    "give a proxy your own certificate, as a secret of the kind `given-certificate`"

  let site: SiteName
  let content: Content

  /// - Parameter nodes: Those that run the app.
  static func requireOne(of nodes: [String]) throws(CommandFailure) {
    guard nodes.count > 1 else { return }
    throw .refusal(
      "--domain is for one host, and the app has \(nodes.count): \(nodes.abridged()); only the one that the name points at would get a certificate",
      "use one host, or " + alternative)
  }

  static func requirePackage(on node: String, hasApt: Bool, _ system: KnownSystem?) throws(CommandFailure) {
    guard !hasApt || system == .ubuntu2204 else { return }
    throw .refusal(
      "--domain needs the package caddy of Debian, or of Ubuntu since 24.04, and \(node) has another system",
      system == .nixos ? "use `services.caddy` in a module on NixOS" : "remove --domain, and " + alternative)
  }

  /// - Parameter place: Options that name directories.
  func advice(on node: String, place: [String]) -> [String] {
    let request: [String] = ["--", "curl", "--insecure", "--connect-to", "::\(node):", "https://\(site)/"]
    return [
      "before you deploy to a server, or to its replacement, point \(site) at it and open its ports 80 and 443: without a certificate, the whole node rolls back",
      "in the lab, Caddy signs its own: `\(OfferedCommand(.labExec, place + request))`",
    ]
  }

  var file: NewFleet.File {
    let text: String = """
      # HTTPS for \(site). Caddy gets the certificate and renews it, so the name has to point at this one node.
      service: \(Self.name)
      packages: [caddy, ca-certificates, openssl]
      existing-unit: caddy
      user: caddy
      unit: {Service: {Restart: on-failure}}

      ports:
        http: {tcp: 80, from: [clients]}
        https: {tcp: 443, from: [clients]}
        http3: {udp: 443, from: [clients]}
        admin: {tcp: 2019, from: [local]}

      files:
        config:
          path: /etc/caddy/Caddyfile
          text: |
            {
              # The hosts of a lab have a file there, with which Caddy signs certificates itself.
              import /etc/caddy/*.global
            }

            \(site) {
      \(directives.map { "        " + $0 }.joined(separator: "\n"))
            }
      \(fill)  probe:
          path: /etc/caddy/has-certificate
          mode: "0755"
          text: |
            #!/bin/bash
            # Succeeds if Caddy has a certificate for this name that is valid today, whoever has signed it.
            shown=$(openssl s_client -connect 127.0.0.1:443 -servername "$1" </dev/null | openssl x509) &&
              openssl verify -partial_chain -trusted <(echo "$shown") -verify_hostname "$1" <<<"$shown"

      validate: [/usr/bin/caddy, validate, --config, /etc/caddy/Caddyfile]
      reload: true
      health:
        ready: {command: [{file: probe}, \(ProfileText.scalar(site.description))]}

      """
    return NewFleet.File("services", Self.name, text)
  }

  private var directives: [String] {
    switch content {
    case .pages(let directory):
      return [
        "@hidden {", #"  path_regexp /\."#, #"  not path_regexp ^/\.well-known(/[^./][^/]*)+$"#, "}",
        "respond @hidden 404", "root * " + directory.debugDescription, "file_server",
      ]
    case .app(_, _, let files):
      let proxy: [String] = [
        "reverse_proxy @APP@ {", "  # Requests wait while the app restarts.", "  lb_try_duration 5s", "}",
      ]
      guard let files else { return proxy }
      return [
        "handle_path \((files.url + "*").debugDescription) {", "  root * " + files.directory.debugDescription,
        "  file_server", "}",
      ] + proxy
    }
  }

  private var fill: String {
    guard case .app(let service, let port, _) = content else { return "" }
    return """
          fill:
            # Servers such as gunicorn believe only this address that a request came over HTTPS.
            "@APP@": {each: \(service), port: \(port), as: "127.0.0.1:{port}"}

      """
  }
}
