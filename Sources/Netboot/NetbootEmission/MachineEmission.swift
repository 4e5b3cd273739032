public import Artifacts
public import Diagnostics
internal import Encodings
public import FleetModel

/// Writes `vm/`: scripts that make the node's disk and start the node under QEMU, with the addresses,
/// the serial number and the network that its profile gives it.
public enum MachineEmission {
  /// The port of QEMU's multicast group that a node's first card is plugged into.
  public static func port(of node: Node, in fleet: Fleet) -> Int {
    let network = node.cards.first?.network
    return LaunchScript.firstPort + (network.flatMap { fleet.networks.keys.sorted().firstIndex(of: $0) } ?? 0)
  }

  /// The files of a node; `create-disk` only where the disk is ours.
  public static func artifacts(for node: Node, of fleet: Fleet) -> Checked<[Artifact]> {
    let disks = MachineDisk.all(node)
    for disk in disks where !disk.isSerialPlain {
      return Checked(
        nil,
        Report(
          Diagnostic(
            NetbootRules.diskSerial,
            "serial number '\(disk.serial ?? "")' would be changed by virtio or udev", at: disk.origin?.span,
            help: "use at most \(MachineDisk.serialLimit) letters, digits, dots, hyphens or underscores",
            node: node.name.value.description)))
    }
    let launch = LaunchScript(node: node, disks: disks, networks: fleet.networks.keys.sorted())
    var files = [("vm/launch", ArtifactKind.launch, launch.text, node.machine.memory.origin)]
    if let first = node.machineDisks.first {
      // Of a disk in a disko file alone no size is known.
      let size = { (disk: DiskRequest.Disk) in
        disk.size.value.bytes == 0 ? ByteCount(bytes: 40 << 30) : disk.size.value
      }
      let script = DiskScript(
        node: node, disks: zip(disks, node.machineDisks).map { ($0.file(of: node), size($1)) })
      files.append(("vm/create-disk", .disk, script.text, first.size.origin))
    }
    return Checked(
      files.compactMap { path, kind, text, origin in
        ArtifactPath(path).map {
          Artifact($0, mode: 0o755, kind: kind, content: .bytes(Array(text.utf8)), origin: origin)
        }
      })
  }

  /// A script with what the profile decides in variables before it.
  static func script(_ body: String, title: String, values: KeyValuePairs<String, String>) -> String {
    "#!/bin/sh\n# \(title), as its profile says. Written by imagegen.\n"
      + values.map { "\($0)=\(shellWord($1))\n" }.joined() + body
  }

  /// What a change of a file in `vm/` means; `nil` for others.
  public static func meaning(of change: FileChange) -> ChangeMeaning? {
    switch change.path(below: "vm") {
    case "launch": return ChangeMeaning(.content, "takes effect when the virtual machine is started again")
    case "create-disk":
      if let texts = change.texts, DiskScript.sizes(in: texts.former) == DiskScript.sizes(in: texts.next) {
        return ChangeMeaning(.content, "creates the same disks in another way")
      }
      return ChangeMeaning(
        .wipe,
        "the virtual disks change size; takes effect only with a new installation, which wipes the disk")
    default: return nil
    }
  }
}
