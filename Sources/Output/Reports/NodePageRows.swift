import FleetModel
import NodeDescriptions
import NodeUnits

/// The rows of a node's page.
struct NodePageRows {
  let node: Node
  let units: [NodePage.Unit]
  /// The ports of all services, in order, each with those who can connect to it.
  private let servicePorts: [(service: Name, port: Port, reach: PortReach)]

  init(node: Node, units: [NodePage.Unit]) {
    self.node = node
    self.units = units
    servicePorts = node.services.flatMap { service in
      service.ports.map { (service.name.value, $0, PortReach(of: $0, on: node)) }
    }
  }

  /// The node in a few lines.
  var overview: [[HTML.Cell]] {
    let target = node.target
    let system =
      switch target.system.value {
      case .nixos(let version): "NixOS with state version \(version)"
      case .distribution(let id, let version): "\(id) \(version)"
      }
    let addresses =
      node.allAddresses.map { "\($0.address.value) (\($0.network.name.value))" }
      + node.links.flatMap(automatic)
    let open = servicePorts.count(where: \.reach.includesOtherMachines)
    let worst = units.filter { $0.exposure != nil && !runsPodman($0.name) }.max {
      ($0.exposure ?? 0) < ($1.exposure ?? 0)
    }
    let facts: [(String, String)] = [
      (
        "System", "\(system) on \(target.architecture.value.rawValue), systemd \(target.systemdVersion.value)"
      ),
      ("Roles", node.roles.map(\.value.description).joined(separator: ", ")),
      ("Cluster mode", node.isInCluster ? node.mode.value.rawValue : ""),
      ("Addresses", addresses.joined(separator: ", ")),
      ("Disk", node.disk.map { "\($0.first.designation), \($0.size.value)" } ?? ""),
      ("Services", "\(node.services.count), in \(units.count) unit\(units.count == 1 ? "" : "s")"),
      ("Ports", servicePorts.isEmpty ? "" : "\(servicePorts.count) (\(open) of them open to other machines)"),
      (
        unratedUnits.isEmpty ? "Most exposed" : "Most exposed of the rated",
        worst.map { "\($0.name) (\(Self.score($0.exposure ?? 0)) of 10)" } ?? ""
      ),
      ("Not rated", unratedUnits.joined(separator: ", ")),
      ("Time zone", node.timeZone?.value ?? ""),
      ("Firewall", node.closesOtherPorts ? "closes the ports that no service declares" : ""),
      ("Repositories", node.repositories.map(\.name.value.description).joined(separator: ", ")),
      ("Secrets", "\(node.deliveries.count) (this page shows only their names)"),
    ]
    return facts.filter { !$0.1.isEmpty }.map { [.head($0.0), .words($0.1)] }
  }

  /// The units whose sandbox a package, a module or an image decides.
  private var unratedUnits: [String] {
    node.services.filter { $0.existingUnit != nil && $0.hasProcess || $0.container != nil }.map(\.unit)
  }

  var logins: [[HTML.Cell]] {
    ReleaseDescription(of: node).logins.map { [.code($0.user), .words($0.rights), .words($0.key)] }
  }

  var pathEntries: [[HTML.Cell]] {
    node.pathEntries.map { [.code($0.path.value.description), .words($0.summary)] }
  }

  /// The most exposed first.
  var exposures: [[HTML.Cell]] {
    let services = units.filter { $0.exposure != nil }
    return services.sorted { ($1.exposure ?? 0, $0.name) < ($0.exposure ?? 0, $1.name) }.map { unit in
      let tenths = unit.exposure ?? 0
      guard !runsPodman(unit.name) else {
        let text: String = "\(Self.score(tenths)) for Podman, which does not describe the container"
        return [.code(unit.name), .words(text)]
      }
      let text = "\(Self.score(tenths)) \(Self.word(tenths))"
      let score: HTML.Cell = tenths >= 50 ? .mark(text) : .words(text)
      return [.code(unit.name), score]
    }
  }

  private func runsPodman(_ unit: String) -> Bool {
    node.services.contains { service in
      service.container != nil
        && (service.unit == unit || service.tasks.contains { service.unitName(of: $0) + ".service" == unit })
    }
  }

  static func score(_ tenths: Int) -> String { "\(tenths / 10).\(tenths % 10)" }

  /// systemd's own words for scores (systemd-analyze, `security`).
  static func word(_ tenths: Int) -> String {
    switch tenths {
    case 100...: "DANGEROUS"
    case 90...: "UNSAFE"
    case 75...: "EXPOSED"
    case 50...: "MEDIUM"
    case 10...: "OK"
    case 1...: "SAFE"
    default: "PERFECT"
    }
  }

  /// What the tool hands on without understanding it: the first thing a reviewer wants to see.
  var rawWays: [[HTML.Cell]] {
    let directives = node.services.flatMap { service in
      service.rawDirectives.map { raw -> [HTML.Cell] in
        [
          .code(service.name.value.description), .code("[\(raw.section)]"), .mark(raw.key),
          .code(raw.value.value),
        ]
      }
    }
    return directives
      + node.ownModules.map { [HTML.Cell.words(""), .words(""), .mark("nix"), .code($0.path.value)] }
  }

  private static func start(of service: Service) -> String {
    let time: String = ", about \(service.start.estimate.value)"
    return switch service.kind {
    case .generated: service.start.kind.value.rawValue + time
    case .existing: "existing unit" + time
    case .container: "container" + time
    case .files: "only files and tasks"
    }
  }

  var services: [[HTML.Cell]] {
    node.services.map { service in
      [
        .code(service.name.value.description),
        service.isFilesOnly ? .words("none") : .code(service.startedUnit),
        .words(Self.start(of: service)),
        .words(
          service.dependencies.map {
            "\($0.strength.rawValue) \($0.service.value) \($0.point.rawValue)"
          }.joined(separator: ", ")),
        .words(health(service.health)),
      ]
    }
  }

  var ports: [[HTML.Cell]] {
    servicePorts.map { service, port, reach in
      [
        .code("\(port.transport.rawValue)/\(port.range)"),
        .words("\(service) \(port.name.value)"),
        .words(port.intendedCallers),
        .words(reach.callers),
        .words(reach.enforcer),
      ]
    }
  }

  var groups: [[HTML.Cell]] {
    node.memberships.map { membership in
      [
        .code(membership.group.name.value.description),
        .words(RunbookFacts.names(membership.group.voters.map(\.value.description))),
        .words("\(membership.group.majority) of \(membership.group.voters.count)"),
        .words(membership.votes ? "votes" : "joins"),
      ]
    }
  }

  var links: [[HTML.Cell]] {
    let unmanaged = node.unmanagedAddresses.map { item -> [HTML.Cell] in
      [
        .code(item.network.name.value.description), .words("configured by something else"),
        .words("\(item.address.value)/\(item.prefix) (\(item.network.name.value))"),
      ]
    }
    let managed = node.links.map { link -> [HTML.Cell] in
      [
        .code(link.name.value.description), .words(hardware(link.kind)),
        .words(
          (link.addresses.map { "\($0.address.value)/\($0.prefix) (\($0.network.name.value))" }
            + automatic(link))
            .joined(separator: ", ")),
      ]
    }
    return managed + unmanaged
  }

  var disk: [[HTML.Cell]] {
    guard let disk = node.disk else {
      return (node.ownDisks?.machineDisks ?? []).map { disk in
        [
          .code(disk.device.value.description),
          .words(disk.size.value.bytes == 0 ? "" : disk.size.value.description),
          .words(node.ownDisks?.file.value ?? ""), .words(""),
        ]
      }
    }
    let whole: [HTML.Cell] = [
      .code(disk.first.designation), .words(disk.size.value.description),
      .words("\(disk.layout.value.rawValue), \(disk.firmware.value.rawValue)"), .words(""),
    ]
    if disk.layout.value == .custom {
      let others = disk.others.map { other -> [HTML.Cell] in
        [.code(other.designation), .words(other.size.value.description), .words(""), .words("")]
      }
      return [whole] + others + disk.mountedVolumes.map(volume)
    }
    let boot: [HTML.Cell] = [
      .words("boot"), .words(disk.boot.value.description),
      .words(disk.firmware.value.hasUEFI ? "vfat" : ""), .words(""),
    ]
    let swap = disk.swap.map { swap -> [HTML.Cell] in
      let remarks = [swap.hibernates.value ? "hibernation" : nil, swap.isEncrypted.value ? "encrypted" : nil]
      return [
        .words("swap"), .words(swap.size.value.description),
        .words((["swap"] + remarks.compactMap { $0 }).joined(separator: ", ")), .words(""),
      ]
    }
    let others = disk.others.flatMap { other -> [[HTML.Cell]] in
      [
        [
          .code(other.designation), .words(other.size.value.description),
          .words(other.volumes.isEmpty ? "part of the layout" : "with volumes of its own"), .words(""),
        ]
      ] + other.volumes.map(volume)
    }
    return [whole, boot] + [swap].compactMap { $0 } + disk.volumes.map(volume) + others
  }

  private func volume(_ volume: DiskRequest.Volume) -> [HTML.Cell] {
    let size =
      switch volume.size.value {
      case .bytes(let bytes): bytes.description
      case .rest: "the rest"
      case .shared: "shared"
      case .allBut(let bytes): "all but \(bytes)"
      }
    return [
      .code(volume.name.value.description), .words(size), .words(volume.format.value),
      .code(volume.mountPoint.value),
    ]
  }

  var exceptions: [[HTML.Cell]] {
    node.services.flatMap { service in
      service.sandbox.exceptions.map { exception -> [HTML.Cell] in
        [
          .code(service.name.value.description), .code(exception.key),
          .code(exception.values.map(\.value).joined(separator: " ")),
          .words(exception.reason.value),
        ]
      }
    }
  }

  var secrets: [[HTML.Cell]] {
    node.deliveries.sorted { $0.path.value < $1.path.value }.map { delivery in
      [
        .code(delivery.path.value.description), .code(delivery.mode.description),
        .code(delivery.owner.description), .words(delivery.reference.summary),
      ]
    }
  }

  private func hardware(_ kind: Link.Kind) -> String {
    switch kind {
    case .ethernet(let address): "\(address.value)"
    case .named(let name): "interface \(name.value)"
    case .wired: "all wired cards"
    case .bond(let members, let mode):
      "bond \(mode.value) of \(members.map(\.value.description).joined(separator: ", "))"
    case .vlan(let id, let parent): "VLAN \(id.value) on \(parent.value)"
    case .bridge(let members):
      "bridge" + (members.isEmpty ? "" : " of " + members.map(\.value.description).joined(separator: ", "))
    case .unmanaged: "managed by the host"
    }
  }

  /// Who gives the addresses that the profile does not.
  private func automatic(_ link: Link) -> [String] {
    link.automatic.map { "\($0.method.value == .dhcp ? "DHCP" : "SLAAC") (\($0.network.name.value))" }
  }

  private func health(_ health: Health) -> String {
    let live = health.live.map { "live: \(summary($0))" }
    let ready = health.ready.map { probe in
      "ready: \(summary(probe))" + (probe.quorum.map { " (quorum of \($0))" } ?? "")
    }
    return [live, ready].compactMap { $0 }.joined(separator: "; ")
  }

  private func summary(_ probe: Health.Probe) -> String {
    switch probe.kind {
    case .tcp(let port): "tcp \(port.value)"
    case .http(let url, _, _, _): url.value
    case .dns(let port, let name, _): "dns \(name) on \(port.value)"
    case .command(let words): words.map(\.value).joined(separator: " ")
    }
  }
}
