internal import FleetModel

/// What a generation is made of.
public struct BootFiles: Sendable {
  /// Paths below the generation with their texts, in order of path.
  public var texts: [(path: String, text: String)]
  /// Paths below the generation of files of the store.
  public var links: [(path: String, file: StoredFile)]
  /// Paths below the generation of texts that the generation that serves has as they are, and what makes them.
  public var kept: [(path: String, text: @Sendable () -> String)] = []
}

/// The files of a generation, as text: `http/`, `tftp/`, `dhcp/`. Everything that is fetched over the network is named
/// relative to what named it, so that any server can serve the tree.
public enum BootTree {
  /// The tree of a plan.
  ///
  /// - Parameters:
  ///   - number: The generation's number: the dispatcher sends every machine into it, so that no boot sees two.
  ///   - root: Where the tree lies on the boot server, for DHCP's and HTTP's configuration.
  ///   - unchanged: Places of machines whose files are as they are in the generation that serves.
  public static func files(
    of plan: BootPlan, number: Int, root: String, unchanged: Set<Int> = []
  ) -> BootFiles {
    files(of: plan, number: number, root: root, unchanged: unchanged, else: .disk)
  }

  private static func files(
    of plan: BootPlan, number: Int, root: String, unchanged: Set<Int>, else resort: LastResort
  ) -> BootFiles {
    let others: String = discovery(in: plan) ?? unknown + "sleep 60\n"
    var kept: [(path: String, text: @Sendable () -> String)] = []
    var texts: [(path: String, text: String)] = [
      ("http/boot.ipxe", dispatcher(of: plan, folder: folder(of: number)) + LastResort.ipxeToDisk),
      ("http/unknown.ipxe", others + LastResort.disk.ipxe),
      ("tftp/\(firstScript)", firstScriptText(of: plan)),
      ("dhcp/nginx.conf", ServerPaths(root: root).nginx(for: plan)),
      ("dhcp/dnsmasq-portable.conf", DHCPFiles.configuration(of: plan, root: nil)),
      ("dhcp/nginx-portable.conf", ServerPaths.locations),
    ]
    texts += dhcpConfigurations(of: plan, root: root)
    if plan.loaders[GRUBTree.shim] != nil { texts.append(GRUBTree.first(else: resort)) }
    let uuids: Set<SystemUUID> = Set(plan.machines.compactMap(\.uuid))
    for (place, machine) in plan.machines.enumerated() {
      let name = machine.fileName
      // Firmware may tell it in the other byte order. That is no part of a boot test's name.
      if let other = machine.uuid?.swapped, !uuids.contains(other), resort == .disk {
        texts.append(("http/uuid/\(other).ipxe", MachineScript(machine).text(else: resort)))
      }
      if unchanged.contains(place) {
        kept += machine.scripts.map { ($0, { MachineScript(machine).text(else: resort) }) }
        kept += machine.scriptsOfGRUB.map { ($0, { GRUBTree.script(of: machine, else: resort) }) }
        kept.append((machine.hostsFile, { DHCPFiles.hosts(of: machine, mode: plan.dhcp) }))
      } else {
        let script = MachineScript(machine).text(else: resort)
        texts += machine.scripts.map { ($0, script) }
        texts += machine.scriptsOfGRUB.map { ($0, GRUBTree.script(of: machine, else: resort)) }
        texts.append((machine.hostsFile, DHCPFiles.hosts(of: machine, mode: plan.dhcp)))
      }
      if let server = plan.httpBootServer, machine.unifiedImage != nil {
        let uri = "http://\(server)/generations/\(folder(of: number))/efi/\(name).efi"
        texts.append(("dhcp/opts.d/\(name)", DHCPFiles.options(of: machine, uri: uri)))
      }
    }
    texts += plan.unpublishedCards.map { ($0.mac.script, MachineScript.local("formerly=\($0.node)")) }
    var links = plan.loaders.sorted { $0.key < $1.key }.map { (path: "tftp/\($0.key)", file: $0.value) }
    for machine in plan.machines {
      if let file = machine.unifiedImage { links.append(("efi/\(machine.fileName).efi", file)) }
    }
    return BootFiles(texts: texts.sorted { $0.path < $1.path }, links: links, kept: kept)
  }

  /// Returns only the files that decide which cards get an answer from DHCP.
  public static func dhcpFiles(of plan: BootPlan) -> BootFiles {
    let hosts = plan.machines.map { ($0.hostsFile, DHCPFiles.hosts(of: $0, mode: plan.dhcp)) }
    return BootFiles(texts: dhcpConfigurations(of: plan, root: "") + hosts, links: [])
  }

  private static func dhcpConfigurations(of plan: BootPlan, root: String) -> [(path: String, text: String)] {
    let own = [("dhcp/dnsmasq.conf", DHCPFiles.configuration(of: plan, root: root))]
    guard let lines = SiteDHCPLines(for: plan) else { return own }
    return own + [(SiteDHCPLines.dnsmasqPath, lines.dnsmasq), (SiteDHCPLines.keaPath, lines.kea)]
  }

  /// The name of a generation's folder: eight digits, so that names sort as numbers do.
  public static func folder(of number: Int) -> String {
    String(repeating: "0", count: max(0, 8 - String(number).count)) + String(number)
  }

  /// What iPXE runs first, below `tftp/`.
  public static let firstScript = "autoexec.ipxe"

  /// From here on all is HTTP, in one generation. Where another server gives the addresses, it is that one's address that
  /// iPXE has as the next server's.
  ///
  /// Debian 13's iPXE for UEFI runs a file of this name by itself, before it opens a card, and after UEFI HTTP boot without
  /// a next server. `netX` is the card that was opened last, so no other is opened if there is one. The first `set`
  /// after the card has opened makes iPXE resolve relative paths at the next server, so it must come before `chain`.
  private static func firstScriptText(of plan: BootPlan) -> String {
    let server: String = plan.dhcp == .proxy ? "${proxydhcp/dhcp-server}" : "${next-server}"
    return """
      #!ipxe
      ifopen netX || ifopen ||
      set tries:int32 0
      isset \(server) && goto fetch ||
      :ask
      dhcp netX ||
      :fetch
      chain --replace --autofree http://\(server)\(plan.portSuffix)/current/http/boot.ipxe ||
      echo IMAGEGEN-FAIL stage=first errno=${errno}
      inc tries
      iseq ${tries} \(BootScript.tries) && goto disk ||
      sleep 3
      goto ask
      :disk
      \(LastResort.ipxeToDisk)
      """
  }

  /// Sends a machine to its script in this very generation: by the address of the card it boots from, else by what its
  /// firmware tells. Which of a machine's cards boots is up to cables; boards that are put into another machine keep
  /// their cards, and so the address goes first.
  private static func dispatcher(of plan: BootPlan, folder: String) -> String {
    var others = ""
    if plan.machines.contains(where: { $0.uuid != nil }) {
      others += "chain --replace --autofree ${g}/uuid/${uuid}.ipxe ||\n"
    }
    if plan.machines.contains(where: { $0.serial != nil }) {
      others += "chain --replace --autofree ${g}/serial/${serial:uristring}.ipxe ||\n"
    }
    return """
      #!ipxe
      set g ../../generations/\(folder)/http
      echo IMAGEGEN-DISPATCH generation=\(folder) mac=${netX/mac:hexhyp} platform=${platform}
      chain --replace --autofree ${g}/mac/${netX/mac:hexhyp}.ipxe ||
      \(others)chain --replace --autofree ${g}/unknown.ipxe ||
      echo IMAGEGEN-FAIL stage=dispatch errno=${errno}

      """
  }

  /// The texts that name a boot test. What only leads a machine to its own script, and what follows a failure, counts
  /// as 0.1.0 wrote it, so that stored tests stay valid when that changes.
  public static func testedTexts(of plan: BootPlan) -> [(path: String, text: String)] {
    let restart: String = "sleep 30\nreboot\n"
    let fixed: [String: String] = [
      "http/boot.ipxe": dispatcher(of: plan, folder: folder(of: 0)) + restart,
      "http/unknown.ipxe": unknown + "sleep 300\nreboot\n",
      "tftp/\(firstScript)": """
      #!ipxe
      chain --replace --autofree http://${next-server}/current/http/boot.ipxe ||
      echo IMAGEGEN-FAIL stage=first errno=${errno}
      \(restart)
      """,
    ]
    return files(of: plan, number: 0, root: "", unchanged: [], else: .restart).texts.map {
      ($0.path, fixed[$0.path] ?? $0.text)
    }
  }

  /// Whether dnsmasq must be restarted: SIGHUP reads the files of single machines again, but not its configuration.
  public static func needsRestart(from former: BootPlan, to plan: BootPlan) -> Bool {
    DHCPFiles.configuration(of: former, root: "") != DHCPFiles.configuration(of: plan, root: "")
  }

  /// dnsmasq's configuration for a root in this directory.
  public static func dnsmasq(of plan: BootPlan, root: String) -> String {
    DHCPFiles.configuration(of: plan, root: root)
  }

  private static func discovery(in plan: BootPlan) -> String? {
    guard let image = plan.imageOfUnknown else { return nil }
    let server = plan.reportAddress(for: nil).map { ["imagegen.server=\($0)"] } ?? []
    return BootScript.tried(
      node: "unknown", state: BootState.discover.rawValue, setup: ["set s ../../../store/sha256"],
      kernel: image.kernel.uri,
      words: ["console=ttyS0,115200", "console=tty0", "panic=30"] + server,
      initrds: [("base", image.base.uri)])
  }

  /// For machines that no profile knows: says what a profile needs.
  private static let unknown = """
    #!ipxe
    echo IMAGEGEN-UNKNOWN mac=${netX/mac} uuid=${uuid} serial=${serial} product=${product}
    echo No profile has this machine. A node file for it:
    echo node: NAME
    echo mac: "${netX/mac}"
    echo netboot: {uuid: ${uuid}, serial: ${serial}}

    """
}

extension BootMachine {
  /// What its files are called: several fleets may have a node of its name.
  var fileName: String { "\(fleet)-\(node)" }

  /// Where DHCP reads of it, below the generation.
  var hostsFile: String { "dhcp/hosts.d/\(fileName)" }

  /// Where its script is, below the generation: by its name, and by each thing that it is known by.
  var scripts: [String] {
    ["http/node/\(fileName).ipxe"] + cards.map(\.mac.script)
      + [uuid.map { "http/uuid/\($0).ipxe" }, serial.map { "http/serial/\($0).ipxe" }].compactMap(\.self)
  }
}

extension MACAddress {
  fileprivate var script: String { "http/mac/\(hyphenated).ipxe" }
}

/// A machine's script: the image, or its own disk.
struct MachineScript {
  let machine: BootMachine

  init(_ machine: BootMachine) { self.machine = machine }

  func text(else resort: LastResort) -> String {
    if case .installed = machine.state { return Self.local("node=\(machine.node)") }
    return BootScript.tried(
      node: "\(machine.node)", state: machine.state.rawValue, setup: ["set s ../../../../store/sha256"],
      kernel: machine.kernel.uri, words: machine.wordsWithNonce,
      initrds: machine.initrds.map { ($0.name, $0.file.uri) }) + resort.ipxe
  }

  static func local(_ who: String) -> String {
    "#!ipxe\necho IMAGEGEN-LOCAL \(who)\n" + LastResort.ipxeToDisk
  }
}

extension StoredFile {
  fileprivate var uri: String { "${s}" + path.dropFirst("store/sha256".count) }
}
