public import Artifacts
public import Diagnostics
internal import Digests
public import FleetModel
public import NodeDescriptions

/// Writes `netboot/`: a node's iPXE script under its name and under each of its addresses, the kernel's
/// command line, and which images the script fetches.
public enum NetbootEmission {
  /// Tells the image and the disk guard that no boot server takes reports or gives orders.
  private static let noServer: String = "imagegen.server=none"

  /// The files of a node.
  ///
  /// - Parameter image: The node's boot image, or `nil` to write only the scripts that will load it.
  public static func artifacts(for node: Node, image: StaticImage? = nil) -> Checked<[Artifact]> {
    let image = image ?? StaticImage(for: node)
    let macs = node.macAddresses
    // The line's reserve has room for the name of the overlay and for `noServer`.
    let checked = KernelCommandLine.checked(
      for: node, imageArguments: image.arguments, prefix: "\(image.kernel.name) initrd=initrd")
    var report = checked.report
    if macs.isEmpty {
      report.add(
        Diagnostic(
          NetbootRules.noAddress, "\(node.name.value) has no network interface to boot from",
          at: node.name.span, help: "add a `mac` to the node, or set `outputs-: [netboot]`"))
    }
    guard let commandLine = checked.value, !report.hasErrors else { return Checked(nil, report) }
    let words = commandLine.words + (node.hasBootImage ? [noServer] : [])
    let script = BootScript.tried(
      node: node.name.value.description, kernel: image.kernel.uri, words: words,
      initrds: image.initrds.map { ($0.role.rawValue, $0.uri) })
    let bytes = Array((script + LastResort.disk.ipxe).utf8)
    var files: [(String, ArtifactKind, [UInt8], Origin)] = [
      ("\(node.name.value).ipxe", .ipxe, bytes, node.name.origin),
      ("cmdline", .cmdline, Array("\(words.joined(separator: " "))\n".utf8), node.name.origin),
      (ImageReferences.fileName, .manifest, ImageReferences.bytes(of: image, for: node), node.name.origin),
    ]
    files += macs.map { ("mac-\($0.value.hyphenated).ipxe", .ipxe, bytes, $0.origin) }
    let artifacts = files.compactMap { name, kind, bytes, origin in
      ArtifactPath("netboot/\(name)").map {
        Artifact($0, kind: kind, content: .bytes(bytes), origin: origin)
      }
    }
    return Checked(artifacts + imageArtifacts(of: image, origin: node.name.origin), report)
  }

  private static func imageArtifacts(of image: StaticImage, origin: Origin) -> [Artifact] {
    image.files.compactMap { file in
      guard let source = file.source, let path = ArtifactPath("netboot/" + file.uri) else { return nil }
      return Artifact(
        path, kind: .image, content: .hardLink(path: source.path, digest: source.digest, size: source.size),
        origin: origin)
    }
  }

  /// Describes a node's files in `netboot/`.
  public static func settings(of files: [Artifact]) -> [Setting] {
    let images = files.filter { $0.kind == .image }
    let scripts = files.filter { $0.kind != .image }
    var settings = [
      Setting(
        "network boot", covering: scripts,
        meaning: ChangeMeaning(.content, "changes the next boot from the network")),
      Setting("boot image", covering: images, meaning: bootImageMeaning),
    ].compactMap(\.self)
    for file in files where file.kind == .cmdline {
      guard case .bytes(let bytes) = file.content else { continue }
      // An installed system does not care whether a boot server takes its reports.
      let arguments = bytes.replacing(Array((" " + noServer).utf8), with: [])
      settings.append(
        Setting(
          "kernel arguments", digest: SHA256.digest(of: arguments), files: [file.path.description],
          meaning: ChangeMeaning(.reboot, "takes effect at the next boot")))
    }
    return settings
  }

  /// Returns what it means that a stored boot image is damaged, or `nil` for any other change.
  public static func meaning(of change: FileChange) -> ChangeMeaning? {
    change.path(below: "netboot/images") == nil ? nil : bootImageMeaning
  }

  private static let bootImageMeaning: ChangeMeaning = .init(
    .content, "a build without --boot-image removes this outdated or damaged image")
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
