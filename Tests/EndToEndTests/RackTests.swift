import Encodings
import Host
import Requirements
import Testing

/// A rack's life through `publish` and `boot`, with a kernel of a few bytes and a stand-in for mmdebstrap.
@Suite(.requires(.bootImage, .squashfs)) struct RackTests {
  private struct Rack {
    let place: Workplace

    func write(_ path: String, _ text: String) throws {
      try HostFile.makeDirectories(WorkingFolder.parent(of: "\(place.folder)/\(path)"), mode: 0o755)
      try HostFile.write(Array(text.utf8), to: "\(place.folder)/\(path)", mode: 0o755)
    }

    func node(_ name: String, _ number: Int = 1, layout: String = "layout: lvm", _ more: String = "") throws {
      try write(
        "rack/nodes/\(name).yaml",
        """
        node: \(name)
        mac: "52:54:00:0a:00:0\(number)"
        addresses: {net\(number): 10.\(number).0.11}
        disk: {\(layout), device: /dev/disk/by-id/virtio-\(name), serial: \(name), size: 20GiB, volumes: {root: 8GiB}}
        \(more)

        """)
    }

    /// What it prints on both streams.
    @discardableResult
    func run(_ line: String, to root: String = "pxe", status: Int32 = 0) throws -> String {
      let outcome = try place.run(
        line.split(separator: " ").map(String.init) + ["--profiles", "rack", "--to", root],
        environment: [
          "PATH": "\(place.folder)/bin:\(HostEnvironment.value("PATH") ?? "")",
          "XDG_CACHE_HOME": place.folder + "/cache",
        ])
      try #require(outcome.status == status, "\(line): \(outcome.errors)")
      return outcome.output + outcome.errors
    }

    @discardableResult
    func publish(_ line: String, status: Int32 = 0) throws -> String {
      try run("publish \(line) --kernel boot/vmlinuz-6", status: status)
    }

    /// Publishes and arms nodes in a PXE directory that exists already.
    @discardableResult
    func arm(_ line: String, status: Int32 = 0) throws -> String {
      try run("boot arm \(line) --kernel boot/vmlinuz-6", status: status)
    }

    func script(_ node: String) throws -> String { try place.text("pxe/current/http/node/rack-\(node).ipxe") }
  }

  private func with(_ body: (Rack) throws -> Void) throws {
    try Workplace.with { place in
      let rack = Rack(place: place)
      try rack.write("boot/vmlinuz-6", "a kernel")
      try rack.write("lib/modules/6/modules.dep", "")
      try rack.write(
        "lib/modules/6/modules.builtin", "virtio_pci.ko\nvirtio_blk.ko\nvirtio_net.ko\nbnx2x.ko\n")
      // What finish-root.sh leaves in a root without private keys.
      try rack.write("var/lib/imagegen-os/shared-keys", "")
      try rack.write(
        "bin/mmdebstrap", "#!/bin/sh\ncd \(place.folder) && echo run >> runs && tar -c boot var\n")
      try rack.write(
        "rack/fleet.yaml",
        """
        fleet: {schema: 1, name: rack, domain: example.internal, formed: false, imagegen: 0.6.0}
        release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
        networks:
          net1: {cidr: 10.1.0.0/24, gateway: 10.1.0.254, dns: [10.1.0.253]}
          net2: {cidr: 10.2.0.0/24, gateway: 10.2.0.254}
        defaults:
          target: {distribution: debian, version: "12", systemd: 252}
          outputs: [units, files, netboot]
          access: {user: root, authorized-keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4]}

        """)
      try rack.node("a1")
      try rack.node("b1", 2)
      try body(rack)
    }
  }

  @Test func `a Debian node that adds netboot keeps its other outputs, and gets its disk's passphrase`()
    throws
  {
    try with { rack in
      let fleet = try rack.place.text("rack/fleet.yaml").replacing(
        "outputs: [units, files, netboot]", with: "outputs+: [netboot]")
      try rack.write("rack/fleet.yaml", fleet + "secrets: {disk: {kind: password, per: node}}\n")
      try rack.node("a1", layout: "layout: lvm, encryption: {secret: disk}", "outputs-: [report]")
      try rack.place.require("secrets", "rack", "--profiles", "rack")
      try rack.place.require("build", "a1", "--profiles", "rack")
      let written = try ["bundle", "netboot", "report", "vm"].filter {
        try HostFile.status("\(rack.place.folder)/out/rack/a1/\($0)") != nil
      }
      #expect(written == ["bundle", "netboot"])
      #expect(try rack.place.text("out/rack/a1/disk-keys/disk") == rack.place.text("secrets/rack/a1/disk"))
    }
  }

  @Test func `a fleet's name arms and disarms its nodes, and spares installed ones`() throws {
    try with { rack in
      try rack.publish("rack")
      try rack.run("boot installed b1")
      #expect(try rack.run("boot arm rack --yes").contains("because they are installed: rack/b1"))
      let armed = { try ["a1", "b1"].filter { try rack.script($0).contains("imagegen.install=") } }
      #expect(try armed() == ["a1"])
      try rack.run("boot disarm rack")
      #expect(try armed() == [] && rack.script("b1").contains("IMAGEGEN-LOCAL"))
      try rack.run("boot arm a1 b1 --yes")
      #expect(try armed() == ["a1", "b1"])
      try rack.run("boot disarm rack")
      #expect(try armed() == [])
    }
  }

  @Test func `the root file system is built once for a release, and only for armed nodes`() throws {
    try with { rack in
      try rack.publish("--all")
      let plan = try rack.run("boot arm --all --dry-run")
      #expect(plan.contains("without further confirmation on: rack/a1, rack/b1"))
      #expect(try HostFile.status(rack.place.folder + "/runs") == nil)
      try rack.run("boot arm a1 --yes")
      try rack.run("boot arm b1 --yes")
      try rack.publish("--all")
      #expect(try rack.place.text("runs") == "run\n" && rack.script("a1").contains("imagegen.install="))
      try rack.run("boot disarm a1")
      try rack.run("boot rollback")
      #expect(
        try !rack.script("a1").contains("imagegen.install=")
          && rack.script("b1").contains("imagegen.install="))
      try rack.place.edit("rack/fleet.yaml", "sequence: 1", "sequence: 2")
      try rack.run("boot arm a1 --yes")
      #expect(try rack.place.text("runs") == "run\nrun\n")
    }
  }

  @Test(.requires(.cpio, .shellcheck))
  func `the installer's scripts pass shellcheck, and a kernel argument stays text`() throws {
    try with { rack in
      try rack.publish("b1")
      try rack.node("a1", 1, "kernel: {arguments: ['x=$(id);y']}")
      try rack.arm("a1 --yes")
      let script = """
        mkdir in && cd in && cpio -i -d --quiet < "$(find ../pxe -name install.cpio)" &&
        grep -r -l '^#!' . | xargs shellcheck --severity=warning &&
        . files/etc/default/grub && echo "$GRUB_CMDLINE_LINUX"
        """
      let result = Outcome(try HostProgram.run(["sh", "-c", script], directory: rack.place.folder))
      #expect(result.output == "console=ttyS0,115200 console=tty0 'x=$(id);y'\n", "\(result.errors)")
    }
  }

  @Test func `a root file system that fails to build arms nothing`() throws {
    try with { rack in
      try rack.publish("a1")
      try rack.write("bin/mmdebstrap", "#!/bin/sh\necho 'E: Unable to locate package x' >&2; exit 25\n")
      #expect(try rack.run("boot arm a1 --yes", status: 3).contains("Unable to locate package x"))
      #expect(try !rack.script("a1").contains("nonce") && rack.place.names("cache/imagegen").isEmpty)
    }
  }

  @Test func `arming keeps the published kernel, and a different disk ends the order`() throws {
    try with { rack in
      try rack.publish("a1")
      let said = try rack.run("boot arm a1 --yes --kernel missing")
      #expect(said.contains("arming keeps the published kernel 6"))
      try rack.place.edit("rack/nodes/a1.yaml", "virtio-a1, serial: a1", "virtio-new, serial: new")
      #expect(try rack.publish("a1").contains("no longer armed") && !rack.script("a1").contains("nonce"))
    }
  }

  @Test func `an order does not move to another machine, and arming does not skip new drivers`() throws {
    try with { rack in
      try rack.publish("b1")
      try rack.arm("a1 --yes")
      try rack.place.edit("rack/nodes/a1.yaml", "0a:00:01", "0a:00:77")
      #expect(try rack.publish("a1").contains("no longer armed") && !rack.script("a1").contains("nonce"))
      try rack.place.edit("rack/nodes/a1.yaml", "node: a1", "node: a1\nkernel: {modules: [smartpqi]}")
      #expect(try rack.run("boot arm a1 --yes", status: 1).contains("publish it before you arm it"))
    }
  }

  @Test(arguments: ["uuid: 5c1f0a52-7d0e-4b7a-9a55-3f2e8c1d9b10", "serial: CZ2000X"])
  func `an order ends when its node is told to be another machine`(identity: String) throws {
    try with { rack in
      try rack.publish("b1")
      try rack.arm("a1 --yes")
      try rack.node("a1", 1, "netboot: {\(identity)}")
      #expect(try rack.publish("a1").contains("no longer armed") && !rack.script("a1").contains("nonce"))
    }
  }

  @Test func `a rollback goes past generations that only changed states`() throws {
    try with { rack in
      try rack.publish("a1")
      let first = try rack.script("a1")
      try rack.write("boot/vmlinuz-6", "another kernel")
      try rack.publish("a1")
      try rack.run("boot installed a1")
      try rack.run("boot disarm a1")
      #expect(try rack.script("a1") != first)
      try rack.run("boot rollback")
      #expect(try rack.script("a1") == first)
    }
  }

  @Test func `a new rack can be discovered, but not at the addresses of its nodes`() throws {
    try with { rack in
      try rack.place.edit("rack/nodes/b1.yaml", "node: b1", "node: b1\noutputs: [units]")
      #expect(
        try rack.publish("--all --discover 10.2.0.5-10.2.0.20", status: 1).contains(
          "10.2.0.11, which is in use"))
      try rack.publish("--all --discover 10.2.0.100-10.2.0.120")
      #expect(try rack.place.text("pxe/current/dhcp/dnsmasq.conf").contains("10.2.0.100,10.2.0.120"))
    }
  }

  @Test func `a proxy answers a machine whose address another server chooses`() throws {
    try with { rack in
      try rack.place.edit("rack/nodes/a1.yaml", "10.1.0.11", "dhcp")
      try rack.publish("a1 --dhcp proxy --server 10.1.0.1")
      #expect(try rack.place.text("pxe/current/dhcp/dnsmasq.conf").contains("dhcp-range=10.1.0.0,proxy,"))
      #expect(try rack.place.text("pxe/current/dhcp/hosts.d/rack-a1") == "52:54:00:0a:00:01,a1\n")
      try rack.place.require("simulate", "--netboot", "--from", "pxe", "a1")
    }
  }

  @Test(arguments: ["{size: 8GiB, options: [data=journal]}", "900MiB"])
  func `a root that Debian could not start from gets no installer`(root: String) throws {
    try with { rack in
      try rack.publish("b1")
      try rack.place.edit("rack/nodes/a1.yaml", "root: 8GiB", "root: " + root)
      #expect(try rack.arm("a1 --dry-run").contains("NB042"))
    }
  }

  @Test func `a node whose file is gone is retired, and its addresses are free`() throws {
    try with { rack in
      try rack.publish("b1")
      try rack.arm("--all --yes")
      try HostFile.removeTree(rack.place.folder + "/rack/nodes/a1.yaml")
      try rack.node("a9")
      #expect(try rack.publish("a9", status: 1).contains("boot retire"))
      #expect(
        try rack.publish("--all").contains("rack/a1 is retired") && !rack.script("a9").contains("nonce"))
      try rack.run("boot retire b1")
      #expect(try rack.place.names("pxe/current/dhcp/hosts.d") == ["rack-a9"])
      try rack.run("boot retire rack")
      #expect(try !rack.place.text("pxe/current/manifest.json").contains("a9.cpio"))
    }
  }

  @Test func `each subnet has its own router, and a new one needs a restart of dnsmasq`() throws {
    try with { rack in
      try rack.publish("a1")
      try rack.place.edit("rack/fleet.yaml", "10.1.0.254", "10.1.0.1")
      #expect(try rack.publish("--all").contains("restart dnsmasq"))
      let routers = try rack.place.text("pxe/current/dhcp/dnsmasq.conf").split(separator: "\n").filter {
        $0.contains("router")
      }
      #expect(
        routers == [
          "dhcp-option=tag:net-10.1.0.0-24,option:router,10.1.0.1",
          "dhcp-option=tag:net-10.2.0.0-24,option:router,10.2.0.254",
        ])
    }
  }

  @Test func `an unknown machine is listed with lines that make a valid profile`() throws {
    try with { rack in
      #expect(
        try rack.publish("--all --discover 10.1.0.5-10.1.0.20", status: 1).contains(
          "10.1.0.11, which is in use"))
      try rack.publish("--all --discover 10.1.0.100-10.1.0.120")
      let query =
        "mac=02:00:00:00:00:09&product=\u{1b}[2JR740&disks=vda:new:42949672960&links=vda:virtio-new,&firmware=bios"
      try rack.write(
        "log",
        "10.1.0.100 - - [02/Jan/2026:03:04:05 +0130] \"GET /report/unknown/fit?\(query) HTTP/1.1\" 204\n")
      try rack.run("boot reports log")
      let listing = try JSONReader.parse(Array(rack.run("boot list --format json").utf8))
      let found = listing["machines"]?.elements?.last
      #expect(
        found?["lastSeen"]?.text?.hasPrefix("2026-01-02T01:34:05") == true
          && found?["product"]?.text == "2JR740")
      let lines =
        ["node: c1", "addresses: {net1: 10.1.0.12}"] + (found?["profile"]?.elements?.compactMap(\.text) ?? [])
      try rack.write("rack/nodes/c1.yaml", lines.joined(separator: "\n"))
      try rack.publish("c1")
      #expect(try !rack.run("boot list").contains("unknown"))
      try rack.run("boot retire c1")
      try rack.run("boot reports log")
      #expect(try !rack.run("boot list").contains("02:00:00:00:00:09"))
    }
  }

  @Test(arguments: [false, true])
  func `a machine that left the profiles is not listed as unknown`(isReplaced: Bool) throws {
    try with { rack in
      let node = "node: c1\naddresses: {net1: 10.1.0.12}\nmac: "
      try rack.write("rack/nodes/c1.yaml", node + "\"02:00:00:00:00:09\"")
      try rack.publish("--all")
      try rack.write(
        "log",
        "10.1.0.12 - - [02/Jan/2026:03:04:05 +0000] \"GET /report/c1/fit?mac=02:00:00:00:00:09&fit=yes HTTP/1.1\" 204\n"
      )
      try rack.run("boot reports log")
      #expect(try rack.run("boot list").contains("2026-01-02"))
      try rack.write("rack/nodes/c1.yaml", node + "\"02:00:00:00:00:0a\"")
      if !isReplaced { try HostFile.removeTree(rack.place.folder + "/rack/nodes/c1.yaml") }
      try rack.publish("--all")
      #expect(try !rack.run("boot list").contains("02:00:00:00:00:09"))
    }
  }

  @Test(arguments: [
    ("machine: {virtual: false}", "NB006"), ("kernel: {modules: [smartpqi]}", "NB006"),
    ("kernel: {modules: [bnx2x]}", "NB041"), ("netboot: {serial: \"0123456789\"}", "PR022"),
    ("netboot: {uuid: 03000200-0400-0500-0006-000700080009}", "PR022"),
    ("netboot: {firmware-files: [missing]}", "NB041"), ("machine: {memory: 512MiB}", "NB043"),
  ])
  func `a node that could not boot or install is refused`(line: String, code: String) throws {
    try with { rack in
      try rack.publish("b1")
      try rack.node("a1", 1, line)
      #expect(try rack.arm("a1 --yes", status: 1).contains("error[\(code)]"))
    }
  }

  @Test func `a node with addresses only in a VLAN needs firmware that tags, or another DHCP server`() throws
  {
    try with { rack in
      let links = "{lan: {mac: \"52:54:00:0a:00:01\"}, top: {vlan: 2, on: lan, addresses: {net1: 10.1.0.11}}}"
      try rack.write("rack/nodes/a1.yaml", "node: a1\nlinks: \(links)\n")
      #expect(try rack.publish("a1", status: 1).contains("error[NB044]"))
      try rack.publish("a1 --dhcp proxy --server 10.1.0.1")
      try rack.write("rack/nodes/a1.yaml", "node: a1\nlinks: \(links)\nnetboot: {tagged: true}\n")
      try rack.publish("a1 --dhcp own")
      #expect(try rack.place.text("pxe/current/dhcp/hosts.d/rack-a1") == "52:54:00:0a:00:01,10.1.0.11,a1\n")
    }
  }

  @Test func `a server with an IPv6 address needs another DHCP server, and nodes with IPv6`() throws {
    try with { rack in
      let said = try rack.publish("a1 --server fd00::1", status: 1)
      #expect(said.contains("add --dhcp proxy"))
      #expect(try rack.publish("a1 --dhcp proxy --server fd00::1", status: 1).contains("error[NB040]"))
    }
  }

  @Test func `a change to IPv6 or to the own DHCP server minds machines that were published before`() throws {
    try with { rack in
      let fleet = try rack.place.text("rack/fleet.yaml")
      try rack.write(
        "rack/fleet.yaml", fleet.replacing("networks:", with: "networks:\n  six: {cidr: \"fd00::/64\"}"))
      let node = try rack.place.text("rack/nodes/a1.yaml")
      try rack.write(
        "rack/nodes/a1.yaml",
        node.replacing(/mac: .*\naddresses: .*/) { _ in
          "links: {eth: {mac: \"52:54:00:0a:00:01\", addresses: {net1: 10.1.0.11, six: \"fd00::11\"}}}"
        })
      try rack.publish("--all --dhcp proxy --server 10.1.0.1")
      let before = try rack.script("b1")
      #expect(try rack.publish("a1 --server fd00::1", status: 1).contains("published for IPv4: rack/b1"))
      #expect(try rack.script("b1") == before)
      #expect(try rack.publish("a1 --dhcp own").contains("can serve them: rack/b1"))
      try rack.place.require("boot", "retire", "b1", "--to", "pxe", "--profiles", "rack")
      try rack.publish("a1 --dhcp proxy --server fd00::1")
      #expect(try rack.script("a1").contains("imagegen.server=[fd00::1]"))
    }
  }

  @Test func `a serial number may have spaces`() throws {
    try with { rack in
      let serial = "VMware-56 4d 1a 2b 3c 4d 5e 6f-70 81 92 a3 b4 c5 d6 e7"
      try rack.node("a1", 1, "netboot: {serial: \(serial)}")
      try rack.publish("a1")
      try rack.publish("b1")
      #expect(try rack.place.text("pxe/current/http/serial/\(serial).ipxe") == rack.script("a1"))
      try rack.place.require("lint", "pxe")
    }
  }

  @Test func `arming says when a node would run nothing for lack of a release key`() throws {
    try with { rack in
      try rack.publish("b1")
      try rack.write(
        "rack/services/clock.yaml",
        "service: clock\nprogram: {sleep: {path: /bin/sleep}}\ncommand: [{program: sleep}, infinity]\n")
      try rack.node("a1", 1, "services: [clock]\noutputs+: [bundle]")
      #expect(try rack.arm("a1 --dry-run").contains("run `imagegen secrets rack "))
      try rack.place.require("secrets", "--profiles", "rack", "rack")
      #expect(try !rack.arm("a1 --dry-run").contains("NB047"))
    }
  }

  @Test func `a layout that Debian cannot boot is armed without an installer`() throws {
    try with { rack in
      try rack.publish("b1")
      try rack.node("a1", layout: "layout: zfs")
      #expect(
        try rack.arm("a1 --yes").contains("warning[NB042]")
          && !rack.script("a1").contains("imagegen.install"))
    }
  }
}
