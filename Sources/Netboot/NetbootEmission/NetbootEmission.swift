public import Artifacts
public import Diagnostics
public import FleetModel
import Encodings

/// Writes `netboot/`: a node's iPXE script under its name and under each of its addresses, the kernel's
/// command line, and which images the script fetches.
public enum NetbootEmission {
  /// The files of a node.
  ///
  /// - Parameter images: `nil` for the fleet's installer, not built yet.
  public static func artifacts(for node: Node, images: BootImages? = nil) -> Checked<[Artifact]> {
    let images = images ?? .installer(node.target.architecture.value)
    let macs = node.macAddresses
    let checked = KernelCommandLine.checked(for: node, prefix: images.commandLinePrefix)
    var report = checked.report
    if macs.isEmpty {
      report.add(
        Diagnostic(
          NetbootRules.noAddress, "\(node.name.value) has no network interface to boot from",
          at: node.name.span, help: "add a `mac` to the node, or remove netboot from its outputs"))
    }
    guard let commandLine = checked.value, !report.hasErrors else { return Checked(nil, report) }
    let script = BootScript(
      node: node.name.value.description, images: images, commandLine: commandLine)
    let bytes = Array(script.text.utf8)
    var files: [(String, ArtifactKind, [UInt8], Origin)] = [
      ("\(node.name.value).ipxe", .ipxe, bytes, node.name.origin),
      ("cmdline", .cmdline, Array("\(commandLine.text)\n".utf8), node.name.origin),
      ("references.json", .manifest, images.references.sorted.pretty, node.name.origin),
    ]
    files += macs.map { ("mac-\($0.value.hyphenated).ipxe", .ipxe, bytes, $0.origin) }
    let artifacts = files.compactMap { name, kind, bytes, origin in
      ArtifactPath("netboot/\(name)").map {
        Artifact($0, kind: kind, content: .bytes(bytes), origin: origin)
      }
    }
    return Checked(artifacts, report)
  }

  /// What a change of a file in `netboot/` means; `nil` for others.
  public static func meaning(of change: FileChange) -> ChangeMeaning? {
    switch change.path(below: "netboot") {
    case "cmdline": ChangeMeaning(.reboot, "takes effect at the next boot")
    case "references.json": ChangeMeaning(.content, "the next boot from the network loads other images")
    case let name? where name.hasSuffix(".ipxe"):
      ChangeMeaning(.content, "changes the next boot from the network")
    default: nil
    }
  }
}

extension Node {
  /// Whether its profile, its disks or its MAC addresses say that it is a virtual machine.
  public var seemsVirtual: Bool {
    if let said = machine.isVirtual?.value ?? hardware?.isVirtual { return said }
    // VMware, Hyper-V, Xen, VirtualBox, Proxmox. QEMU and clouds use locally administered addresses.
    let makers: [UInt64] = [0x005056, 0x000c29, 0x00155d, 0x00163e, 0x080027, 0xbc2411]
    return hasVirtioDisks
      || macAddresses.allSatisfy { $0.value.bits >> 41 & 1 == 1 || makers.contains($0.value.bits >> 24) }
  }

  /// A VLAN, if all of its IPv4 addresses are in VLANs while its firmware sends untagged frames.
  public var taggedBootLink: Sourced<Name>? {
    guard !netboot.isTagged else { return nil }
    let addressed = links.filter { $0.addresses.contains { $0.address.value.width == 32 } }
    return addressed.allSatisfy { if case .vlan = $0.kind { true } else { false } }
      ? addressed.first?.name : nil
  }

  /// Whether one of its links has, or asks for, an IPv6 address.
  public var hasIPv6: Bool {
    addresses.contains { $0.address.value.width == 128 }
      || links.flatMap(\.automatic).contains { $0.method.value.width(in: $0.network) == 128 }
  }
}
