internal import Archives
internal import BootImages
public import DebianInstallation
public import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import SystemAssembly

/// All that installs one node for one order: the boot image with the kernel of the node's own Debian, and what it fetches.
public struct InstallerParts: Sendable {
  /// How they are made.
  public struct Options: Sendable {
    public var root: RootOptions
    /// A static imagegen-install, for the first release; `nil` for the one beside this program.
    public var installer: String?
    public var jobs: Int
    /// Is told of work that takes minutes.
    public var tell: @Sendable (String) -> Void
    /// Is told each step of that work.
    public var progress: @Sendable (String) -> Void = { _ in }

    public init(root: RootOptions, jobs: Int, tell: @escaping @Sendable (String) -> Void) {
      (self.root, self.jobs, self.tell) = (root, jobs, tell)
    }
  }

  /// What a node installs at its first boot, and the public keys that it checks it with.
  public typealias FirstRelease = (bundle: [UInt8], keys: [(name: String, bytes: [UInt8])])

  public let kernel: CheckedFile
  /// Ends at a multiple of four bytes, so that another archive can follow.
  public let initrd: CheckedFile
  public let root: CheckedFile
  /// The installation begins when the machine has this file.
  public let archive: CheckedFile
  let bundle: CheckedFile?
  public let commandLine: [String]
  /// Bytes that the machine needs.
  public let memory: Int
  /// What the kernel lacks for this machine.
  public private(set) var report: Report

  static func checkHost() throws(CommandFailure) { try BaseImage.checkHost() }

  /// Writes those of an installation over ssh into a directory.
  ///
  /// - Parameter drivers: What the running system uses for the machine's disks and network cards.
  public init(
    _ node: PortableNode, _ order: InstallOrder, drivers: [String], in directory: String, _ options: Options
  ) throws(CommandFailure) {
    try self.init(node, order, drivers: drivers, release: nil, in: directory, options)
  }

  init(
    _ portable: PortableNode, _ order: InstallOrder, drivers: [String]?, release: FirstRelease?,
    in directory: String, _ options: Options
  ) throws(CommandFailure) {
    let node: Node = portable.node
    try Self.checkHost()
    let debian = try DebianRoot(
      portable.recipe(drivers: drivers, options.root), tell: options.tell, progress: options.progress)
    let modules: [String] = drivers ?? InstallerOverlay.mediumModules
    let image: BaseImage = try Self.image(
      of: portable, root: debian, modules: modules, in: directory, options)
    do {
      root = try CheckedFile("root.squashfs", at: debian.path)
      bundle = try release.map { try CheckedFile("bundle.tar", $0.bundle, in: directory) }
      var payload = DebianSystem.Payload(root: (root.digest, root.size))
      (payload.bundle, payload.keys) = (bundle.map { ($0.digest, $0.size) }, release?.keys ?? [])
      memory = portable.system.memory(for: payload)
      archive = try CheckedFile(
        "install.cpio", ArchiveWriter.cpio(portable.system.members(payload)), in: directory)
      kernel = try CheckedFile("vmlinuz", image.kernel, in: directory)
      let padding = [UInt8](repeating: 0, count: -image.archive.count & 3)
      let overlay: [UInt8] = try ArchiveWriter.cpio(InstallerOverlay.members(for: node, order))
      initrd = try CheckedFile("initrd", image.archive + padding + overlay, in: directory)
    } catch let error as HostError {
      throw .environment(error)
    } catch {
      throw CommandFailure(
        status: .environment, message: "cannot build the installer of \(node.identity): \(error)", help: nil)
    }
    commandLine = portable.commandLine.words + order.words + ["imagegen.install=\(archive.digest)"]
    report = ImageFitness.report(on: node, image.contents)
    report.merge(debian.warnings(for: node))
    report.merge(ImageFitness.report(on: node, needing: memory, for: "installing Debian"))
    for driver in drivers ?? []
    where Drivers.known.contains(driver) && !image.contents.drivers.contains(driver) {
      report.add(
        Diagnostic(
          NetbootRules.driverMissing,
          "\(image.contents.name) lacks \(driver), which \(node.name.value) uses now",
          at: node.netboot.image?.span ?? node.name.span,
          help: "use another kernel, such as netboot: {image: {package: linux-image-amd64}}",
          node: "\(node.name.value)"))
    }
  }

  private static func image(
    of node: PortableNode, root: DebianRoot, modules: [String], in directory: String, _ options: Options
  ) throws(CommandFailure) -> BaseImage {
    let place: String = directory + "/kernel"
    defer { try? HostFile.removeTree(place) }
    guard let version = try root.kernelRelease() else {
      throw CommandFailure(
        status: .findings, message: "cannot take the kernel out of \(root.path): it has none",
        help: "name a kernel in netboot: {image: {package: …}}")
    }
    try root.extractKernel(to: place)
    return try BaseImage(
      for: node.placed, kernel: "\(place)/boot/vmlinuz-\(version)",
      modules: "\(place)/usr/lib/modules/\(version)",
      adding: modules, installer: options.installer, jobs: options.jobs)
  }
}
