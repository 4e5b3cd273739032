import Artifacts
import Diagnostics
import Digests
import DiskPlanning
import Encodings
import FleetModel
import Host
import NixEmission
import Repository
import Requirements
import Testing

@Suite struct FlakeTests {
  private func nodes(_ count: Int = 3) -> NixNodes { gathered((1...count).map { Fixture.node($0) }) }

  /// The fixture's fleet with these nodes on its roster.
  private func fleet(of nodes: [Node]) -> Fleet {
    var fleet = Fixture.fleet
    fleet.roster = nodes.map { node in
      var entry = NodeEntry(name: node.name, mode: node.mode)
      entry.roles = node.roles.map(\.value)
      entry.services = node.services.map(\.name.value).sorted()
      entry.addresses = node.addresses.map {
        NodeEntry.Address(network: $0.network.name.value, address: $0.address)
      }
      return entry
    }
    return fleet
  }

  private func gathered(_ nodes: [Node]) -> NixNodes {
    var gathered = NixNodes()
    for node in nodes { gathered.add(node) }
    return gathered
  }

  private func files() throws -> [Artifact] {
    let fleet = fleet(of: (1...3).map { Fixture.node($0) })
    let checked = NixEmission.fleetFiles(for: fleet, nodes: nodes())
    #expect(checked.report.count(of: .error) == 0)
    return try #require(checked.value)
  }

  @Test(.requires(.nix)) func `The on-node program is a package where there is one`() throws {
    let fleet = fleet(of: [Fixture.node(1)])
    let nodes = nodes(1)
    let path = "flake/payloads/x86_64-linux/imagegen-install/imagegen-install"
    let with = NixEmission.fleetFiles(for: fleet, nodes: nodes, programs: [.x86_64: .bytes([1, 2, 3])])
    let file = try #require(with.value?.first { $0.path.description == path })
    #expect(with.report.diagnostics.isEmpty && file.mode == 0o755)
    guard case .bytes([1, 2, 3]) = file.content else { return #expect(Bool(false), "another program") }
    let data = try #require(with.value?.first { $0.path.description == "flake/fleet.json" })
    guard case .bytes(let json) = data.content else { return #expect(Bool(false), "no fleet.json") }
    let packages = try JSONReader.parse(json)["packages"]?["x86_64-linux"]?.elements?.compactMap(\.text) ?? []
    #expect(packages.contains("imagegen-install"))
    let without = NixEmission.fleetFiles(
      for: fleet, nodes: nodes, programs: [.x86_64: .absent(reason: "gone", help: "build it")])
    #expect(without.report.diagnostics.map(\.code.description) == ["NX020"])
    #expect(without.value?.contains { $0.path.description == path } == false)
    #expect(NixEmission.fleetFiles(for: fleet, nodes: nodes).report.diagnostics.isEmpty)
  }

  @Test func `Each architecture gets its own on-node program`() throws {
    var arm = Fixture.node(2)
    arm.target.architecture = arm.target.architecture.map { _ in .aarch64 }
    let all = [Fixture.node(1), arm]
    func flake(_ program: OnNodeProgram) -> (programs: [String: [UInt8]], report: Report) {
      let checked = NixEmission.fleetFiles(
        for: fleet(of: all), nodes: gathered(all), programs: [.x86_64: .bytes([1]), .aarch64: program])
      var programs: [String: [UInt8]] = [:]
      for file in checked.value ?? []
      where file.path.description.hasSuffix("/imagegen-install/imagegen-install") {
        guard case .bytes(let bytes) = file.content else { continue }
        programs[String(file.path.description.split(separator: "/")[2])] = bytes
      }
      return (programs, checked.report)
    }
    let both = flake(.bytes([2]))
    #expect(both.programs == ["x86_64-linux": [1], "aarch64-linux": [2]] && both.report.diagnostics.isEmpty)
    let one = flake(.absent(reason: "gone", help: "build it"))
    #expect(one.programs == ["x86_64-linux": [1]])
    #expect(one.report.diagnostics.map(\.code.description) == ["NX020"])
    #expect(one.report.diagnostics.map(\.severity) == [.warning])
  }

  private func write(_ files: [Artifact], to tool: NixTool) throws {
    for file in files {
      switch file.content {
      case .bytes(let bytes): try tool.write(bytes, to: file.path.description)
      default: try tool.write(Array("payload".utf8), to: file.path.description)
      }
    }
  }

  @Test(.requires(.nix)) func `Every Nix file of the flake parses`() throws {
    let tool = try NixTool()
    let files = try files()
    try write(files, to: tool)
    for module in ModuleTexts.all {
      try tool.write(Array(module.text.utf8), to: "flake/modules/" + module.name)
    }
    let sources = ModuleTexts.all.map { "flake/modules/" + $0.name } + ["flake/flake.nix"]
    #expect(Set(files.map(\.path.description).filter { $0.hasSuffix(".nix") }).isSubset(of: sources))
    try tool.parse(sources.map { tool.folder + "/" + $0 })
    try tool.remove()
  }

  @Test(.requires(.nix)) func `The lock is complete: nix reads it as it is, without network`() throws {
    let tool = try NixTool()
    try write(files(), to: tool)
    let lock = tool.folder + "/flake/flake.lock"
    let before = try HostFile.read(lock, limit: 1 << 20)
    let nix = try #require(HostProgram.find("nix"), "nix-bin is not installed")
    let result = try HostProgram.run(
      [
        nix, "--extra-experimental-features", "nix-command flakes", "--store", tool.folder + "/store",
        "flake", "metadata",
        "--json", "--no-write-lock-file", "path:flake",
      ], directory: tool.folder)
    let complaint = String(decoding: result.errors, as: UTF8.self)
    try #require(result.status == 0, "\(complaint)")
    let metadata = String(decoding: result.output, as: UTF8.self)
    #expect(metadata.contains(#""description":"plasmacloud: NixOS nodes generated by imagegen""#))
    #expect(!complaint.contains("lock file"), "\(complaint)")
    #expect(try HostFile.read(lock, limit: 1 << 20) == before)
    _ = try HostProgram.run(["chmod", "-R", "u+w", tool.folder])
    try tool.remove()
  }

  @Test(.requires(.nix))
  func `The flake has a system for each node, the installer, packages of payloads, and builds of all`()
    throws
  {
    let tool = try NixTool()
    try write(files(), to: tool)
    #expect(try tool.json(of: Array(Self.probe.utf8)) == expected.filter { !$0.isNewline })
    try tool.remove()
  }

  @Test(.requires(.nix), arguments: [true, false])
  func `Each node has a lint check if imagegen's flake is an input`(isFlake: Bool) throws {
    var fleet = self.fleet(of: [Fixture.node(1)])
    var input = try #require(fleet.inputs[Fixture.name("plasmacloud").value])
    input.name = Fixture.name("imagegen")
    input.follows = []
    input.isFlake = isFlake
    fleet.inputs[input.name.value] = input
    fleet.lock = nil
    for name in fleet.inputs.keys { fleet.inputs[name]?.pin = nil }
    let files = try #require(NixEmission.fleetFiles(for: fleet, nodes: nodes(1)).value)

    let tool = try NixTool()
    try write(files, to: tool)
    let checks = try tool.json(of: Array("(\(Self.probe)).checks.x86_64-linux".utf8))
    let lintCheck = isFlake ? #""lint-node01":"lint of 1 modules","# : ""
    #expect(checks == "{" + lintCheck + #""node01":"toplevel of 1 modules"}"#)
    try tool.remove()
  }

  /// The outputs with stand-ins for the inputs; modules are counted, not evaluated.
  private static let probe = """
    let
      lib = {
        genAttrs = names: f: builtins.listToAttrs (map (name: { inherit name; value = f name; }) names);
        nixosSystem = { modules, specialArgs ? { } }: {
          modules = builtins.length modules;
          arguments = builtins.attrNames specialArgs;
          config.system.build = lib.genAttrs
            [ "kernel" "netbootIpxeScript" "netbootRamdisk" "toplevel" ]
            (name: "${name} of ${toString (builtins.length modules)} modules");
        };
      };
      nixpkgs = {
        inherit lib;
        legacyPackages.x86_64-linux = {
          nixfmt-tree = "FORMATTER";
          runCommand = name: _: command: name;
        };
      };
      disko.nixosModules.disko = { };
      imagegen.lib.lintCheck = configuration: "lint of ${toString configuration.modules} modules";
      flake = import ./flake/flake.nix;
      self = flake.outputs { inherit nixpkgs disko imagegen self; };
    in
    removeAttrs self [ "lib" ] // {
      nixosModules = builtins.filter (name: name < "node02") (builtins.attrNames self.nixosModules);
      nixosConfigurations =
        builtins.mapAttrs (_: one: { inherit (one) modules arguments; }) self.nixosConfigurations;
    }
    """

  private let expected = """
    {"checks":{"x86_64-linux":{"node01":"toplevel of 1 modules","node02":"toplevel of 1 modules",
    "node03":"toplevel of 1 modules"}},"formatter":{"x86_64-linux":"FORMATTER"},
    "hydraJobs":{"checks":{"x86_64-linux":{"node01":"toplevel of 1 modules",
    "node02":"toplevel of 1 modules","node03":"toplevel of 1 modules"}},
    "installer":{"kernel":"kernel of 2 modules","netbootIpxeScript":"netbootIpxeScript of 2 modules",
    "netbootRamdisk":"netbootRamdisk of 2 modules"},
    "packages":{"x86_64-linux":{"chainfire-server":"chainfire-server"}}},"nixosConfigurations":{
    "netboot-installer":{"arguments":[],"modules":2},
    "node01":{"arguments":["fleet","inputs","node","self"],"modules":1},
    "node02":{"arguments":["fleet","inputs","node","self"],"modules":1},
    "node03":{"arguments":["fleet","inputs","node","self"],"modules":1}},
    "nixosModules":["node01","node01-network","node01-services"],
    "packages":{"x86_64-linux":{"chainfire-server":"chainfire-server"}}}
    """

  @Test func `The text of flake.nix`() throws {
    let file = try #require(try files().first { $0.path.description == "flake/flake.nix" })
    #expect(file.text == ExpectedFlake.text)
  }

  @Test func `disko is defaulted, and unpinned inputs are said and have no lock`() throws {
    var fleet = Fixture.fleet
    fleet.lock = nil
    fleet.inputs = fleet.inputs.filter { $0.key.description != "disko" }
    for name in fleet.inputs.keys { fleet.inputs[name]?.pin = nil }
    let checked = NixEmission.fleetFiles(for: fleet, nodes: nodes())
    #expect(checked.report.sorted.map(\.code.description) == ["NX004", "NX004", "NX004"])
    let paths = try #require(checked.value).map(\.path.description)
    #expect(!paths.contains("flake/flake.lock") && paths.contains("flake/flake.nix"))
  }

  @Test func `What the flake cannot have is said`() throws {
    func codes(_ change: (inout Fleet, inout Node) -> Void) -> [String] {
      var fleet = Fixture.fleet
      var node = Fixture.node()
      change(&fleet, &node)
      fleet.roster = self.fleet(of: [node, Fixture.node(2)]).roster
      return NixEmission.fleetFiles(for: fleet, nodes: gathered([node, Fixture.node(2)]))
        .report.sorted
        .map(\.code.description)
    }
    #expect(codes { _, _ in } == [])
    #expect(codes { _, node in node.name = Fixture.name("netboot-installer") } == ["NX010"])
    #expect(
      codes { fleet, _ in fleet.inputs[Fixture.name("plasmacloud").value] = nil }.sorted() == [
        "NX005", "NX041",
      ])
    #expect(
      codes { fleet, _ in fleet.inputs[Fixture.name("disko").value]?.follows = [Fixture.name("other")] }
        .sorted() == [
          "NX005", "NX041",
        ])
    #expect(codes { _, node in node.services[0].programs[0].nix?.value.attribute = "a b" } == ["NX007"])
    #expect(codes { _, node in node.services[0].programs[0].executable.value = "../x" } == ["NX007"])
    #expect(
      codes { _, node in
        node.services[0].programs[0].payload?.digest.value = SHA256.digest(of: [])
      } == ["NX008"])
  }

  @Test func `A fleet without NixOS has no flake`() throws {
    var node = Fixture.node()
    node.target.system.value = .distribution(id: "debian", version: "12")
    #expect(NixEmission.fleetFiles(for: Fixture.fleet, nodes: gathered([node])).value?.isEmpty == true)
    #expect(NixEmission.installPlan(for: node, plan: nil).value?.isEmpty == true)
  }

  @Test func `nixos-anywhere is called with an array`() throws {
    let artifact = try #require(
      NixEmission.installPlan(for: Fixture.node(), plan: DiskPlanner.plan(Fixture.disk).value).value?.first)
    #expect(artifact.path.description == "install.json")
    let text = try #require(artifact.text).filter { !$0.isWhitespace }
    #expect(
      text == """
        {"version":1,"node":"node01","prepare":["imagegen","build","plasmacloud/node01","--extra-files"],\
        "argv":["nixos-anywhere","--flake","path:plasmacloud/flake#node01","--phases",\
        "kexec,disko,install,reboot","--build-on","local","--extra-files","plasmacloud/node01/extra-files",\
        "--target-host","root@node01.plasma.local"],"phases":["kexec","disko","install","reboot"],\
        "timeLimits":{"kexec":900,"disko":900,"install":3600,"reboot":900},\
        "disk":{"device":"/dev/disk/by-id/virtio-node01","serial":"node01","bytes":107374182400},\
        "storage":{"disks":[{"name":"main","device":"/dev/disk/by-id/virtio-node01","serial":"node01",\
        "bytes":107374182400,"partitions":[{"number":1,"name":"ESP","label":"disk-main-ESP","type":"EF00",\
        "first":2048,"last":1050623},{"number":2,"name":"pv","label":"disk-main-pv","type":"8E00",\
        "first":1050624,"last":209713151}]}],"groups":[{"name":"pool","extents":25471,"volumes":[\
        {"name":"root","extents":20480},{"name":"data","extents":4991}]}],"mounts":[\
        {"source":"/dev/pool/root","target":"/","format":"ext4","options":["defaults"],"pass":1},\
        {"source":"/dev/disk/by-partlabel/disk-main-ESP","target":"/boot","format":"vfat",\
        "options":["umask=0077"],"pass":2},\
        {"source":"/dev/pool/data","target":"/var/lib","format":"ext4","options":["defaults"],"pass":2}]}}
        """)
  }

  @Test func `The modules are those of the folder nix`() throws {
    let names = try HostFile.list(Repository.root + "/nix").map(\.name).filter { $0.hasSuffix(".nix") }
    // Only imagegen's own flake has these files.
    let lintFiles = ["lint-definitions.nix", "lint.nix"]
    #expect(ModuleTexts.all.map(\.name) == names.filter { !lintFiles.contains($0) })
    for module in ModuleTexts.all {
      let file = try HostFile.read(Repository.root + "/nix/" + module.name, limit: 1 << 20)
      #expect(module.text == String(decoding: file, as: UTF8.self), "\(module.name)")
    }
  }

  @Test func `Codes and names are unique and in order`() {
    let rules = NixRules.all
    #expect(rules.map(\.code) == rules.map(\.code).sorted())
    #expect(Set(rules.map(\.code)).count == rules.count)
    #expect(Set(rules.map(\.name)).count == rules.count)
    #expect(rules.allSatisfy { $0.code.family == "NX" })
  }
}
