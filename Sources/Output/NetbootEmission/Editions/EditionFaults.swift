internal import FleetModel

/// What a root checks in an edition that it is sent. Its texts go into scripts, paths and dnsmasq's configuration.
extension Edition {
  /// Why no profile could have led to it.
  public var fault: String? {
    if machines.isEmpty, discoveryImage == nil { return "a machine is missing" }
    if Set(machines.map(\.identity)).count != machines.count { return "it has a machine twice" }
    if !proofs.isEmpty, proofs.count != machines.count {
      return "it does not name a firmware for each machine"
    }
    if let server, IPAddress(server) == nil, !server.isPlain(and: ":") {
      return "\(server.debugDescription) is not a server's address"
    }
    if let httpPort, !(1...65535).contains(httpPort) { return "\(httpPort) is not a port" }
    if let file = files.first(where: { !$0.name.isPlain() }) {
      return "\(file.name.debugDescription) is not a file name"
    }
    let known: [String] =
      DHCPFiles.kinds.map(\.loader) + [GRUBTree.shim, GRUBTree.program, GRUBTree.mokManager]
    if let name = loaders.keys.first(where: { !known.contains($0) }) { return "\(name) is not a boot loader" }
    let addresses: [IPAddress?] =
      subnets.flatMap { [$0.block.base, $0.gateway] + $0.dns } + machines.flatMap(\.cards).map(\.address)
    if (addresses + (interfaces ?? [])).contains(where: { $0?.width == 128 }) {
      return "DHCP cannot serve an IPv6 address"
    }
    return machines.lazy.compactMap { machine in machine.fault.map { "\(machine.identity) \($0)" } }.first
  }
}

extension BootMachine {
  fileprivate var fault: String? {
    if self != content { return "comes with a state" }
    if cards.isEmpty { return "has no network card" }
    if let name = ([host] + initrds.map(\.name)).first(where: { !$0.isPlain() }) {
      return "has \(name.debugDescription) as a name"
    }
    let texts: [String?] = [serial, kernelVersion, drivers] + disks.flatMap { [$0.device, $0.serial] }
    if serial?.contains("/") == true
      || texts.contains(where: { $0?.utf8.contains { $0 < 32 || $0 == 127 } == true })
    {
      return "has a serial number, device or version with a character that is not allowed"
    }
    if commandLine.utf8.count > KernelCommandLine.limit { return "has too long a command line" }
    let own: [String] = ["imagegen.fleet=\(fleet)", "imagegen.node=\(node)"]
    return words.first { word in
      KernelCommandLine.fault(of: word) != nil || bootsByGRUB && !GRUBTree.keeps(word)
        || ["imagegen.", "initrd="].contains(where: word.hasPrefix) && !own.contains(word)
    }.map { "may not have \($0.debugDescription) on its command line" }
  }
}

extension String {
  fileprivate func isPlain(and more: String = "") -> Bool {
    let isAlphanumeric: (Character) -> Bool = { $0.isASCII && ($0.isLetter || $0.isNumber) }
    return utf8.count <= 253 && first.map(isAlphanumeric) == true
      && allSatisfy { isAlphanumeric($0) || ("._-" + more).contains($0) }
  }
}
