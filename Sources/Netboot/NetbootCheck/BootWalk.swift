internal import Diagnostics
public import FleetModel

/// How a machine's firmware boots from the network.
public enum Firmware: String, CaseIterable, Sendable {
  /// PXE with BIOS.
  case bios
  /// PXE with UEFI of 64 bits.
  case uefi
  /// UEFI of 64 bits that fetches by HTTP.
  case uefiHTTP = "uefi-http"
  /// A card whose own program is iPXE, with BIOS: QEMU's.
  case ipxe

  var architecture: Int {
    switch self {
    case .bios, .ipxe: 0
    case .uefi: 7
    case .uefiHTTP: 16
    }
  }

  /// Returns the code that it sends in option 93 on a processor, or `nil` if that has no such firmware.
  func clientArchitecture(on processor: Architecture) -> Int? {
    processor == .x86_64 ? architecture : self == .uefi ? 11 : self == .uefiHTTP ? 19 : nil
  }

  var platform: String { self == .bios || self == .ipxe ? "pcbios" : "efi" }
}

/// A tree and what its DHCP server makes of it, read once for any number of boots.
public struct BootServer: Sendable {
  let tree: PublishedTree
  let dhcp: DHCPConfiguration?
  let machines: [KnownMachine]
  /// The DHCP tags of each known card.
  let tags: [String: Set<String>]
  /// The addresses that DHCP has for known cards.
  let addresses: [String: String]
  /// Scripts that were read before, by their path.
  let scripts: [String: ChainScript]

  /// Reads the configuration of a tree.
  public init(_ tree: PublishedTree) { self.init(tree, scripts: [:]) }

  init(_ tree: PublishedTree, scripts: [String: ChainScript]) {
    self.tree = tree
    self.scripts = scripts
    // With `--dhcp external`, the lines for the site's server say what a machine boots.
    let directory = "\(tree.generation)/dhcp"
    var dhcp = tree.texts[directory + "/dnsmasq.conf"].map {
      DHCPConfiguration(tree.texts[directory + "/site-dnsmasq.conf"] ?? $0)
    }
    for path in tree.names(below: "dhcp/opts.d", ending: "") {
      if let options = tree.texts[path] { dhcp?.add(options: options) }
    }
    self.dhcp = dhcp
    machines = KnownMachine.all(in: tree, dhcp)
    tags = Dictionary(machines.flatMap { machine in machine.macs.map { ($0, machine.tags) } }) { first, _ in
      first
    }
    let leases = machines.flatMap { machine in
      machine.macs.compactMap { mac in machine.address.map { (mac, $0) } }
    }
    addresses = Dictionary(leases) { first, _ in first }
  }

  /// The card that a machine boots from, by its host name, its `FLEET-NODE` or the card's own address.
  public func mac(of name: String) -> String? {
    if tags[name.lowercased()] != nil { return name.lowercased() }
    return machines.first { $0.name == name || $0.file == name }?.macs.first
  }

  /// Host names of all machines, in order.
  public var names: [String] { Set(machines.map(\.name)).sorted() }
}

/// A boot from the network, played: DHCP, TFTP, HTTP, iPXE.
public struct BootWalk: Sendable {
  /// What is asked for, in order.
  public let fetches: [ChainFetch]
  /// How it ends.
  public let end: ChainEnd

  /// Programs that take a machine from firmware to iPXE, by how their names begin.
  private static let loaders = ["undionly", "snponly", "ipxe"]

  /// Plays a boot.
  ///
  /// - Parameters:
  ///   - mac: The address of the card, with colons.
  ///   - uuid: What its firmware tells; nothing unless said.
  ///   - serial: The machine's serial number, as well.
  ///   - fails: Whether a fetch fails, by its number from 0 and its path; none unless said.
  public init(
    _ server: BootServer, firmware: Firmware, processor: Architecture = .x86_64, mac: String,
    uuid: String = "", serial: String = "", fails: (Int, String) -> Bool = { _, _ in false }
  ) {
    var fetches: [ChainFetch] = []
    end = withoutActuallyEscaping(fails) { fails in
      Self.walk(
        server, firmware, on: processor, mac.lowercased(), ["uuid": uuid.lowercased(), "serial": serial],
        fails, &fetches)
    }
    self.fetches = fetches
  }

  /// Makes the boot of a machine whose first request gets no answer.
  public init(unansweredBecause reason: String) {
    fetches = []
    end = .stuck(reason)
  }

  /// Bytes that all fetches come to.
  public var bytes: Int { fetches.reduce(0) { $0 + ($1.bytes ?? 0) } }

  /// Milliseconds that so many machines need to fetch it all at once from one server of so many bits a second.
  public func milliseconds(machines: Int, bitsPerSecond: Int) -> Int {
    let (bits, overflow) = (bytes * 8).multipliedReportingOverflow(by: max(machines, 1))
    return overflow ? Int.max : bits / max(bitsPerSecond / 1000, 1)
  }

  private static func walk(
    _ server: BootServer, _ firmware: Firmware, on processor: Architecture, _ mac: String,
    _ numbers: [String: String],
    _ fails: @escaping (Int, String) -> Bool, _ fetches: inout [ChainFetch]
  ) -> ChainEnd {
    guard server.tags[mac] != nil || server.dhcp?.answersUnknown != false else {
      return .stuck("DHCP has no entry for \(mac)")
    }
    switch start(server, firmware, on: processor, server.tags[mac] ?? [], fails, &fetches) {
    case .end(let end): return end
    case .script(let path, let network):
      var run = ScriptRun(
        machine: settings(firmware, mac, numbers), server: server, network: network, fetches: fetches,
        fails: fails)
      let end = run.run(path)
      fetches = run.fetches
      return run.obstacle.map { .stuck("\(path) \($0)") } ?? end
    case .grub:
      var run = GRUBRun(mac: mac, server: server, fetches: fetches, fails: fails)
      let end = run.run()
      fetches = run.fetches
      return end
    }
  }

  /// What firmware and DHCP come to, whatever the machine.
  private enum Start {
    case script(String, ScriptRun.Network)
    /// The shim has started GRUB.
    case grub
    case end(ChainEnd)
  }

  /// The script that a firmware comes to, and in which state; `nil` where it comes to none.
  static func firstScript(_ server: BootServer, _ firmware: Firmware) -> String? {
    var fetches: [ChainFetch] = []
    guard
      case .script(let path, let network) = start(
        server, firmware, on: .x86_64, [], { _, _ in false }, &fetches)
    else {
      return nil
    }
    return "\(path) \(network)"
  }

  private static func start(
    _ server: BootServer, _ firmware: Firmware, on processor: Architecture, _ tags: Set<String>,
    _ fails: (Int, String) -> Bool,
    _ fetches: inout [ChainFetch]
  ) -> Start {
    guard let dhcp = server.dhcp else { return .end(.stuck("dnsmasq.conf is missing")) }
    guard let architecture = firmware.clientArchitecture(on: processor) else {
      return .end(.stuck("an \(processor.rawValue) machine has only UEFI"))
    }
    let tree = server.tree
    func fetch(_ path: String, isHTTP: Bool) -> Bool {
      let size = fails(fetches.count, path) ? nil : tree.size(of: path)
      fetches.append(ChainFetch(scheme: isHTTP ? "http" : "tftp", path: path, bytes: size))
      return size != nil
    }
    if dhcp.isOff {
      let entry: String = "current/http/boot.ipxe"
      return fetch(entry, isHTTP: true)
        ? .script(entry, ScriptRun.Network()) : .end(.stuck("\(entry) does not exist"))
    }
    var client = DHCPConfiguration.Client(
      architecture: architecture, isIPXE: firmware == .ipxe, tags: tags)
    while true {
      guard let boot = dhcp.boot(for: client) else {
        let isMute = dhcp.isProxy && firmware == .uefiHTTP
        return .end(
          .stuck(isMute ? "with --dhcp proxy, UEFI HTTP boot gets no answer" : "DHCP offers no boot file")
        )
      }
      guard let path = boot.path else { return .end(.stuck("DHCP offers \(boot.name)")) }
      guard fetch(path, isHTTP: boot.isHTTP) else { return .end(.stuck("\(path) does not exist")) }
      let name = path.pieces(at: "/").last ?? ""
      if name.hasPrefix("shim") {
        // The shim asks for it beside itself; what it asks for in vain, as GRUB does, are lists that need not be there.
        let program = path.dropLast(name.count) + "grubx64.efi"
        guard fetch(String(program), isHTTP: boot.isHTTP) else {
          return .end(.stuck("\(program) does not exist"))
        }
        if boot.isHTTP { return .end(.stuck("the signed GRUB does not support HTTP")) }
        return dhcp.isProxy
          ? .end(.stuck("with --dhcp proxy, the signed GRUB cannot find its script"))
          : .grub
      }
      // A unified image has its command line in itself.
      if path.hasPrefix("\(tree.generation)/efi/") {
        return .end(.boot(kernel: path, commandLine: "", initrds: []))
      }
      if loaders.contains(where: name.hasPrefix), !name.hasSuffix(".ipxe") {
        let beside: String = path.dropLast(name.count) + "autoexec.ipxe"
        if tree.selfStarting.contains(tree.path(path)), fetch(beside, isHTTP: boot.isHTTP) {
          return .script(beside, ScriptRun.Network(isOpen: false, knowsServer: !boot.isHTTP))
        }
        // iPXE asks DHCP again, as itself.
        guard !client.isIPXE else { return .end(.stuck("iPXE loads \(name) again and again")) }
        client.isIPXE = true
        // Whatever fetched it, iPXE for UEFI asks as UEFI by PXE.
        if firmware == .uefiHTTP { client.architecture = Firmware.uefi.clientArchitecture(on: processor) }
        continue
      }
      return .script(path, ScriptRun.Network())
    }
  }

  private static func settings(
    _ firmware: Firmware, _ mac: String, _ numbers: [String: String]
  ) -> [String: String] {
    let hyphened = mac.pieces(at: ":").joined(separator: "-")
    return [
      "platform": firmware.platform, "buildarch": firmware.platform == "efi" ? "x86_64" : "i386", "mac": mac,
      "net0/mac": mac, "netX/mac": mac, "mac:hexhyp": hyphened, "net0/mac:hexhyp": hyphened,
      "netX/mac:hexhyp": hyphened, "uuid": numbers["uuid"] ?? "", "serial": numbers["serial"] ?? "",
      // What a profile may say as a serial number is its own URI.
      "serial:uristring": numbers["serial"] ?? "", "product": "", "errno": "0",
    ]
  }
}
