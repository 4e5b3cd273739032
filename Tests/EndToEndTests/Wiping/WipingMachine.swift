import Encodings
import Host
import Repository
import Testing

/// A machine that boots what a server serves: its disk is a file, and what is published runs on it.
struct WipingMachine {
  /// What disko's scripts are on one node, with the guard of the flake around them.
  struct Flake {
    let script: String
    let device: String

    /// Evaluates the modules that a build wrote.
    init(_ results: String, node: String) throws {
      let expression = """
        let
          inherit (import \(results)/flake/nodes/\(node)/hardware.nix { lib = { }; modulesPath = ""; }) imagegen;
          guarded = import \(Repository.root)/Tests/Output/NixEvaluation/disk-guard-scripts.nix {
            module = \(results)/flake/modules/disk-guard.nix;
            inherit imagegen;
          };
        in
        { script = guarded.diskoScript; inherit (imagegen.disks.main) device; }
        """
      let nix = try #require(HostProgram.find("nix-instantiate"), "nix-bin is not installed")
      let value = try HostProgram.run(
        [nix, "--store", "dummy://", "--eval", "--strict", "--json", "--expr", expression])
      try #require(value.status == 0, "\(String(decoding: value.errors, as: UTF8.self))")
      let json = try JSONReader.parse(value.output)
      script = try #require(json["script"]?.text)
      device = try #require(json["device"]?.text)
    }
  }

  /// What a fleet's machines run: the boot image as it is published, and disko's scripts.
  struct Programs {
    let image: String
    let flake: Flake
  }

  private static let diskBytes = 4 << 20

  private let folder: String
  private let programs: [String: Programs]
  private var disk: String { folder + "/dev/vda" }

  /// - Parameter programs: By fleet.
  init(_ folder: String, programs: [String: Programs]) throws {
    self.folder = folder
    self.programs = programs
    for path in ["dev", "run", "block/vda", "tools", "sys/firmware/efi"] {
      try HostFile.makeDirectories(folder + "/" + path, mode: 0o755)
    }
    let tell = "echo \"\\\"GET /report/$(imagegen-fact node)/$1?$2 HTTP/1.1\\\"\" >> \"$IMAGEGEN_RUN/log\""
    for (path, text) in [
      ("block/vda/serial", "plasma-node01\n"), ("block/vda/size", "\((100 << 30) / 512)\n"),
      ("run/mac", "52:54:00:00:01:01\n"),
      // In place of consoles, the network and a real disk.
      ("tools/imagegen-say", "#!/bin/sh\n"), ("tools/imagegen-tell", "#!/bin/sh\n\(tell)\n"),
      ("tools/blockdev", "#!/bin/sh\necho \(100 << 30)\n"),
      ("tools/lsblk", "#!/bin/sh\necho plasma-node01\n"),
    ] { try HostFile.write(Array(text.utf8), to: folder + "/" + path, mode: 0o755) }
    try replaceDisk()
  }

  func replaceDisk() throws {
    try HostFile.write([UInt8](repeating: 0, count: Self.diskBytes), to: disk, mode: 0o600)
  }

  /// Gives the machine the disk of another node, whose serial number would not tell.
  func swapDisk() throws {
    try replaceDisk()
    let marked = try run(
      "imagegen-mark vda \(String(repeating: "ab", count: 16)) plasmacloud/node02 installed", "plasmacloud")
    try #require(marked.status == 0, "\(marked.errors)")
  }

  /// Starts with a command line, as far as the point where somebody may install it.
  func start(_ commandLine: String, as fleet: String) throws {
    for path in ["run/claimed", "run/fit", "run/target", "run/wipe"] {
      try HostFile.removeTree(folder + "/" + path)
    }
    try HostFile.write(Array((commandLine + "\n").utf8), to: folder + "/cmdline", mode: 0o644)
    let report = try run("imagegen-report", fleet)
    try #require(report.status == 0, "\(report.errors)")
  }

  /// Whether the image gives the disk away; it stays as it is.
  func asksImage(as fleet: String) throws -> Bool {
    let before = try HostFile.read(disk, limit: Self.diskBytes)
    defer { try? HostFile.write(before, to: disk, mode: 0o600) }
    let status = try run("imagegen-claim", fleet).status
    try HostFile.removeTree(folder + "/run/claimed")
    return status == 0
  }

  /// Whether disko's script gets to wipe the disk.
  ///
  /// - Parameter isBooted: From the boot server, and not by an installer that knows of no order.
  func runDisko(as fleet: String, isBooted: Bool) throws -> Bool {
    let flake = try #require(programs[fleet]).flake
    // In place of udev.
    let script = flake.script.replacing(flake.device, with: "/dev/vda")
    try HostFile.write(Array(script.utf8), to: folder + "/disko", mode: 0o755)
    let result = try run("exec bash \(folder)/disko", fleet, isBooted: isBooted)
    #expect(result.output.contains("wiped\n") == (result.status == 0), "\(result.errors)")
    return result.status == 0
  }

  func finish(as fleet: String) throws { _ = try run("imagegen-installed", fleet) }

  /// What the machine told a server since the last time.
  func takeLog() throws -> String {
    let path = folder + "/run/log"
    guard try HostFile.status(path) != nil else { return "" }
    defer { try? HostFile.removeTree(path) }
    return String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
  }

  private func run(_ line: String, _ fleet: String, isBooted: Bool = true) throws -> Outcome {
    let image = try #require(programs[fleet]).image
    return Outcome(
      try HostProgram.run(
        ["sh", "-c", line],
        environment: [
          "PATH": "\(folder)/tools:\(isBooted ? image + "/sbin:" : "")/usr/sbin:/usr/bin:/sbin:/bin",
          "IMAGEGEN_NODE": image + "/etc/imagegen/node", "IMAGEGEN_RUN": folder + "/run",
          "IMAGEGEN_BLOCK": folder + "/block", "IMAGEGEN_DEVICES": folder + "/dev",
          "IMAGEGEN_CMDLINE": folder + "/cmdline", "IMAGEGEN_SYS": folder + "/sys",
          "IMAGEGEN_DISK_TEST": "-f",
        ]))
  }
}
