import Artifacts
import Diagnostics
import DiskPlanning
import Encodings
import FleetModel
import NixEmission
import NodeDescriptions
import NodeUnits
import Requirements
import SystemdUnits
import Testing

@Suite struct NodeFilesTests {
  private func files(
    _ node: Node = Fixture.node(), units: [UnitFile] = Fixture.units, warnings: [String] = []
  ) throws -> [Artifact] {
    let plan = try node.disk.map { try #require(DiskPlanner.plan($0).value) }
    let modules = NodeModules(for: node, plan: plan, units: units, contents: Fixture.contents)
    #expect(modules.findings.sorted.map { "\($0.code)" } == warnings)
    return try #require(modules.files(release: ReleaseDescription(of: node)).value)
  }

  private func text(_ name: String, in files: [Artifact]) throws -> String {
    let file = try #require(files.first { $0.path.description.hasSuffix("/" + name) })
    return try #require(file.text)
  }

  /// Writes a `services.nix` that is the node's, merged with what it imports.
  private func writeServices(_ files: [Artifact], with tool: NixTool) throws {
    for file in files { try tool.write(Array(#require(file.text).utf8), to: file.path.description) }
    let merge = #filePath.replacing("NixEmissionTests/NodeFilesTests.swift", with: "NixEvaluation/merged.nix")
    try tool.write(Array("import \(merge) ./flake/nodes/node01/services.nix".utf8), to: "services.nix")
  }

  @Test func `A service finds the programs of its packages`() throws {
    var node = Fixture.node()
    for index in node.services.indices {
      node.services[index].packages = [Sourced("git", .standard("packages"))]
    }
    let module = try text("services/\(node.services[0].name.value).nix", in: files(node))
    #expect(module.contains("[ pkgs.git ]") && module.contains("pkgs,"), "\(module)")
  }

  @Test(.requires(.nix)) func `Every file of a node parses`() throws {
    let tool = try NixTool()
    let files = try files()
    #expect(
      files.filter { !SharedServices.contains($0) }.map(\.path.description).sorted()
        == [
          "configuration.nix", "disko.nix", "hardware.nix", "modules.nix", "network.nix", "release.json",
          "services.nix",
        ].map {
          "flake/nodes/node01/\($0)"
        })
    for file in files {
      try tool.write(Array(#require(file.text).utf8), to: file.path.description)
    }
    try tool.parse(files.filter { $0.kind == .nix }.map { tool.folder + "/" + $0.path.description })
    try tool.remove()
  }

  @Test(.requires(.nix)) func `disko gets the plan`() throws {
    let tool = try NixTool()
    let json = try tool.json(of: Array(text("disko.nix", in: files()).utf8))
    #expect(json == disko.filter { !$0.isWhitespace })
    try tool.remove()
  }

  private let disko = """
    {"disko":{"devices":{
      "disk":{"main":{
        "content":{
          "partitions":{
            "ESP":{
              "content":{"format":"vfat","mountOptions":["umask=0077"],"mountpoint":"/boot","type":"filesystem"},
              "priority":1,"size":"512M","type":"EF00"},
            "pv":{"content":{"type":"lvm_pv","vg":"pool"},"priority":2,"size":"100%","type":"8E00"}},
          "type":"gpt"},
        "device":"/dev/disk/by-id/virtio-node01","imageSize":"100G","type":"disk"}},
      "lvm_vg":{"pool":{
        "lvs":{
          "data":{"content":{"format":"ext4","mountpoint":"/var/lib","type":"filesystem"},"priority":2,"size":"100%FREE"},
          "root":{"content":{"format":"ext4","mountpoint":"/","type":"filesystem"},"priority":1,"size":"80G"}},
        "type":"lvm_vg"}}}}}
    """

  @Test(.requires(.nix)) func `NixOS gets the units that other systems get`() throws {
    let tool = try NixTool()
    try writeServices(files(), with: tool)
    let module = try tool.json(of: Array(Self.services.utf8))
    #expect(module == expectedServices.filter { !$0.isNewline })
    try tool.remove()
  }

  /// The module with stand-ins for what it takes, and `executable` set as the module would.
  private static let services = """
    let
      config.services.first-boot-automation = { executable = "EXECUTABLE"; configFile = "CONFIG"; };
      config.environment.etc = {
        "plasmacloud/chainfire.toml".source = "STORE-1";
        "plasmacloud/flaredb.toml".source = "STORE-2";
        "imagegen/opt/flaredb/cluster.env".source = "STORE-3";
      };
      self.packages.x86_64-linux.imagegen-install = "STORE-i";
      self.lib.packageWith = _: _: name: { chainfire-server = "STORE-c"; }.${name};
      inputs.plasmacloud.legacyPackages.x86_64-linux.flaredb-server = "STORE-f";
    in
    import ./services.nix { inherit config self inputs; pkgs = { }; lib.mkOrder = _: list: list; }
    """

  private let expectedServices = #"""
    {"environment":{"etc":{
    "imagegen/opt/flaredb/cluster.env":{"group":"flaredb","mode":"0640","text":"A=b\n","user":"flaredb"},
    "plasmacloud/chainfire.toml":{"text":"listen = \"${x}\"\n\n[tls]\nca = 1\n"},
    "plasmacloud/flaredb.toml":{"text":"x = 1\n"}},"systemPackages":["STORE-c","STORE-f"]},
    "services":{"first-boot-automation":{"configFile":"/etc/nixos/secrets/cluster-config.json","enable":true,
    "executable":"/opt/imagegen/bin/imagegen-install","package":"STORE-i","steps":{"chainfire-cluster-join":{
    "after":["chainfire.service"],"description":"First boot of chainfire","requires":["chainfire.service"],
    "serviceConfig":{"ExecStart":"EXECUTABLE join chainfire","LoadCredential":"cluster-config:CONFIG",
    "RemainAfterExit":"yes","Restart":"on-failure","SuccessExitStatus":"2","Type":"oneshot"},
    "unitConfig":{"ConditionPathExists":"!/var/lib/first-boot-automation/.chainfire-initialized"},
    "wantedBy":["multi-user.target"]}}}},
    "systemd":{"services":{"chainfire":{"after":["network-online.target"],
    "description":"Chainfire: \"the\" store, 100%%","documentation":["man:x(1)","https://example.org/a"],
    "path":["/run/wrappers","/run/current-system/sw"],"restartTriggers":["STORE-1","STORE-c"],
    "serviceConfig":{"CapabilityBoundingSet":"","ExecReload":"/opt/plasmacloud/bin/chainfire-server-old",
    "ExecStart":"STORE-c/bin/chainfire-server --config /etc/plasmacloud/chainfire.toml --x \"$${Y} %%\"",
    "LoadCredential":["tls.crt:/etc/nixos/secrets/node01.crt","tls.key:/etc/nixos/secrets/node01.key"],
    "SystemCallFilter":["@system-service","~@privileged @resources"],"Type":"notify"},
    "unitConfig":{"StartLimitIntervalSec":"0"},"wantedBy":["multi-user.target"],"wants":["network-online.target"]},
    "flaredb":{"after":["network-online.target","chainfire.service","chainfire-cluster-join.service"],
    "description":"FlareDB","path":["/run/wrappers","/run/current-system/sw"],
    "requires":["chainfire-cluster-join.service","chainfire.service"],
    "restartTriggers":["STORE-2","STORE-3","0640 flaredb","STORE-f"],
    "serviceConfig":{"EnvironmentFile":"/opt/flaredb/cluster.env","ExecStart":"STORE-f/bin/flaredb-server"},
    "wantedBy":["multi-user.target"],"wants":["network-online.target"]}},
    "tmpfiles":{"rules":["L+ /opt/plasmacloud/bin/chainfire-server - - - - STORE-c/bin/chainfire-server",
    "L+ /opt/plasmacloud/bin/flaredb-server - - - - STORE-f/bin/flaredb-server"],
    "settings":{"imagegen":{"/opt/flaredb/cluster.env":{"L+":{"argument":"/etc/imagegen/opt/flaredb/cluster.env"}}}}}}}
    """#

  @Test func `Units that name the profile of the running system come from the store as well`() throws {
    let texts: [String?] = try files(units: Fixture.units).map(\.text)
    var units = Fixture.units
    for unit in units.indices {
      for section in units[unit].sections.indices {
        for place in units[unit].sections[section].directives.indices {
          let words = units[unit].sections[section].directives[place].value.split(separator: " ")
          let moved = words.map { word in
            ["/opt/plasmacloud/bin/", "/opt/imagegen/bin/"].reduce(String(word)) { text, folder in
              text.hasPrefix(folder) && !text.hasSuffix("-old")
                ? "/run/current-system/sw/bin/" + text.dropFirst(folder.utf8.count) : text
            }
          }
          units[unit].sections[section].directives[place].value = moved.joined(separator: " ")
        }
      }
    }
    #expect(try files(units: units).map(\.text) == texts)
  }

  @Test(.requires(.nix)) func `Instances of a template are wanted, the template is not`() throws {
    var node = Fixture.node()
    node.services[0].instances = [written("a", "instance-a"), written("b c", "instance-b")]
    node.services[0].escapedInstances = ["a", "b\\x20c"]
    var unit = Fixture.units[0]
    unit.name = "chainfire@.service"
    let tool = try NixTool()
    try writeServices(files(node, units: [unit]), with: tool)
    let probe = """
      let
        self.lib.packageWith = _: _: _: "C";
        inputs.plasmacloud.packages.x86_64-linux.flaredb-server = "F";
        config.environment.etc = { };
        systemd = (import ./services.nix { inherit config self inputs; pkgs = { }; lib.mkOrder = _: list: list; }).systemd;
      in
      [ systemd.targets (systemd.services."chainfire@" ? wantedBy) ]
      """
    #expect(
      try tool.json(of: Array(probe.utf8))
        == #"[{"multi-user":{"wants":["chainfire@a.service","chainfire@b\\x20c.service"]}},false]"#)
    try tool.remove()
  }

  @Test(.requires(.nix)) func `The network and the firewall follow the model`() throws {
    let tool = try NixTool()
    try tool.write(Array(text("network.nix", in: files()).utf8), to: "network.nix")
    let json = try tool.json(
      of: Array("import ./network.nix { lib.mkForce = x: [ \"forced\" x ]; lib.mkOverride = _: x: x; }".utf8))
    #expect(json == network.filter { !$0.isNewline })
    try tool.remove()
  }

  private let network = #"""
    {"imagegen":{"closedPorts":{"exceptions":"ip saddr 192.168.100.0/24 tcp dport { 2380, 2480 } accept\n
    ip saddr 192.168.100.0/24 udp dport { 2381 } accept\nip daddr 192.168.100.11 tcp dport { 2479 } accept\n",
    "tcp":[2380,2382,2479,2480],"udp":[2381]}},
    "networking":{"domain":"plasma.local","firewall":{"allowedTCPPorts":[2379],"enable":true,
    "extraInputRules":"ip saddr 192.168.100.0/24 tcp dport { 2380, 2480 } accept\n
    ip saddr 192.168.100.0/24 udp dport { 2381 } accept\nip daddr 192.168.100.11 tcp dport { 2479 } accept\n"},
    "hostId":"a1b2c3d4","hostName":"node01","hosts":{"127.0.0.2":["forced",[]],
    "192.168.100.11":["node01.plasma.local","node01"],"192.168.100.12":["node02.plasma.local","node02"],
    "192.168.100.13":["node03.plasma.local","node03"],"::1":["forced",[]]},"nftables":{"enable":true},"useDHCP":false,"useNetworkd":true},
    "systemd":{"network":{"networks":{"10-lan":{"address":["192.168.100.11/24"],"dns":["192.168.100.1"],
    "gateway":["192.168.100.1"],"linkConfig":{"RequiredForOnline":"routable"},
    "matchConfig":{"PermanentMACAddress":"52:54:00:00:01:01"},"networkConfig":{"DHCP":"no","IPv6AcceptRA":false},
    "ntp":["192.168.100.1"]}}}}}
    """#

  @Test func `Peers and clients reach a node whose address is leased`() throws {
    var node = Fixture.node()
    node.links[0].addresses = []
    node.links[0].automatic = [Link.AutomaticAddress(network: Fixture.lan, method: written(.dhcp, "method"))]
    let text = try text("network.nix", in: files(node))
    #expect(text.contains("ip saddr 192.168.100.0/24 tcp dport { 2380, 2480 } accept"))
    #expect(text.contains("meta nfproto ipv4 tcp dport { 2479 } accept"))
    #expect(text.contains("allowedTCPPorts = [ 2379 ];"))
  }

  @Test(.requires(.nix)) func `Bonds, VLANs and routers beyond the block are networkd's`() throws {
    var node = Fixture.node()
    var wide = Network(name: Fixture.name("public"))
    wide.gateway = Fixture.address("10.0.0.1")
    wide.mtu = written(9000, "mtu")
    let macs = ["52:54:00:00:02:01", "52:54:00:00:02:02"].map { written(valid(MACAddress($0)), $0) }
    node.hosts = []
    node.services = []
    node.links = [
      Link(
        name: Fixture.name("trunk"), kind: .bond(members: macs, mode: written("802.3ad", "mode")),
        addresses: [], mtu: nil),
      Link(
        name: Fixture.name("storage"), kind: .vlan(id: written(20, "id"), on: Fixture.name("trunk")),
        addresses: [LinkAddress(network: wide, address: Fixture.address("203.0.113.5"))], mtu: nil),
    ]
    let tool = try NixTool()
    let module = try text("network.nix", in: files(node, units: [], warnings: ["NX053"]))
    let json = try tool.json(of: Array("(\(module)) { lib.mkOverride = _: x: x; }".utf8))
    #expect(json.contains(bonds.filter { !$0.isNewline }))
    try tool.remove()
  }

  private let bonds = #"""
    "systemd":{"network":{"netdevs":{"10-trunk":{"bondConfig":{"LACPTransmitRate":"fast","MIIMonitorSec":"100ms",
    "Mode":"802.3ad"},"netdevConfig":{"Kind":"bond","MACAddress":"52:54:00:00:02:01","Name":"trunk"}},"20-storage":{"netdevConfig":{"Kind":"vlan","Name":"storage"},
    "vlanConfig":{"Id":20}}},"networks":{"10-trunk":{"linkConfig":{"RequiredForOnline":"carrier"},
    "matchConfig":{"Name":"trunk"},"networkConfig":{"DHCP":"no","IPv6AcceptRA":false},"vlan":["storage"]},
    "10-trunk-port0":{"linkConfig":{"RequiredForOnline":"no"},
    "matchConfig":{"PermanentMACAddress":"52:54:00:00:02:01"},"networkConfig":{"Bond":"trunk"}},
    "10-trunk-port1":{"linkConfig":{"RequiredForOnline":"no"},
    "matchConfig":{"PermanentMACAddress":"52:54:00:00:02:02"},"networkConfig":{"Bond":"trunk"}},
    "20-storage":{"address":["203.0.113.5/32"],"linkConfig":{"MTUBytes":"9000","RequiredForOnline":"routable"},
    "matchConfig":{"Name":"storage"},"networkConfig":{"DHCP":"no","IPv6AcceptRA":false},
    "routes":[{"Gateway":"10.0.0.1","GatewayOnLink":true}]}}}}
    """#

  // MARK: Machines

  /// What the kernel gets for a machine, as far as it is set.
  private func boot(_ change: (inout Node) -> Void) throws -> (hardware: String, configuration: String) {
    var node = Fixture.node()
    node.services = []
    node.packages = []
    node.kernelArguments = []
    node.kernelModules = []
    change(&node)
    let files = try files(node, units: [])
    return (try text("hardware.nix", in: files), try text("configuration.nix", in: files))
  }

  @Test func `A server finds its disks, and asks for passphrases on its screen`() throws {
    let guest = try boot { _ in }
    #expect(guest.hardware.contains("qemu-guest.nix"))
    let server = try boot { node in
      node.disk?.device = Fixture.path("/dev/disk/by-id/wwn-0x6b07b25000000001")
      node.kernelModules = ["br_netfilter", "mpt2sas", "dm-raid"].map { written($0, $0) }
      node.bootModules = [written("own_driver", "own_driver")]
    }
    for driver in ["megaraid_sas", "mpt3sas", "nvme", "smartpqi", "hpsa", "virtio_blk"] {
      #expect(server.hardware.contains("\"\(driver)\""))
    }
    #expect(!server.hardware.contains("qemu-guest.nix"))
    #expect(server.hardware.contains("enableRedistributableFirmware = true;"))
    let words = { (text: String) in text.split { $0.isWhitespace }.joined(separator: " ") }
    #expect(words(guest.hardware).contains(#"kernelParams = [ "console=tty0" "console=ttyS0,115200" ];"#))
    #expect(words(server.hardware).contains(#"kernelParams = [ "console=ttyS0,115200" "console=tty0" ];"#))
    #expect(words(server.hardware).contains(#"initrd.kernelModules = [ "own_driver" "mpt2sas" "dm-raid" ];"#))
    let serial = try boot { node in
      node.disk?.device = Fixture.path("/dev/disk/by-id/wwn-0x6b07b25000000001")
      node.kernelArguments = [written("console=ttyS1", "console")]
    }
    #expect(words(serial.configuration).contains(#"kernelParams = [ "console=tty0" "console=ttyS1" ];"#))
    #expect(!serial.hardware.contains("kernelParams"))
  }

  @Test(
    arguments: [
      ("/dev/disk/by-id/virtio-node01", nil), ("/dev/disk/by-path/pci-0000:00:07.0", "/dev/disk/by-path"),
      ("/dev/vda", "/dev"),
    ])
  func `A pool is looked for where its disk is named`(device: String, folder: String?) throws {
    let text = try boot { node in
      node.disk = DiskRequest(
        layout: written(.zfs, "layout"), device: Fixture.path(device), serial: nil,
        size: written(ByteCount(bytes: 100 << 30), "size"), firmware: written(.uefi, "firmware"),
        boot: written(ByteCount(bytes: 512 << 20), "boot"),
        generations: Fixture.disk.generations, generationSize: Fixture.disk.generationSize,
        volumeGroup: Fixture.name("pool"),
        volumes: [
          DiskRequest.Volume(
            name: Fixture.name("root"), size: written(.shared, "root.size"),
            format: written("zfs", "root.format"), mountPoint: written("/", "root.mount"))
        ])
    }.hardware
    #expect(text.contains("devNodes") == (folder != nil))
    if let folder { #expect(text.contains("devNodes = \"\(folder)\";")) }
  }

  @Test func `What cannot work on NixOS is said at the profile's line`() {
    func codes(_ change: (inout Node) -> Void, units: [UnitFile] = []) -> [String] {
      var node = Fixture.node()
      change(&node)
      let modules = NodeModules(
        for: node, plan: node.disk.flatMap { DiskPlanner.plan($0).value }, units: units)
      var report = modules.findings
      report.merge(modules.files(release: ReleaseDescription()).report)
      #expect(report.diagnostics.allSatisfy { $0.span != nil })
      return report.sorted.map(\.code.description)
    }
    #expect(codes({ _ in }) == [])
    #expect(codes({ $0.access.authorizedKeys = [written("a\0b", "x")] }) == ["NX001"])
    #expect(codes({ $0.access.authorizedKeys = [] }) == ["NX002"])
    #expect(codes({ $0.disk = nil }) == ["NX003"])
    #expect(codes({ $0.services[0].programs[0].nix = nil }) == ["NX006"])
    #expect(codes({ $0.services[0].programs[0].payload = nil }) == ["NX009"])
    #expect(
      codes({ node in
        node.links[0].name = Fixture.name("sixteen-lettersx")
        node.links[0].kind = .vlan(id: written(1, "id"), on: Fixture.name("lan"))
      }).sorted() == ["NX011", "NX053"])
    #expect(codes({ $0.links[0].kind = .unmanaged }) == ["NX014"])
    #expect(codes({ _ in }, units: [Fixture.unit("data.mount", [])]) == ["NX012"])
    #expect(
      codes({ node in
        node.links[0].addresses[0].network.block = nil
        node.hosts = []
        node.unknownNeighbours = [UnknownNeighbour(node: Fixture.name("node02").value, network: nil)]
      }) == ["NX013", "NX013", "NX013"])
  }

  @Test func `texts that differ only in their bytes get modules of their own`() throws {
    let shared = SharedServices()
    let plan = Fixture.node().disk.flatMap { DiskPlanner.plan($0).value }
    let texts: [[UInt8]] = try ["\u{e9}", "e\u{301}"].map { text in
      let unit = Fixture.unit(
        "chainfire.service", [("Unit", [("Description", text)]), ("Service", [("ExecStart", "/bin/a")])])
      let files = NodeModules(for: Fixture.node(), plan: plan, units: [unit], shared: shared).files(
        release: ReleaseDescription()
      ).value
      return Array(try #require(files?.first(where: SharedServices.contains)?.text).utf8)
    }
    #expect(texts[0] != texts[1])
  }

  @Test(arguments: ["nobody", "admin"])
  func `a service whose user exists gets only a group`(name: String) throws {
    var node = Fixture.node()
    node.access.user = try Sourced(#require(AccountName("admin")), node.name.origin)
    node.accounts = [try Account(name: Sourced(#require(AccountName(name)), node.name.origin), home: nil)]
    let services = try text("services.nix", in: files(node))
    #expect(services.contains("\(name) = { };") && !services.contains("isSystemUser"))
  }
}
