internal import Artifacts
internal import Diagnostics
public import FleetModel
public import NodeDescriptions

extension ReleaseDescription {
  /// Describes the release that imagegen generates for a node.
  public init(of node: Node) {
    let logins =
      node.target.isNixOS
      ? node.nixOSLogins + node.access.users.map(\.login) : node.outputs.contains(.files) ? node.logins : []
    self.init(
      ports: PortTable(of: node),
      logins: logins.flatMap { login in
        let groups = node.access.users.first { $0.name.value == login.name.value }?.groupNames
        return Set(login.keys.map { LoginKey($0.value).label }).sorted().map {
          Login(user: login.name.value.description, key: $0, groups: groups)
        }
      },
      services: node.services.map(\.name.value.description).sorted())
  }
}

extension PortTable {
  fileprivate init(of node: Node) {
    let declared = node.services.flatMap { service in service.ports.map { Entry($0, of: service, on: node) } }
    guard node.target.isNixOS else {
      self.init(declared, hostPorts: node.sshPorts, closesOtherPorts: node.closesOtherPorts)
      return
    }
    // NixOS opens the ports of sshd itself, unless a service restricts them.
    let restricted = node.restrictsSSHOnNixOS ? node.restrictedSSHPorts.map(\.range.numbers) : []
    let callers: Callers = node.firewall?.value == .modules ? .chosenByModules : .everyone
    let open = node.sshPorts.map { $0...$0 }.filter { !restricted.contains($0) }.map {
      Entry(PortSet.Member(transport: "tcp", numbers: $0), callers: callers)
    }
    self.init(declared + open, closesOtherPorts: node.closesOtherPorts)
  }
}

extension PortTable.Entry {
  fileprivate init(_ port: Port, of service: Service, on node: Node) {
    let lifetime: PortTable.Lifetime =
      service.existingUnit != nil || service.isFilesOnly
      ? .host : port.isBoundByProfile ? .declaration : .service
    self.init(
      PortSet.Member(port),
      callers: node.callers(of: port), service: service.name.value.description,
      isFiltered: node.enforcement(of: port) == .firewall && !(port.isForClients && port.network == nil),
      lifetime: lifetime)
  }
}

extension Node {
  /// The accounts of a NixOS node that have keys and can become root, beginning with root.
  ///
  /// Root has the operator's keys even if another account deploys, because nixos-anywhere and recovery log in as root.
  public var nixOSLogins: [Admin] {
    let root = Admin(name: Sourced(.root, access.user.origin), keys: access.authorizedKeys)
    let deployer = access.user.value
    let others = access.admins.filter { $0.name.value != deployer }
    guard deployer != .root else { return [root] + others }
    let ownKeys = access.admins.filter { $0.name.value == deployer }.flatMap(\.keys)
    return [root, Admin(name: access.user, keys: access.authorizedKeys + ownKeys)] + others
  }
}
