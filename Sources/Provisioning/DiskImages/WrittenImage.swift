public import Diagnostics
internal import Encodings
internal import FleetModel

/// A node's image on this host, and the commands that make a machine of it.
public struct WrittenImage: Sendable {
  public struct Disk: Sendable {
    /// As in the profile.
    public let name: String
    /// Absolute.
    public let path: String
    let serial: String?

    /// `,serial=…`, if a virtio disk can have it and the hypervisors' option lists can hold it.
    fileprivate var serialOption: String {
      guard let serial, serial.utf8.count <= 20,
        serial.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-._".contains($0)) })
      else { return "" }
      return ",serial=" + serial
    }
  }

  let node: Node
  public let format: ImageFormat
  /// The one that boots first.
  public let disks: [Disk]
  /// Whether the node installs a release by itself.
  public let hasRelease: Bool
  /// Warnings.
  public let report: Report

  /// For a shell on a Proxmox host that has the files at the same paths; `nil` if qm cannot take such a path.
  public var proxmox: String? {
    guard !disks.contains(where: { $0.path.contains(",") }) else { return nil }
    var words: [String] = ["--name", "\(node.hostName.value)", "--memory", mebibytes, "--cores", processors]
    // Proxmox's own default for `qm create` is kvm64, which lacks instructions that many programs need.
    words += [
      "--cpu", "x86-64-v2-AES", "--ostype", "l26", "--agent", "1", "--serial0", "socket", "--boot",
      "order=virtio0",
    ]
    for (index, disk) in disks.enumerated() {
      words += ["--virtio\(index)", "local-lvm:0,import-from=\(disk.path)\(disk.serialOption),discard=on"]
    }
    for (index, card) in cards.enumerated() { words += ["--net\(index)", "virtio=\(card),bridge=vmbr0"] }
    return "qm create \"$(pvesh get /cluster/nextid)\" " + words.map(shellWord).joined(separator: " ")
  }

  /// For a shell on a host with libvirt. The machine runs on the files themselves.
  public var libvirt: String {
    var words: [String] = ["virt-install", "--import", "--name", "\(node.hostName.value)"]
    words += ["--memory", mebibytes, "--vcpus", processors, "--osinfo", "linux2020", "--graphics", "none"]
    words += ["--channel", "unix,target.type=virtio,target.name=org.qemu.guest_agent.0"]
    for disk in disks {
      // virt-install splits at commas, and reads quotes as a shell does.
      let path: String =
        disk.path.contains(",") && shellWord(disk.path) == disk.path ? "'\(disk.path)'" : shellWord(disk.path)
      words += ["--disk", "path=\(path),format=\(format.rawValue),bus=virtio\(disk.serialOption)"]
    }
    for card in cards { words += ["--network", "network=default,model=virtio,mac=\(card)"] }
    return words.map(shellWord).joined(separator: " ")
  }

  /// What the operator runs once the console has shown the host key.
  public var deploy: String {
    "\(imagegen: .deploy, node.identity, "--pin", "\(node.name.value)=SHA256:…", "--yes")"
  }

  /// The commands, with comments for a shell.
  public var text: String {
    let lines: [String] = [
      "# Proxmox: copy the image to the host, and choose storage and bridge.",
      proxmox ?? "# qm takes no path with a comma: use --to with another file.",
      "# libvirt: choose the network. The machine writes to the image itself.", libvirt,
      "# The machine creates its SSH host key, and its console shows: IMAGEGEN-HOSTKEY \(node.name.value)=SHA256:…",
      hasRelease
        ? "# It installs its release by itself. Pin that key with the next one:"
        : "# It then waits for its release and secrets. Pin that key and send them:",
      "#   " + deploy,
    ]
    return lines.map { $0 + "\n" }.joined()
  }

  private var mebibytes: String { "\(node.machine.mebibytes)" }
  private var processors: String { "\(node.machine.processors.value)" }

  /// The node finds its links by these addresses.
  private var cards: [String] { node.macAddresses.map { "\($0.value)" } }
}
