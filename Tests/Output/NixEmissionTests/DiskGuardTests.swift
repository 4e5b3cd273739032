import Host
import Encodings
import Repository
import Requirements
import Testing

/// `nix/disk-guard.nix`: its script, with stand-ins for what disko and nixpkgs give it, run by a shell.
@Suite(.requires(.nix)) struct DiskGuardTests {
  private static let disks: String = """
    main = { device = "/dev/vda"; serial = "node01"; bytes = 1000; };
    second = { device = "/dev/vdb"; serial = null; bytes = 500; };
    """

  /// The guarded scripts of a node.
  ///
  /// - Parameters:
  ///   - said: What the profile says of its disks.
  ///   - known: What disko has evaluated.
  private static func expression(
    said: String = disks, known: String = "", pools: String = "", _ result: String
  ) -> String {
    """
    (import \(Repository.root)/Tests/Output/NixEvaluation/disk-guard-scripts.nix {
      module = \(Repository.root)/nix/disk-guard.nix;
      disks = { \(known) };
      pools = { \(pools) };
      imagegen = { disks = { \(said) }; diskOwner = "plasmacloud/node01"; diskFirmware = "uefi"; };
    })\(result)
    """
  }

  /// The status and what was said, and the first disk's mark afterwards.
  ///
  /// - Parameter machine: Name, serial number and bytes of each disk.
  private func run(
    _ machine: [(String, String, Int)] = [("vda", "node01", 1024), ("vdb", "", 512)], said: String = disks,
    known: String = "", mark: String = "", hasUEFI: Bool = true, pools: String = "",
    script: String = "diskoScript", variant: String = "installer"
  ) throws -> (status: Int32, said: String, mark: String, hostID: [UInt8]) {
    let tool = try NixTool()
    defer { try? tool.remove() }
    let sector = Array(mark.utf8) + [UInt8](repeating: 0, count: 4096 - mark.utf8.count)
    for (name, serial, bytes) in machine {
      try tool.write(
        [UInt8](repeating: 0, count: 255 * 4096) + (name == "vda" ? sector : []), to: "dev/" + name)
      try tool.write(Array("\(bytes / 512)\n".utf8), to: "block/\(name)/size")
      try tool.write(Array(serial.utf8), to: "block/\(name)/serial")
    }
    let json = try tool.json(
      of: Array(Self.expression(said: said, known: known, pools: pools, "." + script).utf8))
    try tool.write(Array(try #require(JSONReader.parse(Array(json.utf8)).text).utf8), to: "guard")
    // No block device can be made where tests run.
    for (name, script) in [
      ("blockdev", "read -r n < \"block/${2##*/}/size\" && echo $((n * 512))"),
      ("lsblk", "cat \"block/${5##*/}/serial\""),
    ] {
      try HostFile.write(Array("#!/bin/sh\n\(script)\n".utf8), to: "\(tool.folder)/\(name)", mode: 0o755)
    }
    try HostFile.makeDirectories(tool.folder + "/sys/firmware" + (hasUEFI ? "/efi" : ""), mode: 0o755)
    try tool.write(Array("ID=nixos\nVARIANT_ID=\(variant)\n".utf8), to: "etc/os-release")
    try tool.write([1, 1, 1, 1], to: "etc/hostid")
    var environment = ["PATH": tool.folder + ":/usr/bin:/bin:/usr/sbin:/sbin", "IMAGEGEN_DISK_TEST": "-f"]
    for (name, path) in ["SYS": "sys", "RUN": "run", "DEVICES": "dev", "BLOCK": "block", "ETC": "etc"] {
      environment["IMAGEGEN_" + name] = "\(tool.folder)/\(path)"
    }
    let result = try HostProgram.run(
      ["/bin/bash", "guard"], environment: environment, directory: tool.folder)
    let left = ((try? HostFile.read(tool.folder + "/dev/vda", limit: 2 << 20)) ?? []).suffix(4096).filter {
      $0 != 0
    }
    return (
      result.status, String(decoding: result.output + result.errors, as: UTF8.self),
      String(decoding: left, as: UTF8.self), try HostFile.read(tool.folder + "/etc/hostid", limit: 64)
    )
  }

  @Test func `Every script of disko's that can wipe is guarded, whatever it is called`() throws {
    let tool = try NixTool()
    defer { try? tool.remove() }
    let json = try tool.json(
      of: Array(Self.expression("").utf8))
    let build = try #require(JSONReader.parse(Array(json.utf8)).members)
    let wiping = [
      "destroy", "format", "formatMount", "destroyFormatMount", "destroyScript", "formatScript",
      "diskoScript", "disko",
    ]
    #expect(Set(build.map(\.key)) == Set(wiping.flatMap { [$0, $0 + "NoDeps"] }))
    for member in build { #expect(member.value.text?.contains("nothing was wiped") == true, "\(member.key)") }
  }

  @Test func `A disk of another node is not wiped, and the own one is marked`() throws {
    let fresh = try run()
    #expect(fresh.status == 0 && fresh.mark.contains("IMAGEGEN-OWNER plasmacloud/node01\n"), "\(fresh.said)")
    // An order that a boot server gave before this installation knows neither its nonce nor its number.
    let again = try run(mark: fresh.mark)
    let lines = fresh.mark.split(separator: "\n")
    let (nonce, number) = (
      try #require(lines.first { $0.contains("NONCE") }), try #require(lines.first { $0.contains("NUMBER") })
    )
    #expect(again.status == 0 && again.mark.contains(nonce.replacing("NONCE", with: "FORMER") + "\n"))
    #expect(!again.mark.contains(nonce) && !again.mark.contains(number))
    let foreign = "IMAGEGEN-NONCE 0123\nIMAGEGEN-OWNER staging/node01\n"
    let other = try run(mark: foreign)
    #expect(other.status == 1 && other.said.contains("belongs to staging/node01") && other.mark == foreign)
  }

  @Test(arguments: ["diskoScript", "mountScript"])
  func `An installer has the node's host id before disko touches a pool`(script: String) throws {
    let done = try run(pools: "tank = { };", script: script)
    #expect(done.said == "wiped\n" && done.hostID == [0x00, 0x2c, 0x1b, 0x0a], "\(done)")
    #expect(done.mark.isEmpty == (script == "mountScript"))
  }

  @Test func `The host id stays on another system, without a pool, and after a refusal`() throws {
    let runs = [
      try run(pools: "tank = { };", variant: "server"), try run(),
      try run(hasUEFI: false, pools: "tank = { };"),
    ]
    #expect(runs.map(\.status) == [0, 0, 1] && runs.allSatisfy { $0.hostID == [1, 1, 1, 1] })
  }

  @Test func `Firmware of the wrong kind stops it`() throws {
    let run = try run(hasUEFI: false)
    #expect(run.status == 1 && run.said.contains("booted with BIOS, and the layout is for UEFI"))
  }

  @Test func `Nothing is wiped unless every disk is the profile's`() throws {
    let second = ("vdb", "", 512)
    #expect(try run([("vda", "node01  ", 1024), second]).said == "wiped\n")
    #expect(try run([("vda", "node01", 2048), second]).said == "wiped\n")
    for (machine, reason) in [
      ([("vda", "node01", 512), second], "disk main (vda) has 512 bytes, and the profile says 1000"),
      ([("vda", "node02", 1024), second], "disk main with serial number node01 is not there"),
      (
        [("vda", "node02", 1024), second, ("vdc", "node01", 1024)],
        "(/dev/vda) is not the disk with the profile's serial"
      ),
      ([("vda", "node01", 1024)], "disk second (/dev/vdb) is not there"),
    ] {
      let refused = try run(machine)
      #expect(refused.status == 1 && refused.said.contains(reason), "\(refused.said)")
      #expect(refused.said.hasSuffix("imagegen: nothing was wiped\n") && refused.mark == "")
    }
  }

  @Test func `A disko file that states no size gets a plain name only where no other disk could have it`()
    throws
  {
    let known = """
      main = { device = "/dev/vda"; content = { type = "gpt"; partitions.a = { name = "a"; _index = 1; start = "0"; end = "+1K"; }; }; };
      """
    #expect(try run([("vda", "", 4096)], said: "", known: known).said == "wiped\n")
    #expect(try run([("vda", "", 512)], said: "", known: known).said.contains("smaller than the 1024 bytes"))
    #expect(
      try run([("vda", "", 4096), ("vdb", "", 512)], said: "", known: known).said.contains(
        "may be vda or vdb"))
  }

  @Test(arguments: [
    (#""+512M" "-0""#, 512 << 20), (#""+1G" "+0100M" "-4G" "+2048""#, 1125 << 20),
    (#""2GiB" "+1G""#, 2 << 30),
    (#""-0""#, 0),
  ])
  func `A disk needs at least the room of its partitions of fixed size`(ends: String, bytes: Int) throws {
    let tool = try NixTool()
    defer { try? tool.remove() }
    let expression = """
      let
        ends = [ \(ends) ];
        partition = index: rec {
          name = toString index;
          value = { inherit name; _index = index + 1; start = "0"; end = builtins.elemAt ends index; };
        };
        partitions = builtins.listToAttrs (builtins.genList partition (builtins.length ends));
        disk.main = { device = "/dev/vda"; content = { type = "gpt"; inherit partitions; }; };
      in (import \(Repository.root)/nix/disk-plan.nix { inherit disk; }).disks.main.leastBytes
      """
    #expect(try JSONReader.parse(Array(tool.json(of: Array(expression.utf8)).utf8)).number == bytes)
  }
}
