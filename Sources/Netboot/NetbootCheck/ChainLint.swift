public import Diagnostics

/// Checks what a boot server serves: every script, what DHCP offers, and every boot that can come of both.
public enum ChainLint {
  /// All findings. What the tree has as unread is taken to be in order; what concerns several machines is looked at for all
  /// of them.
  ///
  /// - Parameter jobs: How many scripts and boots are worked on at a time.
  public nonisolated(nonsending) static func report(on tree: PublishedTree, jobs: Int = 1) async -> Report {
    var report = Report()
    let paths = tree.names(below: "http", ending: ".ipxe") + tree.names(below: "tftp", ending: ".ipxe")
    // A machine has the same script by each thing that it is known by, in folders beside each other.
    var seen: Set<String> = []
    let texts = paths.compactMap { path in
      tree.texts[path].flatMap { seen.insert($0.text).inserted ? (path, $0) : nil }
    }
    let read = await texts.mapped(jobs: jobs) { path, text in
      let script = ChainScript(text, path: path)
      return (script, ScriptCheck(tree, script).report)
    }
    var scripts: [String: ChainScript] = [:]
    for (script, found) in read {
      scripts[script.path] = script
      report.merge(found)
    }
    for path in tree.names(below: "tftp/grub", ending: ".cfg") {
      if let text = tree.texts[path] { report.merge(GRUBCheck(tree, text).report) }
    }
    for (path, text) in tree.texts.filter({ !$0.value.isWhole }).sorted(by: { $0.key < $1.key }) {
      report.add(
        Diagnostic(
          ChainRules.edited, "\(path) differs from what was published",
          at: Span(source: text.source, start: 0, end: 0),
          help: "run `\(imagegen: .publish)` for its node again, or with --all"))
    }
    let server = BootServer(tree, scripts: scripts)
    checkMachines(server.machines, tree, &report)
    if let dhcp = server.dhcp {
      checkServer(dhcp, tree, &report)
    } else {
      report.add(
        Diagnostic(ChainRules.server, "dhcp/dnsmasq.conf is missing", at: nil, help: "publish again"))
    }
    if !report.hasErrors, let dhcp = server.dhcp { await checkWalks(server, dhcp, jobs, &report) }
    return report
  }

  private static func checkMachines(_ machines: [KnownMachine], _ tree: PublishedTree, _ report: inout Report)
  {
    var macs: [String: Span] = [:]
    var addresses: [String: Span] = [:]
    for machine in machines {
      if let address = machine.address, let other = addresses.updateValue(machine.span, forKey: address) {
        report.add(
          Diagnostic(
            ChainRules.addressTwice, "\(address) is already assigned to another machine",
            at: machine.span,
            related: [Label("the first", at: other)],
            help:
              "assign one of them another address; after a rename, publish the whole fleet; `\(imagegen: .bootRetire, "NODE")` forgets the old machine"
          ))
      }
      for mac in machine.macs {
        if let other = macs.updateValue(machine.span, forKey: mac) {
          report.add(
            Diagnostic(
              ChainRules.macTwice, "\(mac) already belongs to another machine", at: machine.span,
              related: [Label("the first", at: other)],
              help:
                "correct the MAC address in one of the two profiles; after a rename, publish the whole fleet, which keeps the machine's history; `\(imagegen: .bootRetire, "NODE")` forgets the old machine"
            ))
        }
        var scripts = [tree.script(of: mac)]
        if !machine.tags.isDisjoint(with: ["grub", "imagegen-grub"]) {
          scripts.append("\(tree.generation)/tftp/grub/mac/\(mac).cfg")
        }
        for script in scripts where tree.texts[script] == nil && !tree.unread.contains(script) {
          report.add(
            Diagnostic(
              ChainRules.noScript, "\(script) is missing", at: machine.span,
              help: "publish \(machine.name) again"))
        }
      }
    }
  }

  /// Which processors a loader runs on, by the end of its name.
  private static func fits(_ name: String, _ code: Int) -> Bool {
    switch code {
    case 0: !name.hasSuffix(".efi")
    case 6, 15: name.contains("i386") || name.contains("ia32")
    case 7, 9, 16: name.hasSuffix(".efi") && !name.contains("arm") && !name.contains("i386")
    case 10, 18: name.contains("arm32")
    case 11, 19: name.contains("arm64")
    default: true
    }
  }

  private static func checkServer(_ dhcp: DHCPConfiguration, _ tree: PublishedTree, _ report: inout Report) {
    for entry in dhcp.architectures {
      let client = DHCPConfiguration.Client(architecture: entry.code, isIPXE: false)
      guard let boot = dhcp.boot(for: client) else { continue }
      if !fits(boot.name, entry.code) {
        report.add(
          Diagnostic(
            ChainRules.loader, "architecture \(entry.code) is offered \(boot.name), which it cannot run",
            at: boot.span,
            related: [Label("architecture \(entry.code)", at: entry.span)],
            help: "offer it a boot loader for its architecture, or none"))
      }
      if [15, 16, 18, 19].contains(entry.code) {
        if boot.isHTTP, !boot.name.hasSuffix(".efi") {
          report.add(
            Diagnostic(
              ChainRules.ending, "\(boot.name) does not end in .efi", at: boot.span,
              help: "rename it: UEFI firmware uses the extension to tell a program from a disk image"))
        }
        if dhcp.tags(of: client).isDisjoint(with: dhcp.echoed) {
          report.add(
            Diagnostic(
              ChainRules.echo, "architecture \(entry.code) does not get HTTPClient as vendor class",
              at: entry.span,
              help: "add dhcp-option-force=tag:\(entry.tag ?? "TAG"),60,HTTPClient"))
        }
      }
    }
    for boot in dhcp.boots {
      if boot.path.flatMap(tree.size) == nil {
        report.add(
          Diagnostic(ChainRules.missing, "\(boot.name) does not exist", at: boot.span, help: "publish again"))
      }
    }
    for code in Set(dhcp.architectures.map(\.code)).union([0]).sorted() {
      guard let boot = dhcp.boot(for: .init(architecture: code, isIPXE: true)), !boot.name.hasSuffix(".ipxe")
      else {
        continue
      }
      report.add(
        Diagnostic(
          ChainRules.loop, "iPXE is offered \(boot.name), so it loads itself in a loop", at: boot.span,
          help: "add dhcp-userclass=set:ipxe,iPXE, and tag:!ipxe on this line"))
      break
    }
  }

  /// Every machine, with every firmware: as all is well, and with every fetch failing. What DHCP offers does not depend
  /// on the machine, so that firmware which comes to the same script on the same platform is played once.
  private nonisolated(nonsending) static func checkWalks(
    _ server: BootServer, _ dhcp: DHCPConfiguration, _ jobs: Int, _ report: inout Report
  ) async {
    var seen: Set<String> = []
    let firmwares = offered([], by: dhcp).filter { firmware in
      guard let path = BootWalk.firstScript(server, firmware) else { return true }
      return seen.insert("\(firmware.platform) \(path)").inserted
    }
    let machines = server.machines.filter { machine in
      machine.macs.first.map { !server.tree.unread.contains(server.tree.script(of: $0)) } ?? false
    }
    // Machines with tags are offered something of their own.
    let found = await machines.mapped(jobs: jobs) { machine in
      faults(of: machine, with: machine.tags.isEmpty ? firmwares : offered(machine.tags, by: dhcp), server)
    }
    found.joined().forEach { report.add($0) }
  }

  private static func offered(_ tags: Set<String>, by dhcp: DHCPConfiguration) -> [Firmware] {
    Firmware.allCases.filter { firmware in
      let client = DHCPConfiguration.Client(
        architecture: firmware.architecture, isIPXE: firmware == .ipxe, tags: tags)
      return dhcp.isOff || dhcp.boot(for: client) != nil
    }
  }

  private static func faults(
    of machine: KnownMachine, with firmwares: [Firmware], _ server: BootServer
  ) -> [Diagnostic] {
    firmwares.compactMap { firmware in
      let mac = machine.macs[0]
      let walk = BootWalk(server, firmware: firmware, mac: mac)
      let bad = BootWalk(server, firmware: firmware, mac: mac) { _, path in
        path.range(ofASCII: "store/sha256/") != nil
      }
      for end in [walk.end, bad.end] {
        guard case .stuck(let reason) = end else { continue }
        return Diagnostic(
          ChainRules.stuck, "\(machine.name) cannot boot with \(firmware.rawValue): \(reason)",
          at: machine.span,
          help: "publish again; in a script of your own, make every path end in boot, exit or reboot")
      }
      return nil
    }
  }
}
