internal import Archives
public import Diagnostics
public import Digests
public import FleetModel
internal import Host
public import NetbootEmission

/// The machines of some nodes and the files that they boot. Nodes that boot the same image share it.
public struct NodeImageSet: Sendable {
  public private(set) var machines: [BootMachine] = []
  /// How each machine boots, in the order of the machines.
  public private(set) var firmware: [String] = []
  /// The kernel arguments that a machine's image needs for itself, by `FLEET/NODE`.
  public private(set) var imageArguments: [String: [String]] = [:]
  /// By the path in the store.
  public private(set) var files: [String: DigestedBytes] = [:]
  /// Findings about the nodes' images.
  public private(set) var report = Report()
  /// Errors about machines that this server's DHCP has no address for.
  public private(set) var unreachable = Report()
  /// What is worth knowing and keeps nothing from booting.
  public private(set) var notes: [String] = []
  let options: ImageOptions
  private var subnets: [BootSubnet] = []
  private var loaders: [String: StoredFile] = [:]
  private var discoveryImage: DiscoveryImage?
  /// Images that were made now, and the files of this host that they were made of.
  private var made: [(image: ImageMemo.Image, of: [String])] = []

  /// Makes what the nodes boot, or takes what the root remembers.
  public nonisolated(nonsending) init(of nodes: [PlacedNode], _ options: ImageOptions)
    async throws(CommandFailure)
  {
    self.options = options
    guard !nodes.isEmpty else { return }
    // Meanwhile, as reading the parts of an image keeps only one processor busy.
    async let overlays = nodes.mapped(jobs: options.jobs) { Self.overlay(for: $0.node) }
    guard let images = try gather(nodes) else { return }
    for (placed, overlay) in zip(nodes, await overlays) {
      guard let image = images[placed.choice(options)] else { continue }
      do throws(ArchiveError) { add(placed.node, image, overlay: try overlay.get()) } catch {
        throw CommandFailure(
          status: .environment, message: "cannot build the boot image: \(error)", help: nil)
      }
    }
    try checkSignedChains(of: nodes)
  }

  /// Reports what keeps the new images from booting through GRUB.
  private mutating func checkSignedChains(of nodes: [PlacedNode]) throws(CommandFailure) {
    guard !report.hasErrors else { return }
    let nodesByIdentity = Dictionary(nodes.map { ($0.node.identity, $0) }) { first, _ in first }
    var signedKernels: [StoredFile: Bool] = [:]
    for machine in machines {
      let record = options.keptLoaders?[machine]
      let keepsGRUB = record?.bootsByGRUB == true && record?.unified.isEmpty == true
      guard machine.bootsByGRUB || keepsGRUB, let node = nodesByIdentity[machine.identity]?.node else {
        continue
      }
      if signedKernels[machine.kernel] == nil {
        // A published kernel has passed this check, and may be on another host.
        signedKernels[machine.kernel] =
          keepsGRUB && record?.kernel == machine.kernel ? true : try isSigned(machine.kernel)
      }
      report.merge(SignedChain.report(on: node, isKernelSigned: signedKernels[machine.kernel] == true))
    }
  }

  /// What a root is asked to serve.
  public var edition: Edition {
    var edition: Edition = Edition()
    (edition.machines, edition.subnets, edition.loaders) = (machines, subnets, loaders)
    edition.discoveryImage = discoveryImage
    return edition
  }

  /// Adds what the machines of these nodes boot until they are discovered: the built-in image that the first one asks for.
  public mutating func addDiscoveryImage(for awaited: [PlacedNode]) throws(CommandFailure) {
    var choice: ImageChoice = .builtIn(
      kernel: options.kernel, modules: options.modules,
      ImageChoice.Hardware(drivers: .server, firmwarePackages: [], firmwareDirectories: [], takesCloud: false)
    )
    if let first = awaited.first, case .builtIn(let kernel, let modules, _) = first.choice(options) {
      report.merge(first.imageReport(options))
      let isVirtual: Bool = first.node.machine.isVirtual?.value == true
      choice = .builtIn(kernel: kernel, modules: modules, first.hardware(takesCloud: isVirtual))
    }
    guard !report.hasErrors, let image = try image(choice, for: awaited.map(\.node)) else { return }
    discoveryImage = DiscoveryImage(kernel: image.kernel, base: image.initrds[0].file)
    try addLoaders(options.ipxe, for: awaited)
  }

  /// How a node boots from the network, as `prove` calls it.
  public static func firmware(of node: Node) -> String {
    (node.firmware ?? .bios).hasUEFI ? "uefi" : "bios"
  }

  /// The images and loaders that the nodes boot; `nil` where an error was found.
  private mutating func gather(_ nodes: [PlacedNode]) throws(CommandFailure) -> [ImageChoice: NodeImage]? {
    var images: [ImageChoice: NodeImage] = [:]
    for placed in nodes {
      let found = placed.imageReport(options)
      report.merge(found)
      if found.hasErrors { continue }
      let choice = placed.choice(options)
      if images[choice] == nil {
        let sharing = nodes.filter { $0.choice(options) == choice }
        guard let image = try image(choice, for: sharing.map(\.node)) else { return nil }
        images[choice] = image
      }
      guard let image = images[choice] else { continue }
      if let contents = image.contents { report.merge(ImageFitness.report(on: placed.node, contents)) }
      report.merge(ImageFitness.report(on: placed.node, needing: image.memory, for: "the boot image"))
    }
    guard !report.hasErrors else { return nil }
    if options.includesLoaders { try addLoaders(options.ipxe, for: nodes) }
    if options.usesGRUB {
      for (name, bytes) in try SignedChain.loaders() { loaders[name] = put(name, bytes) }
    }
    return report.hasErrors ? nil : images
  }

  private static func overlay(for node: Node) -> Result<[UInt8], ArchiveError> {
    // UEFI's kernels put archives one behind the other, wherever the first ends; only a compressed one may start at
    // any byte (init/initramfs.c).
    Result { () throws(ArchiveError) in
      try ArchiveWriter.cpio(BuiltInImage.overlay(for: node), compression: .gzip(level: 9))
    }
  }

  private mutating func add(_ node: Node, _ image: NodeImage, overlay: [UInt8]) {
    var initrds = image.initrds
    if image.takesOverlay { initrds.append(("node", put("\(node.name.value).cpio", overlay))) }
    let prefix = "kernel " + KernelCommandLine.text(of: [], loading: initrds.map(\.name))
    let checked = KernelCommandLine.checked(
      for: node, imageArguments: image.words, prefix: prefix)
    report.merge(checked.report)
    guard let line = checked.value,
      var machine = BootMachine(node, kernel: image.kernel, initrds: initrds, commandLine: line)
    else { return }
    if !image.words.isEmpty { imageArguments[machine.identity] = image.words }
    machine.kernelVersion = image.kernelVersion
    machine.drivers = node.imageDrivers
    machine.diskGuard = image.takesOverlay ? .contents : .unknown
    if image.takesOverlay, let former = options.armedOver?.machine(machine.node, in: machine.fleet),
      former.diskGuard != .contents
    {
      notes.append(
        "\(node.identity) gets a new boot image: the published one cannot tell whether a disk is blank")
    }
    machine.bootsByGRUB = options.usesGRUB
    machines.append(machine)
    if let link = node.taggedBootLink {
      unreachable.add(
        Diagnostic(
          NetbootRules.taggedBoot, "\(node.name.value) has IPv4 addresses only in tagged VLANs",
          at: link.span,
          help: """
            set the VLAN in its firmware and add `netboot: {tagged: true}`, or give its boot interface an address \
            in the untagged network
            """,
          node: node.name.value.description))
    } else if machine.cards.allSatisfy({ $0.address == nil }) {
      unreachable.add(
        Diagnostic(
          NetbootRules.noBootAddress, "\(node.name.value) has no IPv4 address for DHCP to give it",
          at: node.name.span, help: "add `addresses` in a network of its boot interface",
          node: node.name.value.description))
    }
    firmware.append(Self.firmware(of: node))
    for subnet in BootSubnet.all(of: node) where !subnets.contains(subnet) { subnets.append(subnet) }
  }

  /// What nodes of one choice boot; `nil` where something is to be said of it.
  private mutating func image(
    _ choice: ImageChoice, for nodes: [Node]
  ) throws(CommandFailure) -> NodeImage? {
    switch choice {
    case .published(let kernel, let base, let version):
      if options.kernel != nil {
        notes.append("arming keeps the published kernel \(version); run `\(imagegen: .publish)` to change it")
      }
      return NodeImage(
        kernel: kernel, initrds: [("base", base)], words: [], takesOverlay: true, contents: nil,
        kernelVersion: version)
    case .builtIn(let kernel, let modules, let hardware):
      let source = try KernelSource.find(kernel, modules: modules, takesCloud: hardware.takesCloud)
      let wanted = Set(nodes.flatMap { ($0.kernelModules + $0.bootModules).map(\.value) }).sorted()
      let image = try builtIn(source, hardware, wanted: wanted)
      for module in image.missing { notes.append("kernel \(image.version) has no module \(module)") }
      return NodeImage(
        kernel: image.kernel, initrds: [("base", image.base)], words: [], takesOverlay: true,
        contents: ImageContents(
          name: "kernel \(image.version)", drivers: image.drivers, firmware: image.firmware,
          missingFirmware: image.missingFirmware),
        kernelVersion: image.version)
    case .nixos(let folder):
      let read: (image: NixImage?, reason: String)
      do throws(HostError) { read = try NixImage.read(folder) } catch { throw .environment(error) }
      guard let image = read.image else {
        for node in nodes {
          report.add(
            Diagnostic(
              NetbootRules.imageNotWhole, "\(folder) is not a NixOS netboot image: \(read.reason)",
              at: node.netboot.image?.span,
              help: NixImage.buildAdvice(for: node, directory: folder),
              node: node.name.value.description))
        }
        return nil
      }
      for node in nodes { report.merge(image.report(on: node, directory: folder)) }
      return NodeImage(
        kernel: put(image.kernel.name, image.kernel.bytes),
        initrds: [("initrd", put("initrd", image.initrd))],
        words: image.words, takesOverlay: false, contents: nil)
    }
  }

  /// The image that all nodes share: the one that this root remembers, or else one made now.
  private mutating func builtIn(
    _ source: KernelSource, _ hardware: ImageChoice.Hardware, wanted: [String]
  ) throws(CommandFailure) -> ImageMemo.Image {
    let memo = options.root.map(ImageMemo.init)
    let key =
      ImageParts.key(source, wanted: wanted, installer: options.installer) + [hardware.drivers.rawValue]
    // The memo would not notice a new file in their directories.
    let hasFirmware: Bool = !hardware.firmwareDirectories.isEmpty || !hardware.firmwarePackages.isEmpty
    if !hasFirmware, let image = memo?.image(for: key) { return image }
    let base = try BaseImage(
      source, hardware, wanted: wanted, installer: options.installer, jobs: options.jobs)
    let image = ImageMemo.Image(
      key: key, version: source.version, missing: base.missing, drivers: base.contents.drivers,
      kernel: put("vmlinuz", base.kernel), base: put("base.cpio", base.archive),
      firmware: base.contents.firmware, missingFirmware: base.contents.missingFirmware)
    if !hasFirmware { made.append((image, base.sources)) }
    return image
  }

  private func isSigned(_ kernel: StoredFile) throws(CommandFailure) -> Bool {
    do throws(HostError) {
      return SignedChain.isSigned(try bytes(of: kernel))
    } catch {
      throw .environment(error)
    }
  }

  /// Lets the root, whose store has these files by now, remember the images.
  public func remember() {
    for (image, files) in made { options.root.map(ImageMemo.init)?.keep(image, madeOf: files) }
  }

  /// iPXE as the firmware loads it; which there are decides what DHCP offers.
  private mutating func addLoaders(_ folder: String, for nodes: [PlacedNode]) throws(CommandFailure) {
    var names = [
      ("undionly.kpxe", "undionly.kpxe"), ("snponly-x86_64.efi", "snponly.efi"),
      // The package in nixpkgs has no snponly.efi.
      ("snponly-x86_64.efi", "snp.efi"), ("snponly-x86_64.efi", "ipxe.efi"),
      ("snponly-arm64.efi", "snponly-arm64.efi"),
    ]
    // This is Debian's name. A further loader makes every boot test outdated, so it is taken only when it is needed.
    if nodes.contains(where: { $0.node.target.architecture.value == .aarch64 }) {
      names.append(("snponly-arm64.efi", "ipxe-arm64.efi"))
    }
    do throws(HostError) {
      for (name, file) in names where loaders[name] == nil {
        guard try HostFile.status(folder + "/" + file) != nil else { continue }
        loaders[name] = put(name, try HostFile.read(folder + "/" + file, limit: 16 << 20))
      }
    } catch {
      throw .environment(error)
    }
    guard loaders["undionly.kpxe"] != nil, loaders["snponly-x86_64.efi"] != nil else {
      throw CommandFailure(
        status: .environment, message: "undionly.kpxe and snponly.efi are missing in \(folder)",
        help: "run `apt-get install ipxe`, or give their directory with --ipxe; "
          + "with Nix, run `nix build nixpkgs#ipxe --out-link ipxe` and add --ipxe ipxe")
    }
  }

  /// Adds a file for the store.
  package mutating func put(_ name: String, _ bytes: [UInt8]) -> StoredFile {
    let content = DigestedBytes(bytes)
    let file = StoredFile(name: name, digest: content.digest, size: bytes.count)
    files[file.path] = content
    return file
  }
}
