public import Diagnostics
public import FleetModel
internal import Host
public import NetbootEmission

/// What `--kernel` and its neighbours choose.
public struct ImageOptions: Sendable {
  /// A file, `debian` or `debian:PACKAGE`; the newest of /boot where there is none.
  public var kernel: String?
  public var modules: String?
  /// The static imagegen-install; the one beside this program where there is none.
  public var installer: String?
  /// Where iPXE's programs are.
  public var ipxe = "/usr/lib/ipxe"
  /// Whether iPXE's programs are needed. A static directory has none, as machines bring their own.
  public var includesLoaders: Bool = true
  /// Whether Debian's signed shim and GRUB start these nodes.
  public var usesGRUB = false
  /// The boot loaders that machines keep, which their images must suit.
  public var keptLoaders: PublishedLoaders?
  /// How many threads compress.
  public var jobs = 1
  /// The boot server's root, which remembers images and has their files; `nil` if it is on another host.
  public var root: String?
  /// Published files that were fetched from such a host.
  public var fetched: [StoredFile: [UInt8]] = [:]
  /// What serves, if nodes are being armed: they keep the kernel with which they have reported their hardware.
  public var armedOver: BootPlan?

  public init() {}
}

/// What some nodes boot.
struct NodeImage {
  let kernel: StoredFile
  /// With the names that scripts call them by; a node's own comes behind them.
  let initrds: [(name: String, file: StoredFile)]
  /// Words of the image's own on the command line.
  let words: [String]
  /// Whether a node's identity is loaded behind it. A NixOS image has its configuration in itself.
  let takesOverlay: Bool
  /// `nil` for one that was checked when it was published, and for one that Nix has built.
  let contents: ImageContents?
  var kernelVersion: String?

  /// Bytes of memory to boot it: compressed and unpacked at once, beside the kernel's own.
  var memory: Int {
    (96 << 20) + kernel.size + initrds.reduce(0) { $0 + $1.file.size } * (takesOverlay ? 6 : 2)
  }
}

/// Which image a node boots.
enum ImageChoice: Hashable {
  /// imagegen's own with this kernel, as `--kernel` names one.
  case builtIn(kernel: String?, modules: String?, Hardware)
  /// imagegen's own, as the root has it.
  case published(kernel: StoredFile, base: StoredFile, version: String)
  /// What Nix built in this folder.
  case nixos(folder: String)

  struct Hardware: Hashable {
    let drivers: DriverSet
    let firmwarePackages: [String]
    let firmwareDirectories: [String]
    /// Only matters for the default kernel.
    let takesCloud: Bool
  }
}

/// A node with the folder of its fleet.
public struct PlacedNode: Sendable {
  @Indirect public private(set) var node: Node
  public let folder: String

  public init(node: Node, folder: String) {
    self.node = node
    self.folder = folder
  }

  /// `--kernel` is for every node that boots imagegen's own image, whatever its profile says; but arming changes no kernel.
  func choice(_ options: ImageOptions) -> ImageChoice {
    var (kernel, modules) = (options.kernel, options.modules)
    if options.armedOver != nil, node.netboot.image != nil { (kernel, modules) = (nil, nil) }
    switch node.netboot.image?.value {
    case .nixos(let folder): return .nixos(folder: place(folder))
    case .kernel(let path, let own) where kernel == nil:
      (kernel, modules) = (place(path), modules ?? own.map(place))
    case .package(let name) where kernel == nil: kernel = "debian:\(name)"
    default: break
    }
    if let former = options.armedOver?.machine(node.name.value, in: node.fleet), former.hasHardware(of: node),
      former.diskGuard == .contents, let version = former.kernelVersion, let base = former.initrds.first?.file
    {
      return .published(kernel: former.kernel, base: base, version: version)
    }
    return .builtIn(kernel: kernel, modules: modules, hardware(takesCloud: kernel == nil && takesCloudKernel))
  }

  func hardware(takesCloud: Bool) -> ImageChoice.Hardware {
    ImageChoice.Hardware(
      drivers: node.netboot.drivers, firmwarePackages: node.netboot.firmwarePackages,
      firmwareDirectories: firmwareDirectories.map(\.value), takesCloud: takesCloud)
  }

  /// Virtual machines have emulated SATA and SAS controllers too, for which the cloud kernel has no drivers.
  public var takesCloudKernel: Bool {
    node.seemsVirtual && !node.machineDisks.contains(where: \.isNamedBySerial)
      && !node.machineDisks.contains { disk in
        ["ata", "scsi", "usb", "wwn"].contains {
          disk.device.value.description.hasPrefix("/dev/disk/by-id/\($0)-")
        }
      }
  }

  private var firmwareDirectories: [Sourced<String>] {
    node.netboot.firmwareFiles.filter { !node.netboot.firmwarePackages.contains($0.value) }.map {
      $0.map(place)
    }
  }

  /// What can be said of the choice before anything is read.
  func imageReport(_ options: ImageOptions) -> Report {
    switch choice(options) {
    case .nixos: return Report()
    case .published:
      let published = options.armedOver?.machine(node.name.value, in: node.fleet)?.drivers
      guard let published, published != node.imageDrivers else { return Report() }
      return Report(
        Diagnostic(
          NetbootRules.driverMissing, "\(node.name.value) was published with other drivers or firmware files",
          at: node.name.span, help: "publish it before you arm it: arming keeps the image",
          node: node.name.value.description))
    case .builtIn(let kernel, _, _):
      var report = Report()
      let name = node.name.value.description
      if node.target.architecture.value != .x86_64 {
        report.add(
          Diagnostic(
            NetbootRules.architecture,
            "\(name) is not an x86_64 machine, and the built-in image supports only x86_64",
            at: node.target.architecture.span ?? node.name.span,
            help: "build its image with Nix: netboot: {image: {nixos: DIR}}", node: name))
      }
      if case .kernel = node.netboot.image?.value, options.kernel == nil, let kernel,
        (try? HostReader(kernel)) == nil
      {
        report.add(
          Diagnostic(
            NetbootRules.imageNotWhole, "kernel \(kernel) does not exist", at: node.netboot.image?.span,
            help: "give an absolute path, or one relative to the fleet's directory", node: name))
      }
      for directory in firmwareDirectories where (try? HostFile.list(directory.value)) == nil {
        report.add(
          Diagnostic(
            NetbootRules.firmwareMissing, "firmware directory \(directory.value) does not exist",
            at: directory.span,
            help: "give a package named firmware-…, or a path relative to the fleet's directory", node: name))
      }
      return report
    }
  }

  private func place(_ path: String) -> String { path.hasPrefix("/") ? path : folder + "/" + path }
}

extension Node {
  /// What the profile asks of the built-in image, as one text.
  var imageDrivers: String {
    let names = (kernelModules + bootModules + netboot.firmwareFiles).map(\.value)
    return ([netboot.drivers.rawValue] + Set(names).sorted()).joined(separator: " ")
  }
}
