import Host
import Encodings
import Repository
import Testing

/// `nix/disk-guard.nix`: its script, with stand-ins for what disko and nixpkgs give it, run by a shell.
@Suite struct DiskGuardTests {
  /// The guarded scripts, for two disks of a node.
  private static func expression(_ device: String, _ result: String) -> String {
    """
    (import \(Repository.root)/Tests/Output/NixEvaluation/disk-guard-scripts.nix {
      module = \(Repository.root)/nix/disk-guard.nix;
      imagegen = {
        disks = {
          main = { device = "\(device)"; serial = "node01"; bytes = 1000; };
          second = { device = "\(device)"; serial = null; bytes = 500; };
        };
        diskOwner = "plasmacloud/node01";
        diskFirmware = "uefi";
      };
    })\(result)
    """
  }

  /// The status and what was said, with disks of so many bytes, that serial number and that mark.
  private func run(
    isThere: Bool = true, bytes: Int, serial: String, mark: String = "", hasUEFI: Bool = true
  ) throws -> (status: Int32, said: String, mark: String) {
    let tool = try NixTool()
    defer { try? tool.remove() }
    let sector = Array(mark.utf8) + [UInt8](repeating: 0, count: 4096 - mark.utf8.count)
    let content = [UInt8](repeating: 0, count: 255 * 4096) + sector
    let device = try isThere ? tool.write(content, to: "disk") : tool.folder + "/disk"
    let json = try tool.json(
      of: Array(Self.expression(device, ".diskoScript").utf8))
    let script = try #require(JSONReader.parse(Array(json.utf8)).text)
    // No block device can be made where tests run.
    try tool.write(Array(script.replacing("[ ! -b ", with: "[ ! -e ").utf8), to: "guard")
    for (name, answer) in [("blockdev", "\(bytes)"), ("lsblk", serial)] {
      try HostFile.write(
        Array("#!/bin/sh\necho '\(answer)'\n".utf8), to: "\(tool.folder)/\(name)", mode: 0o755)
    }
    try HostFile.makeDirectories(tool.folder + "/sys/firmware" + (hasUEFI ? "/efi" : ""), mode: 0o755)
    let result = try HostProgram.run(
      ["/bin/bash", tool.folder + "/guard"],
      environment: ["PATH": tool.folder + ":/usr/bin:/bin", "IMAGEGEN_SYS": tool.folder + "/sys"])
    let said = String(decoding: result.output + result.errors, as: UTF8.self)
    let left = isThere ? try HostFile.read(device, limit: 2 << 20).suffix(4096).filter { $0 != 0 } : []
    return (result.status, said.replacing(device, with: "DISK"), String(decoding: left, as: UTF8.self))
  }

  @Test func `Every script of disko's that can wipe is guarded, whatever it is called`() throws {
    let tool = try NixTool()
    defer { try? tool.remove() }
    let json = try tool.json(
      of: Array(Self.expression("/dev/vda", "").utf8))
    let build = try #require(JSONReader.parse(Array(json.utf8)).members)
    let wiping = [
      "destroy", "format", "formatMount", "destroyFormatMount", "destroyScript", "formatScript",
      "diskoScript", "disko",
    ]
    #expect(Set(build.map(\.key)) == Set(wiping.flatMap { [$0, $0 + "NoDeps"] }))
    for member in build { #expect(member.value.text?.contains("nothing was wiped") == true, "\(member.key)") }
  }

  @Test func `A disk of another node is not wiped, and the own one is marked`() throws {
    let fresh = try run(bytes: 1000, serial: "node01")
    #expect(fresh.status == 0 && fresh.mark.contains("IMAGEGEN-OWNER plasmacloud/node01\n"))
    // An order that a boot server gave before this installation does not know it.
    let again = try run(bytes: 1000, serial: "node01", mark: fresh.mark)
    let former = try #require(fresh.mark.split(separator: "\n").first).replacing("NONCE", with: "FORMER")
    #expect(
      again.status == 0 && again.mark.contains(former + "\n") && !again.mark.hasPrefix(fresh.mark.prefix(40)))
    let foreign = "IMAGEGEN-NONCE 0123\nIMAGEGEN-OWNER staging/node01\n"
    let other = try run(bytes: 1000, serial: "node01", mark: foreign)
    #expect(other.status == 1 && other.said.contains("belongs to staging/node01") && other.mark == foreign)
  }

  @Test func `Firmware of the wrong kind stops it`() throws {
    let run = try run(bytes: 1000, serial: "node01", hasUEFI: false)
    #expect(run.status == 1 && run.said.contains("booted with BIOS, and the layout is for UEFI"))
  }

  @Test func `Nothing is wiped unless every disk is the profile's`() throws {
    func run(isThere: Bool = true, bytes: Int, serial: String) throws -> (Int32, String) {
      let run = try self.run(isThere: isThere, bytes: bytes, serial: serial)
      return (run.status, run.said)
    }
    #expect(try run(bytes: 1000, serial: "node01  ") == (0, "wiped\n"))
    #expect(try run(bytes: 2000, serial: "node01") == (0, "wiped\n"))
    let end = "imagegen: nothing was wiped\n"
    #expect(
      try run(bytes: 999, serial: "node01")
        == (1, "imagegen: disk main (DISK) has 999 bytes, and the plan needs 1000\n" + end))
    #expect(
      try run(bytes: 1000, serial: "node02")
        == (1, "imagegen: disk main (DISK) has serial number 'node02', not node01\n" + end))
    #expect(
      try run(isThere: false, bytes: 1000, serial: "node01")
        == (
          1, "imagegen: disk main (DISK) is not there\nimagegen: disk second (DISK) is not there\n" + end
        ))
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
