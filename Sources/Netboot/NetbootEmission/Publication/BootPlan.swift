internal import Diagnostics
public import Digests
public import DiskGuard
public import FleetModel

/// A file of the store, named by its digest.
public struct StoredFile: Hashable, Sendable {
  /// What it is called in its folder: iPXE and firmware go by the ending.
  public var name: String
  /// The digest of its bytes.
  public var digest: SHA256Digest
  /// How many there are.
  public var size: Int

  /// Makes a file.
  public init(name: String, digest: SHA256Digest, size: Int) {
    self.name = name
    self.digest = digest
    self.size = size
  }

  /// Its path below the root: `store/sha256/AB/DIGEST/NAME`.
  public var path: String {
    let digits = digest.description
    return "store/sha256/\(digits.prefix(2))/\(digits)/\(name)"
  }
}

/// What a machine does when it boots from the network.
public enum BootState: Hashable, Sendable {
  /// Boots the image and reports; nothing may be wiped.
  case discover
  /// Boots the image, and may be wiped once for this nonce of 32 hexadecimal digits.
  case armed(nonce: String)
  /// Boots from its disk; the nonce that it was installed by, when there was one.
  case installed(nonce: String?)

  /// The word for it.
  public var word: String {
    switch self {
    case .discover: "discover"
    case .armed: "armed"
    case .installed: "installed"
    }
  }

  /// The nonce that lets the disk be wiped, while it does.
  public var armedNonce: String? {
    if case .armed(let nonce) = self { return nonce }
    return nil
  }

  /// The nonce, where there is one.
  public var nonce: String? {
    switch self {
    case .discover: nil
    case .armed(let nonce): nonce
    case .installed(let nonce): nonce
    }
  }
}

/// A node as the boot server knows it.
public struct BootMachine: Hashable, Sendable {
  /// A card and what DHCP gives it.
  public struct Card: Hashable, Sendable {
    /// Its address.
    public var mac: MACAddress
    /// The address it gets; `nil` where the network has none for it.
    public var address: IPAddress?
  }

  /// Its fleet.
  public var fleet: Name
  /// Its name there.
  public var node: Name
  /// What DHCP calls it.
  public var host: String
  /// In order of address.
  public var cards: [Card]
  /// The UUID that its firmware tells.
  public var uuid: SystemUUID?
  /// The serial number that its firmware tells.
  public var serial: String?
  /// The kernel's words without those of `initrd=` and the nonce.
  public var words: [String]
  /// The kernel.
  public var kernel: StoredFile
  /// With the names that the script calls them by, in the order loaded.
  public var initrds: [(name: String, file: StoredFile)]
  /// What it does.
  public var state: BootState

  /// A disk that the machine's profile has.
  public struct Disk: Hashable, Sendable {
    public var device: String
    public var serial: String?
    public var bytes: Int
    public var isKept: Bool = false
  }

  /// The disks that an order to wipe is about, the first first; empty in roots of former versions.
  public var disks: [Disk] = []
  /// Orders that its disk may have been wiped for before, the newest last: the first 16 digits of a nonce or of an
  /// installation's own number, and a hyphen where that installation had not ended as far as anybody knows.
  var former: [String] = []
  /// The number of the installation that it boots from its disk by.
  var installation: String?
  /// What its disk had on it when the machine last reported.
  var reported: DiskMark?

  /// When it was armed, in seconds since 1970.
  public internal(set) var armedAt: Int?
  /// What its order allows, while it is armed.
  public var terms = WipeTerms()
  /// Whether its image can tell that a further disk is blank, which those of 0.2.0 and earlier cannot.
  public var probesDisks = false
  /// What `uname -r` says in the built-in image; `nil` for other images, and for those of former versions.
  public var kernelVersion: String?
  /// The drivers and firmware files that its profile asked for; `nil` in roots of former versions.
  public var drivers: String?
  /// What it installs by itself while it is armed: `install.cpio`, then the files that this names by digest.
  public var system: [StoredFile] = []

  /// `FLEET/NODE`.
  public var identity: String { "\(fleet)/\(node)" }

  /// A unified kernel image, for firmware that fetches by HTTP.
  public struct Unified: Hashable, Sendable {
    /// The nonce on its command line; `nil` for one that may wipe nothing.
    public var nonce: String?
    /// What it was made of: the same makes no other, although a signature holds a time.
    public var source: SHA256Digest
    /// The program.
    public var file: StoredFile

    /// Makes one.
    public init(nonce: String?, source: SHA256Digest, file: StoredFile) {
      self.nonce = nonce
      self.source = source
      self.file = file
    }
  }

  /// The boot server's address, where DHCP does not say it.
  var reportsTo: String?

  /// Whether UEFI that boots by PXE starts it by the signed shim and GRUB, and not by iPXE.
  public var bootsByGRUB = false

  /// Its unified images: one without a nonce, and one for the nonce it is armed with. Empty where iPXE boots it.
  public var unified: [Unified] = []

  /// The one that it boots as it is; `nil` where it boots from its disk, or by iPXE.
  public var unifiedImage: StoredFile? {
    if case .installed = state { return nil }
    return unified.first { $0.nonce == state.armedNonce }?.file
  }

  /// The whole command line of the kernel, as a machine with BIOS shows it in /proc/cmdline.
  public var commandLine: String {
    (initrds.map { "initrd=\($0.name)" } + wordsWithNonce).joined(separator: " ")
  }

  /// The kernel's words without those of `initrd=`.
  var wordsWithNonce: [String] {
    words + (reportsTo.map { ["imagegen.server=\($0)"] } ?? []) + orderWords(nonce: state.armedNonce)
  }

  /// The words that let its disk be wiped: the nonce, and what its disk may have from before. A disk with anything else was
  /// installed since, by another server or by a later state of this root.
  public func orderWords(nonce: String?) -> [String] {
    guard let nonce else { return [] }
    let known = former.filter { !$0.hasPrefix(nonce.prefix(16)) }
    return ["imagegen.nonce=\(nonce)"]
      + (known.isEmpty ? [] : ["imagegen.former=" + known.joined(separator: ",")])
      + terms.words + system.prefix(1).map { "imagegen.install=\($0.digest)" }
  }

  public static func == (left: BootMachine, right: BootMachine) -> Bool {
    left.fleet == right.fleet && left.node == right.node && left.host == right.host
      && left.cards == right.cards && left.uuid == right.uuid && left.serial == right.serial
      && left.words == right.words && left.kernel == right.kernel && left.state == right.state
      && left.unified == right.unified && left.bootsByGRUB == right.bootsByGRUB
      && left.reportsTo == right.reportsTo && left.disks == right.disks && left.former == right.former
      && left.reported == right.reported && left.installation == right.installation
      && left.armedAt == right.armedAt && left.kernelVersion == right.kernelVersion
      && left.system == right.system && left.drivers == right.drivers && left.terms == right.terms
      && left.probesDisks == right.probesDisks
      && left.initrds.elementsEqual(right.initrds) { $0 == $1 }
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(fleet)
    hasher.combine(node)
  }
}

/// Addresses that DHCP serves.
public struct BootSubnet: Hashable, Sendable {
  /// The block, IPv4.
  public var block: AddressBlock
  /// The router.
  public var gateway: IPAddress?
  /// Resolvers, in order.
  public var dns: [IPAddress]

  /// Makes a subnet.
  public init(block: AddressBlock, gateway: IPAddress?, dns: [IPAddress]) {
    self.block = block
    self.gateway = gateway
    self.dns = dns
  }
}

/// Everything that a boot server serves: what is published is a view of this, and `manifest.json` holds it, so that a
/// state can be changed, or a former plan served again, without the profiles.
public struct BootPlan: Sendable {
  /// In order of fleet and name.
  public var machines: [BootMachine]
  /// In order of block.
  public var subnets: [BootSubnet]
  /// Programs that firmware loads first, by their name below `tftp/`.
  public var loaders: [String: StoredFile]
  /// The server's address, for firmware that boots by HTTP: it takes nothing but whole addresses.
  public var server: String?

  /// Whether another server gives machines their addresses, and this one says what to boot alone.
  public private(set) var isProxy = false

  /// Where machines without a profile get addresses; none get an answer if it is empty.
  public var discovery: [DiscoveryRange] = []

  /// Whether UEFI HTTP boot has programs for single machines.
  var hasUnified: Bool { !isProxy && server != nil && machines.contains { !$0.unified.isEmpty } }

  /// Makes an empty plan.
  public init() {
    machines = []
    subnets = []
    loaders = [:]
  }

  /// Where a machine is among the machines, or would be.
  private func place(of node: Name, in fleet: Name) -> Int {
    machines.partitioningIndex { ($0.fleet, $0.node) >= (fleet, node) }
  }

  public func index(of node: Name, in fleet: Name) -> Int? {
    let index = place(of: node, in: fleet)
    return index < machines.count && machines[index].node == node && machines[index].fleet == fleet
      ? index : nil
  }

  public func machine(_ node: Name, in fleet: Name) -> BootMachine? {
    index(of: node, in: fleet).map { machines[$0] }
  }

  /// Puts a machine in the place of the one of its name, whose state stays.
  public mutating func put(_ machine: BootMachine) {
    var machine = machine
    if let index = index(of: machine.node, in: machine.fleet) {
      machine.takeHistory(of: machines[index])
      machines[index] = machine
    } else {
      machines.insert(machine, at: place(of: machine.node, in: machine.fleet))
    }
  }

  /// Removes machines, and the subnets in which no other has an address; returns their names.
  public mutating func retire(where isRetired: (BootMachine) -> Bool) -> [String] {
    let names = machines.filter(isRetired).map(\.identity)
    machines.removeAll(where: isRetired)
    let addresses = machines.flatMap { $0.cards.compactMap(\.address) }
    let discovery = discovery
    subnets.removeAll { subnet in
      !addresses.contains(where: subnet.block.contains) && !discovery.contains { $0.isInside(subnet) }
    }
    return names
  }

  /// Says who gives addresses. Where that is another server, machines are told by their command line where to report.
  public mutating func set(isProxy: Bool) {
    self.isProxy = isProxy
    for index in machines.indices { machines[index].reportsTo = isProxy ? serverInURL : nil }
  }

  /// Whether machines reach the server over IPv6, which needs another DHCP server.
  public var isIPv6: Bool { server.flatMap(IPAddress.init)?.width == 128 }

  private var serverInURL: String? { server.map { isIPv6 ? "[\($0)]" : $0 } }

  /// Places of machines whose files are what they were by a former plan.
  ///
  /// - Parameter named: Machines whose files are made again, whether they changed or not.
  public func unchanged(since former: BootPlan, except named: [BootMachine] = []) -> Set<Int> {
    guard former.loaders == loaders, former.subnets == subnets, former.server == server,
      former.isProxy == isProxy
    else { return [] }
    let named = Set(named.map(\.fileName))
    var places: Set<Int> = []
    // Both are in order.
    var rest = former.machines[...]
    for (place, machine) in machines.enumerated() {
      rest = rest.drop { ($0.fleet, $0.node) < (machine.fleet, machine.node) }
      if rest.first == machine, !named.contains(machine.fileName) { places.insert(place) }
    }
    return places
  }

  /// Every file of the store that the plan needs, each once, in order of path.
  public var files: [StoredFile] {
    var files = Set(loaders.values)
    for machine in machines {
      files.insert(machine.kernel)
      files.formUnion(machine.initrds.map(\.file))
      files.formUnion(machine.unified.map(\.file))
      files.formUnion(machine.system)
    }
    // In order of path: it starts with the digest.
    return files.sorted { ($0.digest, $0.name) < ($1.digest, $1.name) }
  }
}

extension BootMachine {
  /// The machine of a node, not armed; `nil` when it has no card to boot from.
  public init?(
    _ node: Node, kernel: StoredFile, initrds: [(name: String, file: StoredFile)],
    commandLine: KernelCommandLine
  ) {
    let cards = node.cards.map { card in
      Card(
        mac: card.address.value,
        address: node.addresses.first {
          $0.network.name.value == card.network && $0.address.value.width == 32
        }?.address.value)
    }
    guard !cards.isEmpty else { return nil }
    self.init(
      fleet: node.fleet, node: node.name.value, host: node.hostName.value.description,
      cards: cards.sorted { $0.mac < $1.mac }, words: commandLine.words, kernel: kernel, initrds: initrds,
      state: .discover)
    uuid = node.netboot.uuid?.value
    serial = node.netboot.serial?.value
    disks = Self.disks(of: node)
  }

  /// Whether a profile still describes these disks and network cards.
  public func hasHardware(of node: Node) -> Bool {
    disks == Self.disks(of: node) && cards.map(\.mac) == node.macAddresses.map(\.value).sorted()
  }

  private static func disks(of node: Node) -> [Disk] {
    node.machineDisks.map { disk in
      Disk(
        device: disk.device.value.description, serial: disk.expectedSerial,
        bytes: Int(clamping: disk.size.value.bytes), isKept: disk.keep != nil)
    }
  }
}

extension BootSubnet {
  /// The IPv4 networks that a node's cards are on.
  public static func all(of node: Node) -> [BootSubnet] {
    let networks = Set(node.cards.compactMap(\.network))
    return node.addresses.map(\.network).filter { networks.contains($0.name.value) }.compactMap(
      BootSubnet.init)
  }

  /// `nil` for a network without an IPv4 block.
  init?(_ network: Network) {
    guard let block = network.block?.value, block.base.width == 32 else { return nil }
    self.init(
      block: block, gateway: network.gateway?.value, dns: network.dns.map(\.value).filter { $0.width == 32 })
  }
}
