internal import Diagnostics
internal import FleetModel

/// `init --domain` for a fleet that exists: finds the app, and says how its profile has to change.
struct DomainStarter: FleetAddition {
  private struct App {
    let node: Node
    let service: Service
    let port: Port

    var number: Int { Int(port.number.value.value) }
    var title: String { "\(service.name.value) on port \(number)" }
    /// Its check over HTTP, with the key in `health`.
    var probe: (key: String, value: Health.Probe)? {
      for (key, probe) in [("ready", service.health.ready), ("live", service.health.live)] {
        if let probe, probe.plainRequest?.port == port.number.value { return (key, probe) }
      }
      return nil
    }

    /// - Parameter name: A key of `files`, as `init --app` writes it.
    func directory(_ name: String) -> String? {
      service.directories.first { $0.name.value.description == name }?.path.value.description
    }
  }

  static let service: String = CaddyService.name
  private let app: App
  private let caddy: CaddyService

  init(_ site: SiteName, port: String?, _ nodes: [Node]) throws(CommandFailure) {
    let app: App = try Self.app(on: port, of: nodes)
    let (node, name): (Node, Name) = (app.node, app.service.name.value)
    try CaddyService.requirePackage(
      on: node.name.value.description, hasApt: node.target.hasApt, node.target.known)
    let pages: String? = app.service.unit == "nginx.service" ? app.directory("pages") : nil
    for other in node.services where pages == nil || other.name.value != name {
      for port in other.ports {
        guard let taken = CaddyService.ports.first(where: port.range.numbers.contains) else { continue }
        throw .refusal(
          "Caddy needs port \(taken), which \(other.name.value) has on \(node.name.value)",
          "give that service another port, or take it off the node, and run the command again")
      }
    }
    let files: CaddyService.StaticFiles? = app.directory("static").map {
      CaddyService.StaticFiles(url: "/static/", directory: $0)
    }
    let proxied: CaddyService.Content = .app(
      service: name.description, port: app.port.name.value.description, files: files)
    self.app = app
    caddy = CaddyService(site: site, content: pages.map { .pages(directory: $0) } ?? proxied)
  }

  private static func app(on port: String?, of nodes: [Node]) throws(CommandFailure) -> App {
    var all: [App] = []
    for node in nodes {
      for service in node.services {
        all += service.ports.filter { $0.transport == .tcp && !$0.isRange }.map {
          App(node: node, service: service, port: $0)
        }
      }
    }
    var found: [App] = all.filter { $0.probe != nil }
    if let port {
      let number: Int = try HostOperand.port(port, of: "--port")
      found = all.filter { $0.number == number }
    }
    guard let first = found.first, port != nil || found.allSatisfy({ $0.title == first.title }) else {
      let known: String = Set(all.map(\.title)).sorted().abridged()
      throw .refusal(
        port.map { "no service has the TCP port \($0)" } ?? "cannot tell which service is the app",
        all.isEmpty
          ? "add the app's port to the `ports` of its service"
          : "name the port on which the app answers HTTP with --port; the fleet has " + known)
    }
    try CaddyService.requireOne(of: found.map(\.node.name.value.description))
    return first
  }

  var file: NewFleet.File { caddy.file }
  var nodes: [String] { [app.node.name.value.description] }
  var givenSecrets: [String] { [] }

  var edits: [String] {
    let name: Name = app.service.name.value
    guard case .app = caddy.content else {
      return [
        "delete all but `service` and `files.pages` from the service \(name), as Caddy takes the place of nginx"
      ] + firewallEdits
    }
    let socket: String = app.port.socket == nil ? "" : ", socket: true"
    var lines: [String] = [
      "set this line in `ports` of the service \(name):",
      "  \(app.port.name.value): {tcp: \(app.number), from: [local]\(socket)}",
    ]
    if let (key, probe) = app.probe {
      let more: String = probe.statuses.contains { $0.value == 400 } ? ", and remove 400 from `status`" : ""
      lines.append("set these in its `health.\(key)`\(more):")
      lines += ["    host: 127.0.0.1", "    " + AppHealth.headers(for: caddy.site)]
    }
    return lines + firewallEdits
  }

  private var firewallEdits: [String] {
    guard !app.node.hasFirewall.value else { return [] }
    let edit = "add `firewall: true` to \(nodes[0]), which keeps clients from "
    if case .app = caddy.content, app.port.socket == nil { return [edit + "port \(app.number)"] }
    return app.node.firewall == nil ? [edit + "each port whose `from` does not name them"] : []
  }

  func lastSteps(place: [String]) -> [String] {
    let advice: [String] = caddy.advice(on: nodes[0], place: place)
    guard case .app(_, _, let files?) = caddy.content else { return advice }
    return advice + ["assumed: anyone may read \(files.directory), at \(files.url)"]
  }
}
