internal import Digests
internal import FleetModel
internal import Host
internal import NetbootEmission

/// A node's virtual machine as a process that boots from a lab's server.
public struct TrialMachine: Sendable {
  /// What it is called among the children.
  public static let name = "machine"
  /// The only one whose boots are simulated, and a proof compares a boot with its simulation.
  static let architecture = Architecture.x86_64

  let virtual: VirtualMachine
  let bootProtocol: VirtualMachine.BootProtocol
  /// `tcg` or `kvm`.
  let accelerator: String

  /// Whether QEMU is there.
  public static func require() throws(LabError) {
    let emulator = Emulator(architecture)
    _ = try BootServers.find(emulator.program, package: emulator.package)
    _ = try BootServers.find("qemu-img", package: "qemu-utils")
  }

  /// Makes its disks in a folder and starts it, its serial line among the children's lines.
  func start(in folder: String, _ children: inout ChildProcesses, segment: LabSegment) throws(LabError) {
    if let script = virtual.createDisk {
      let result = try LabError.host { () throws(HostError) in
        try HostProgram.run([try write(script, to: folder), "--state", folder])
      }
      guard result.status == 0 else {
        throw .failed(command: script.name, words: String(decoding: result.errors.prefix(200), as: UTF8.self))
      }
    }
    let arguments = virtual.networkBoot(
      by: bootProtocol, state: folder, accelerator: accelerator, group: segment.group, local: segment.local)
    try LabError.host { () throws(HostError) in
      try children.start(Self.name, [try write(virtual.launch, to: folder)] + arguments)
    }
  }

  /// What the machine is made of: QEMU's version and how it computes, and UEFI's code by digest.
  func machinery() throws(LabError) -> [(String, String)] {
    try LabError.host { () throws(HostError) in
      let result = try HostProgram.run([virtual.emulator.program, "--version"])
      let line = String(decoding: result.output, as: UTF8.self).split(separator: "\n").first
      var facts = [("qemu", line.map(String.init) ?? ""), ("accelerator", accelerator)]
      let firmware = virtual.firmwares.first { files in
        [files.code, files.variables].allSatisfy { (try? HostReader($0)) != nil }
      }
      if let firmware {
        let bytes = try HostFile.read(firmware.code, limit: 64 << 20)
        facts.append(("code", SHA256.digest(of: bytes).description))
      }
      return facts
    }
  }

  /// Returns its path.
  private func write(_ script: VirtualMachine.Script, to folder: String) throws(HostError) -> String {
    let path = "\(folder)/\(script.name)"
    try HostFile.write(Array(script.text.utf8), to: path, mode: 0o755)
    return path
  }
}
