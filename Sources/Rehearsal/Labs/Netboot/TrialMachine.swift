internal import Digests
public import Host

/// A machine of QEMU's that boots from a lab's server.
public struct TrialMachine: Sendable {
  /// What it is called among the crew.
  public static let name = "machine"

  /// The scripts that the node's build wrote: `create-disk` and `launch`.
  public var scripts: [(name: String, text: String)]
  /// How it boots: bios, uefi or uefi-http.
  public var firmware: String
  /// `tcg` or `kvm`.
  public var accelerator: String

  /// Whether QEMU is there.
  public static func require() throws(LabError) {
    _ = try BootServers.find("qemu-system-x86_64", package: "qemu-system-x86")
    _ = try BootServers.find("qemu-img", package: "qemu-utils")
  }

  /// Makes a machine, and starts none.
  public init(scripts: [(name: String, text: String)], firmware: String, accelerator: String) {
    self.scripts = scripts
    self.firmware = firmware
    self.accelerator = accelerator
  }

  /// Makes its disks in a folder and starts it, its serial line among the crew's lines.
  public func start(in folder: String, _ crew: inout HostCrew, segment: LabSegment) throws(LabError) {
    let result = try LabError.host { () throws(HostError) -> HostProgram.Result? in
      for (name, text) in scripts {
        try HostFile.write(Array(text.utf8), to: "\(folder)/\(name)", mode: 0o755)
      }
      guard scripts.contains(where: { $0.name == "create-disk" }) else { return nil }
      return try HostProgram.run(["\(folder)/create-disk", "--state", folder])
    }
    if let result, result.status != 0 {
      throw .failed(
        command: "create-disk", words: String(decoding: result.errors.prefix(200), as: UTF8.self))
    }
    // One processor: an emulated machine with several is slower, and none of what is proved depends on it.
    var words = [
      "\(folder)/launch", "--state", folder, "--boot", "network", "--accel", accelerator, "--serial", "stdio",
      "--group", segment.group, "--localaddr", segment.local, "--", "-smp", "1",
    ]
    if firmware != "bios" {
      // The firmware's own drivers, not those of QEMU's card, which is iPXE by itself.
      words += ["-global", "virtio-net-pci.romfile="]
      words += ["-fw_cfg", "name=opt/org.tianocore/IPv6PXESupport,string=no"]
    }
    if firmware == "uefi-http" { words += ["-fw_cfg", "name=opt/org.tianocore/IPv4PXESupport,string=no"] }
    let argv = words
    try LabError.host { () throws(HostError) in try crew.start(Self.name, argv) }
  }

  /// What the machine is made of: QEMU's version and how it computes, and UEFI's code by digest.
  public func machinery() throws(LabError) -> [(String, String)] {
    try LabError.host { () throws(HostError) in
      let result = try HostProgram.run(["qemu-system-x86_64", "--version"])
      let line = String(decoding: result.output, as: UTF8.self).split(separator: "\n").first
      var facts = [("qemu", line.map(String.init) ?? ""), ("accelerator", accelerator)]
      if firmware != "bios", let path = code {
        let bytes = try HostFile.read(path, limit: 64 << 20)
        facts.append(("code", SHA256.digest(of: bytes).description))
      }
      return facts
    }
  }

  /// UEFI's code that `launch` finds: the first of its list that is there.
  private var code: String? {
    for script in scripts where script.name == "launch" {
      for line in script.text.split(separator: "\n") {
        let words = line.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: true)
        let files = (words.first ?? "").split(separator: ":").map(String.init)
        if files.count == 2, files.allSatisfy({ $0.hasPrefix("/") && $0.hasSuffix(".fd") }),
          files.allSatisfy({ ((try? HostFile.status($0)) ?? nil) != nil })
        {
          return files[0]
        }
      }
    }
    return nil
  }
}
