internal import Diagnostics
internal import FleetModel
internal import NodeConnections

/// The profiles of one app on its hosts. They leave the hosts' network, logins and own firewall alone.
struct AppProfiles {
  let fleet: NewFleet
  let program: AppProgram
  let settings: AppSettings
  /// Without any, the fleet has one node for the lab.
  let hosts: [SurveyedHost]

  var files: [NewFleet.File] {
    let nodes = hosts.map { NewFleet.File("nodes", $0.remote.node, text(of: $0)) }
    let backup: [NewFleet.File] = settings.hasBackup ? [BackupService.file(databases: [])] : []
    let proxy: [NewFleet.File] = caddy.map { [$0.file] } ?? []
    return [.fleet(fleetText), NewFleet.File("services", fleet.name, service.text)] + proxy + backup
      + (hosts.isEmpty ? [NewFleet.File("nodes", "web1", labNodeText)] : nodes)
  }

  var service: AppService {
    AppService(
      fleet: fleet, program: program, settings: settings, packages: packages,
      files: AppFiles(of: program, in: fleet, systems: systems))
  }
  private var name: String { ProfileText.scalar(fleet.name) }

  private var fleetText: String {
    let given: [(String, String)] = settings.secrets.map { ($0.name, "{kind: given}") }
    let secrets = ProfileText.mapping(
      "secrets", given + (settings.hasBackup ? BackupService.secrets : []),
      comment: "`imagegen secrets set NAME` stores the value of a given one.")
    return """
      # Settings of the whole fleet. `imagegen check` reports mistakes, and `imagegen explain KEY` explains a key.
      fleet: {schema: 1, name: \(name), imagegen: \(ToolVersion.number)}

      # Each commit is a release.
      release: {from: git}
      # A program of yours that gets the result of each rollout as JSON, relative to this file:
      # rollout: {after: ./notify}
      \(secrets)
      # The hosts configure their own network. With `names: hosts-file`, releases would bring /etc/hosts.
      networks: {main: {names: dns}}

      defaults:
        services: [\(name)\(settings.hasBackup ? ", " + BackupService.name : "")]
        first-boot: {cluster-health: false}
      \(Starter.firewallDefault)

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
    if !host.isIdle {
      lines += [
        "# This server runs other things. Declare their ports, and remove this line to close all others.",
        "firewall: true",
      ]
    }
    // Machines behind different routers may have the same address.
    if let address = host.address, hosts.count(where: { $0.address == address }) == 1 {
      lines.append("addresses: {main: \(ProfileText.scalar(address.description))}")
    }
    return (lines + siteLinesOfNode).joined(separator: "\n") + "\n"
  }

  private var labNodeText: String {
    let lines = [
      "# A node for `imagegen lab`. For a server of yours, set its address and its system here.",
      "node: web1",
      "target: " + HostSystem().text, "addresses: {main: 10.10.0.11}",
    ]
    return (lines + siteLinesOfNode).joined(separator: "\n") + "\n"
  }

  /// Each once.
  var systems: [HostSystem] {
    let all: [HostSystem] = hosts.isEmpty ? [HostSystem()] : hosts.map(\.system)
    return Dictionary(all.map { ($0.name, $0) }) { first, _ in first }.values.sorted { $0.name < $1.name }
  }

  /// Those with the interpreters, if all hosts can install them. A server that replaces one of these may have none but
  /// Debian's essential ones.
  var packages: [String] {
    guard systems.allSatisfy(\.hasApt) else { return [] }
    let interpreters: [Interpreter?] = [program.recipe.interpreter] + program.recipe.otherInterpreters
    return Set(interpreters.compactMap { $0?.package }).subtracting(["bash", "perl"]).sorted()
  }
}
