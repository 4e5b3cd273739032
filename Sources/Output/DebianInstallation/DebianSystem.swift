public import Archives
public import Diagnostics
public import Digests
internal import DiskGuard
package import DiskPlanning
internal import Encodings
public import FleetModel
internal import NodeUnits

/// The Debian that an armed node installs by itself. Nothing of it is secret.
public struct DebianSystem: Sendable {
  /// What is fetched besides the installation's own archive.
  public struct Payload: Sendable {
    /// A file as the installer checks it.
    public typealias File = (digest: SHA256Digest, size: Int)

    public var root: File
    /// The first release, of a node that needs no secrets for it.
    public var bundle: File?
    /// The public keys that sign releases.
    public var keys: [(name: String, bytes: [UInt8])] = []

    public init(root: File) { self.root = root }
  }

  /// Where its packages come from.
  public let apt: KnownSystem.Apt
  @Indirect private(set) var node: Node
  private let plan: DiskPlan
  @Indirect private var layout: LayoutScript

  /// Beyond what a node needs to boot: Debian's usual confinement, and tools for its logs and for repairs at the console.
  private static let tools: [String] = ["apparmor", "iputils-ping", "logrotate", "nano"]

  /// The version of Linux in each release of Debian, by code name.
  private static let standardKernelVersions: [String: String] = ["bookworm": "6.1", "trixie": "6.12"]

  /// The bytes of memory that the boot image and the tools need, without the files that they install.
  static let installerMemory: Int = 512 << 20

  /// The system of a node; none for NixOS or without a disk, and none with warnings if it cannot be installed.
  public static func of(_ node: Node) -> Checked<DebianSystem> {
    guard !node.target.isNixOS, let request = node.disk, let plan = DiskPlanner.plan(request).value
    else { return Checked(nil, Report()) }
    let (system, obstacles) = examine(node, request, plan)
    var report = Report()
    for obstacle in obstacles { report.add(obstacle.warning(for: node)) }
    return Checked(system, report)
  }

  /// The system of a node without NixOS, or what is in its way.
  package static func examine(_ node: Node, _ request: DiskRequest, _ plan: DiskPlan) -> (
    DebianSystem?, [Obstacle]
  ) {
    guard case .distribution(let id, let version) = node.target.system.value else { return (nil, []) }
    guard let known = node.target.known, known.installsItself, let apt = known.apt else {
      let titles = KnownSystem.all.filter(\.installsItself).map(\.title).joined(separator: " or ")
      return (nil, [Obstacle("it runs \(id) \(version)", node.target.system.span, "use \(titles)")])
    }
    let obstacles: [Obstacle] = Obstacle.all(node, request, plan)
    return (
      obstacles.isEmpty
        ? DebianSystem(apt: apt, node: node, plan: plan, layout: LayoutScript(plan, of: node.identity)) : nil,
      obstacles
    )
  }

  /// The profile's kernel, or Debian's.
  ///
  /// - Parameter isVirtual: Whether the small flavour for virtual machines will do.
  public func kernelPackage(isVirtual: Bool) -> String {
    if case .package(let name) = node.netboot.image?.value { return name }
    return apt.kernels.package(for: node.target.architecture.value, isVirtual: isVirtual)
  }

  /// The version of its kernel, as far as the profile tells it before the root file system is built.
  public var expectedKernelVersion: String? {
    let (package, prefix) = (kernelPackage(isVirtual: false), "linux-image-")
    guard package.hasPrefix(prefix) else { return nil }
    let version = package.dropFirst(prefix.count)
    return version.first?.isNumber == true ? String(version) : Self.standardKernelVersions[apt.suite]
  }

  /// Whether its layout has mdraid arrays.
  public var hasArrays: Bool { !plan.arrays.isEmpty }

  /// Beyond those of every node.
  var packages: [String] {
    Self.tools + node.packages.map(\.value) + node.netboot.firmwarePackages + layout.packages
  }

  /// Bytes of memory that the installation needs: the files stay in memory, and tools and boot image need some.
  public func memory(for payload: Payload) -> Int {
    payload.root.size + (payload.bundle?.size ?? 0) + Self.installerMemory
  }

  /// The members of `install.cpio`. The boot image runs `prepare`.
  public func members(_ payload: Payload) -> [ArchiveMember] {
    let settings: KeyValuePairs = [
      "root_digest": payload.root.digest.description,
      "bundle_digest": payload.bundle?.digest.description ?? "",
      "passphrases": (node.disk?.passphrases ?? []).map { DiskPlan.passphrasePath(of: $0.secret.value) }
        .joined(separator: " "),
      "firmware": node.firmware?.rawValue ?? "",
      "identity": node.identity, "volume_groups": layout.groups.joined(separator: " "),
      "boot_modules": node.bootModules.map(\.value).joined(separator: " "),
    ]
    let texts = [
      ("settings", settings.map { "\($0)=\(shellWord($1))\n" }.joined()),
      ("prepare", Resource.prepare), ("disks", Resource.disks),
      ("install", Resource.install), ("sectors", DiskGuard.sectorsProgram), ("checks", Resource.checks),
      ("preflight", PreflightScript(for: plan).text),
      ("inspection", InspectionScript.text(for: plan)), ("layout", layout.text),
    ]
    return texts.map(Self.member)
      + files(keys: payload.keys).map { ArchiveMember("files/" + $0.path, mode: $0.mode, $0.content) }
  }

  /// What the system has besides its packages, whatever its disks are; by path below the root.
  ///
  /// - Parameters:
  ///   - keys: The public keys that sign releases.
  ///   - firstBoot: Further settings for `Resources/first-boot.sh`.
  package func files(keys: [(name: String, bytes: [UInt8])], firstBoot: [(String, String)] = [])
    -> [ArchiveMember]
  {
    let account: [(String, String)] = [
      ("user", node.access.user.value.description),
      ("authorized_keys", node.access.authorizedKeys.map(\.value).joined(separator: "\n")),
    ]
    var texts: [(String, String)] = files + SystemScripts.files
    texts.append(
      ("/var/lib/imagegen-os/first-boot", (account + firstBoot).map { "\($0)=\(shellWord($1))\n" }.joined()))
    if let ports = node.access.listeningPorts?.value {
      texts.append(("/etc/ssh/sshd_config.d/imagegen-ports.conf", ports.map { "Port \($0)\n" }.joined()))
    }
    let units: [ArchiveMember] = SystemScripts.links + DataDisks(plan).members
    return texts.map { Self.member(String($0.dropFirst()), $1) } + units
      + keys.map { ArchiveMember("etc/imagegen/keys.d/\($0.name)", mode: 0o644, .file($0.bytes)) }
  }

  private static func member(_ path: String, _ text: String) -> ArchiveMember {
    ArchiveMember(path, mode: text.hasPrefix("#!") ? 0o755 : 0o644, .file(Array(text.utf8)))
  }

  private var files: [(String, String)] {
    // The first release is refused if this line contradicts its own entry for the node.
    let releaseAddress = node.hosts.first { $0.names.contains(node.fullName) }?.address
    let address = (releaseAddress ?? node.addresses.first?.address).map { "\($0.value)" } ?? "127.0.1.1"
    return [
      ("/etc/hostname", "\(node.hostName.value)\n"),
      (
        "/etc/hosts",
        "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n\(address) \(node.fullName) \(node.hostName.value)\n"
      ),
      ("/etc/default/grub", GRUBSettings(node).text),
    ]
      // A release's own files in /etc take precedence over these.
      + NodeUnits.networkFiles(for: node).map { file in
        ("/usr/local/lib" + file.path.dropFirst("/etc".count), file.lines.map { $0 + "\n" }.joined())
      }
  }
}
