internal import Diagnostics
internal import FleetModel
internal import Host
internal import NodeConnections

/// The profiles of one app on its hosts. They leave the hosts' network, firewall and logins alone.
struct AppProfiles {
  let fleet: NewFleet
  let program: AppProgram
  let settings: AppSettings
  /// Without any, the fleet has one node for the lab.
  let hosts: [SurveyedHost]

  var files: [NewFleet.File] {
    let nodes = hosts.map { NewFleet.File("nodes", $0.remote.node, text(of: $0)) }
    return [.fleet(fleetText), NewFleet.File("services", fleet.name, serviceText)]
      + (hosts.isEmpty ? [NewFleet.File("nodes", "web1", labNodeText)] : nodes)
  }

  private var name: String { ProfileText.scalar(fleet.name) }

  private var fleetText: String {
    let secrets = Self.mapping(
      "secrets", settings.secrets.map { ($0.name, "{kind: given}") },
      comment: "`imagegen secrets set NAME` stores their values.")
    return """
      # Settings of the whole fleet. `imagegen check` reports mistakes, and `imagegen explain KEY` explains a key.
      fleet: {schema: 1, name: \(name), imagegen: \(ToolVersion.number)}

      # Each commit is a release.
      release: {from: git}
      # A program of yours that gets the result of each rollout as JSON, relative to this file:
      # rollout: {after: ./notify}
      \(secrets)
      # The hosts configure their own network and firewall. With `names: hosts-file`, releases would bring /etc/hosts.
      networks: {main: {names: dns}}

      defaults:
        services: [\(name)]
        first-boot: {cluster-health: false}

      """
  }

  private var serviceText: String {
    let source = WorkingFolder.way(from: HostFile.real(fleet.folder), to: program.directory)
    let credentials = Self.mapping(
      "credentials", settings.secrets.map { ($0.name, "{secret: \(ProfileText.scalar($0.name))}") })
    let environment = Self.mapping(
      "environment",
      [(AppSettings.portVariable, "{port: web}")]
        + settings.secrets.map { ($0.variable, "{secret-value: \(ProfileText.scalar($0.name))}") })
    return """
      service: \(name)

      # Nodes get the files that git tracks in `source`, in /opt/\(fleet.name).
      program:
        server: {source: \(ProfileText.scalar(source)), executable: \(ProfileText.scalar(program.executable))}
      command: [{program: server}]
      working-directory: /opt/\(fleet.name)
      \(package.map { "packages: [\($0)]\n" } ?? "")
      ports:
        web: {tcp: \(settings.port), from: [clients]}
      \(credentials)\(environment)
      # The app can write only to /tmp. For data that stays, add this, and `DATA: {state: data}` to its environment:
      # state: {data: 1GiB}
      # A task that writes there, such as a migration, has to run as the app does:
      # tasks: {migrate: {when: before-rollout, run-as: service, script: 'mkdir -p "$DATA/uploads"'}}
      sandbox: {preset: application}

      # A node goes back to its last release unless the app answers so. If it has a page for that, name it in `path`
      # and delete `status`. If it does not speak HTTP, write `ready: {tcp: web}`.
      health:
        ready:
          http: web
          host: localhost
          path: /
          status: [200, 204, 301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 426, 501]

      """
  }

  private func text(of host: SurveyedHost) -> String {
    let remote = host.remote
    var access = [
      "ssh: " + ProfileText.scalar(remote.destination), "user: " + ProfileText.scalar(remote.user),
    ]
    if let port = remote.port { access.append("port: \(port)") }
    var lines = [
      "node: " + ProfileText.scalar(remote.node), "access: {\(access.joined(separator: ", "))}",
      "target: " + host.system.text,
    ]
    // Machines behind different routers may have the same address.
    if let address = host.address, hosts.count(where: { $0.address == address }) == 1 {
      lines.append("addresses: {main: \(ProfileText.scalar(address.description))}")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private var labNodeText: String {
    let lines = [
      "# A node for `imagegen lab`. For a server of yours, set its address and its system here.",
      "node: web1",
      "target: " + HostSystem().text, "addresses: {main: 10.10.0.11}",
    ]
    return lines.joined(separator: "\n") + "\n"
  }

  /// The package with the interpreter, if a host lacks that and all can install it. The lab's hosts have three anyway.
  var package: String? {
    guard let package = program.interpreter?.package, hosts.allSatisfy(\.system.hasApt) else { return nil }
    let isLacking: Bool =
      hosts.isEmpty
      ? !["bash", "perl", "python3"].contains(package) : hosts.contains(where: \.lacksInterpreter)
    return isLacking ? package : nil
  }

  /// A key and its entries after an empty line; nothing without entries.
  private static func mapping(_ key: String, _ entries: [(String, String)], comment: String? = nil) -> String
  {
    guard !entries.isEmpty else { return "" }
    let lines = entries.map { "  \(ProfileText.scalar($0)): \($1)\n" }
    return "\n" + (comment.map { "# \($0)\n" } ?? "") + key + ":\n" + lines.joined()
  }
}
