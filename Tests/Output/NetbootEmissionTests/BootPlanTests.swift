import Diagnostics
import Digests
import FleetModel
import Host
import Encodings
import NetbootEmission
import Requirements
import Testing

@Suite struct BootPlanTests {
  static let nonce = String(repeating: "0f", count: 16)

  static func file(_ name: String, _ bytes: [UInt8]) -> StoredFile {
    StoredFile(name: name, digest: SHA256.digest(of: bytes), size: bytes.count)
  }

  static func plan(_ state: BootState = .discover) throws -> BootPlan {
    let node = try Fixture().node
    let line = try #require(KernelCommandLine.checked(for: node, prefix: "kernel").value)
    let machine = try #require(
      BootMachine(
        node, kernel: file("vmlinuz", [1]),
        initrds: [("base", file("base.cpio", [2])), ("node", file("node01.cpio", [3]))], commandLine: line))
    var plan = BootPlan()
    plan.put([machine])
    plan.subnets = BootSubnet.all(of: node)
    plan.loaders = [
      "undionly.kpxe": file("undionly.kpxe", [4]), "snponly-x86_64.efi": file("snponly-x86_64.efi", [5]),
    ]
    if state != .discover { plan.machines[0].give(machine.nextOrder(nonce: nonce, at: 1)) }
    if state == .installed { plan.machines[0].markInstalled() }
    return plan
  }

  private func text(_ path: String, of plan: BootPlan) throws -> String {
    try #require(BootTree.files(of: plan, number: 7, root: "/srv/pxe").texts.first { $0.path == path }).text
  }

  @Test(arguments: [
    BootState.discover, .armed, .installed,
  ])
  func aPlanIsReadBackFromItsManifest(state: BootState) throws {
    var plan = try Self.plan(state)
    plan.server = "192.168.100.1"
    let read = try #require(BootPlan(json: JSONReader.parse(plan.json.pretty)))
    #expect(read.json == plan.json && read.machines == plan.machines && read.subnets == plan.subnets)
    #expect(read.files == plan.files && read.files.count == 5)
  }

  @Test func whatIsNoPlanIsRefused() throws {
    let text = String(decoding: try Self.plan(.armed).json.compact, as: UTF8.self)
    for (old, new) in [
      ("\"armed\"", "\"discover\""), ("\"armed\"", "\"formatted\""), (Self.nonce, "0F"),
      ("vmlinuz", "../vmlinuz"),
      ("52:54:00:00:01:01", "52:54"), ("\"machines\"", "\"machine\""),
      ("192.168.100.0/24", "192.168.100.1/24"),
    ] {
      let changed = text.replacing(old, with: new)
      try #require(changed != text)
      #expect(BootPlan(json: try JSONReader.parse(Array(changed.utf8))) == nil, "\(new)")
    }
  }

  @Test func theNonceIsOnTheCommandLineOfAnArmedMachineAlone() throws {
    for state in [BootState.discover, .installed] {
      #expect(try !Self.plan(state).machines[0].commandLine.contains("nonce"))
    }
    let armed = try Self.plan(.armed)
    #expect(armed.machines[0].commandLine.hasSuffix(" imagegen.nonce=\(Self.nonce)"))
    let script = try text("http/mac/52-54-00-00-01-01.ipxe", of: armed)
    #expect(script.contains("/vmlinuz \(armed.machines[0].commandLine) || goto retry\n"))
    let local = try text("http/mac/52-54-00-00-01-01.ipxe", of: Self.plan(.installed))
    #expect(!local.contains("kernel") && local.contains("sanboot"))
  }

  @Test func everyFetchIsRelative() throws {
    for (path, text) in BootTree.files(of: try Self.plan(), number: 7, root: "/srv/pxe").texts
    where path.hasPrefix("http/") {
      #expect(!text.contains("://") && !text.contains("/srv/pxe"), "\(path)")
    }
    #expect(try text("http/boot.ipxe", of: Self.plan()).contains("../../generations/00000007/http\n"))
  }

  @Test func aReportCountsForItsOwnNonceAlone() throws {
    let line = { (node: String, nonce: String) in
      "192.168.100.11 - - [x] \"GET /report/\(node)/installed?nonce=\(nonce) HTTP/1.1\" 204 0 \"-\" \"Wget\"\n"
    }
    let other = String(repeating: "a", count: 32)
    for log in [
      "", line("node01", other), line("node02", Self.nonce), line("node01", "none"),
      line("node01", Self.nonce).replacing("installed", with: "fit"),
      line("node01/..", Self.nonce), line("node01", Self.nonce + "0"),
    ] {
      var plan = try Self.plan(.armed)
      #expect(plan.take(MachineReports(log: log, now: 2)).isEmpty, "\(log)")
      #expect(plan.machines[0].state == .armed)
    }
    var plan = try Self.plan(.armed)
    let log = line("node02", other) + line("node01", Self.nonce) + line("node01", Self.nonce)
    #expect(plan.take(MachineReports(log: log, now: 2)) == ["node01"])
    #expect(plan.machines[0].state == .installed)
    #expect(plan.take(MachineReports(log: log, now: 2)).isEmpty, "once")
  }

  @Test func publishingAgainKeepsTheState() throws {
    var plan = try Self.plan(.installed)
    var machine = plan.machines[0].withoutHistory
    machine.host = "renamed"
    plan.put([machine])
    #expect(plan.machines.count == 1 && plan.machines[0].host == "renamed")
    #expect(plan.machines[0].state == .installed)
  }

  @Test(.requires(.dnsmasq), arguments: DHCPMode.allCases)
  func dnsmasqTakesItsConfiguration(dhcp: DHCPMode) throws {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "dnsmasq")
    defer { try? HostFile.removeTree(folder) }
    var plan = try Self.plan()
    plan.server = "192.168.100.1"
    plan.loaders[GRUBTree.shim] = Self.file(GRUBTree.shim, [7])
    plan.set(dhcp: dhcp)
    #expect(try BootPlan(json: JSONReader.parse(plan.json.pretty))?.machines == plan.machines)
    for (path, text) in BootTree.files(of: plan, number: 1, root: folder).texts where path.hasPrefix("dhcp/")
    {
      let place = folder + "/current/" + path
      try HostFile.makeDirectories(
        String(place[..<(place.lastIndex(of: "/") ?? place.startIndex)]), mode: 0o755)
      try HostFile.write(Array(text.utf8), to: place, mode: 0o644)
    }
    let dnsmasq = try #require(SystemProgram.find("dnsmasq"))
    let result = try HostProgram.run([dnsmasq, "--test", "-C", folder + "/current/dhcp/dnsmasq.conf"])
    #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    #expect(
      try HostFile.read(folder + "/current/dhcp/hosts.d/plasmacloud-node01", limit: 1000)
        == Array("52:54:00:00:01:01,192.168.100.11,node01\n".utf8))
  }

  @Test(.requires(.grub)) func grubTakesItsScripts() throws {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "grub")
    defer { try? HostFile.removeTree(folder) }
    for state in [BootState.discover, .armed, .installed] {
      var plan = try Self.plan(state)
      plan.machines[0].bootsByGRUB = true
      plan.machines[0].words.append("motd=$5;{}|&")
      plan.loaders[GRUBTree.shim] = Self.file(GRUBTree.shim, [7])
      #expect(try BootPlan(json: JSONReader.parse(plan.json.pretty))?.machines == plan.machines)
      let scripts = BootTree.files(of: plan, number: 1, root: folder).texts.filter {
        $0.path.hasPrefix("tftp/grub/")
      }
      #expect(scripts.map(\.path) == ["tftp/grub/grub.cfg", "tftp/grub/mac/52:54:00:00:01:01.cfg"])
      for (_, text) in scripts {
        try HostFile.write(Array(text.utf8), to: folder + "/script", mode: 0o644)
        let result = try HostProgram.run(["grub-script-check", folder + "/script"])
        #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
      }
      #expect(scripts[1].text.contains("'motd=$5;{}|&'") == (state != .installed))
      // dnsmasq 2.90 crashes when it reads hosts with tags again.
      #expect(try !text("dhcp/hosts.d/plasmacloud-node01", of: plan).contains("set:"))
      #expect(try text("dhcp/dnsmasq.conf", of: plan).contains("\ndhcp-mac=set:grub,52:54:00:00:01:01\n"))
    }
  }

  /// Firmware of 32 bits cannot run what is for 64; without a loader of its own it gets none.
  @Test func eachArchitectureHasItsOwnLoader() throws {
    var plan = try Self.plan()
    let lines = try text("dhcp/dnsmasq.conf", of: plan)
    #expect(!lines.contains("client-arch,6\n") && !lines.contains("client-arch,11\n"))
    #expect(!lines.contains("http://"), "no server address is known")
    plan.loaders["snponly-arm64.efi"] = Self.file("snponly-arm64.efi", [6])
    let more = try text("dhcp/dnsmasq.conf", of: plan)
    #expect(
      more.contains("set:arm64,option:client-arch,11\n")
        && more.contains("tag:arm64,tag:!ipxe,snponly-arm64.efi\n"))
  }
}
