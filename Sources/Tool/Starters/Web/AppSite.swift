internal import Diagnostics
internal import NodeConnections

/// What `--domain` adds to `init --app`.
extension AppProfiles {
  var caddy: CaddyService? { settings.domain.map { CaddyService(site: $0, content: service.content) } }

  func requireRoomForCaddy() throws(CommandFailure) {
    guard caddy != nil else { return }
    guard fleet.name != CaddyService.name else {
      throw .usage(
        "the app and its proxy would both be the service \(fleet.name)",
        help: "name another directory for the fleet, such as profiles/app")
    }
    if !program.isPages, CaddyService.ports.contains(settings.port) {
      throw .usage(
        "Caddy needs port \(settings.port), so the app cannot have it",
        help: "let the app listen on another port, and name that: --port 8000")
    }
    for host in hosts {
      if !program.isPages, [22, host.remote.port].contains(settings.port) {
        throw .usage(
          "ssh needs port \(settings.port) of \(host.remote.shown), and the firewall would close the app's port",
          help: "let the app listen on another port, and name that: --port 8000")
      }
      try CaddyService.requirePackage(on: host.remote.shown, hasApt: host.system.hasApt, host.system.known)
    }
  }

  /// Not for the defaults, as a second node would get no certificate.
  var siteLinesOfNode: [String] {
    caddy == nil ? [] : ["services+: [\(CaddyService.name)]"]
  }
}

extension AppProgram {
  public var isPages: Bool { if case .pages = recipe.start { true } else { false } }
}

extension AppRecipe {
  /// Whether the profile does not tell the app on which address to listen.
  var choosesAddress: Bool {
    guard case .installed(_, let arguments) = start else { return !takesSocket }
    return !takesSocket && !arguments.contains { if case .listen = $0 { true } else { false } }
  }
}
