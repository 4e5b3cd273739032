public import Artifacts
public import Diagnostics
internal import Encodings
public import FleetModel
public import NodeDescriptions

/// Writes `vm/`: scripts that make the node's disk and start the node under QEMU, with the addresses,
/// the serial number and the network that its profile gives it.
public enum MachineEmission {
  /// The virtual machine of a node; none if it could not have the node's disks.
  public static func machine(for node: Node, of fleet: Fleet) -> Checked<VirtualMachine> {
    for disk in MachineDisk.all(node) where !disk.isSerialPlain {
      return Checked(
        nil,
        Report(
          Diagnostic(
            NetbootRules.diskSerial,
            "serial number '\(disk.serial ?? "")' would be changed by virtio or udev", at: disk.origin?.span,
            help: "use at most \(MachineDisk.serialLimit) letters, digits, dots, hyphens or underscores",
            node: node.name.value.description)))
    }
    return Checked(VirtualMachine(node, of: fleet))
  }

  /// The files of a node; `create-disk` only where the disk is ours.
  public static func artifacts(for node: Node, of fleet: Fleet) -> Checked<[Artifact]> {
    let checked = machine(for: node, of: fleet)
    guard let machine = checked.value else { return Checked(nil, checked.report) }
    var files = [(machine.launch, ArtifactKind.launch, node.machine.memory.origin)]
    if let script = machine.createDisk, let first = node.machineDisks.first {
      files.append((script, .disk, first.size.origin))
    }
    return Checked(
      files.compactMap { script, kind, origin in
        ArtifactPath("vm/" + script.name).map {
          Artifact($0, mode: 0o755, kind: kind, content: .bytes(Array(script.text.utf8)), origin: origin)
        }
      })
  }

  /// A script with what the profile decides in variables before it.
  static func script(_ body: String, title: String, values: KeyValuePairs<String, String>) -> String {
    "#!/bin/sh\n# \(title), as its profile says. Written by imagegen.\n"
      + values.map { "\($0)=\(shellWord($1))\n" }.joined() + body
  }

  /// Describes a node's files in `vm/`.
  public static func settings(of files: [Artifact], on node: Node) -> [Setting] {
    let meaning = ChangeMeaning(.content, "takes effect when the virtual machine is started again")
    var settings = [Setting("virtual machine", covering: files, meaning: meaning)].compactMap(\.self)
    for file in files where file.kind == .disk {
      let sizes = node.machineDisks.map { "\($0.size.value.bytes)" }.joined(separator: " ")
      let words =
        "the virtual disks change size; takes effect only with a new installation, which wipes the disk"
      settings.append(
        Setting(
          "virtual disks", fingerprint: sizes, files: [file.path.description],
          meaning: ChangeMeaning(.wipe, words)))
    }
    return settings
  }
}
