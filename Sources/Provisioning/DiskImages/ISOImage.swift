internal import DebianInstallation
public import Diagnostics
public import DiskGuard
internal import FleetModel
internal import Host
internal import PortableInstaller
internal import SystemAssembly

/// A medium that wipes a node's disks once, and installs its Debian.
public struct ISOImage {
  public struct Written {
    /// Absolute; `nil` if the report has errors.
    public let path: String?
    /// Whether the node installs a release by itself.
    public let hasRelease: Bool
    public let report: Report
  }

  private let portable: PortableNode
  private let request: ImageRequest
  /// What its order allows.
  public let terms: WipeTerms
  private var node: Node { portable.node }

  /// A node's medium, or why it can have none.
  public static func of(_ subject: ImageRequest.Subject, _ request: ImageRequest, _ wipe: WipeRequest)
    throws(CommandFailure) -> Checked<ISOImage>
  {
    var checked = PortableNode.of(subject.node, release: subject.release, folder: subject.folder)
    guard let portable = checked.value else { return Checked(nil, checked.report) }
    try wipe.check(against: [subject.node])
    checked.report.merge(portable.warnings(with: request.root))
    let terms: WipeTerms = wipe.terms(for: subject.node, now: HostClock.secondsSince1970)
    return Checked(ISOImage(portable: portable, request: request, terms: terms), checked.report)
  }

  /// What it does with the node's disks.
  public var disks: [OrderedDisk] { terms.disks(of: node) }

  /// What the operator does with it.
  public func steps(hasRelease: Bool) -> [String] {
    let (name, pin) = (node.identity, "--pin \(node.name.value)=SHA256:…")
    var steps: [String] = [
      "attach it as a CD, or write it to a whole USB stick, and boot the machine from it",
      "its console shows the host key: IMAGEGEN-HOSTKEY \(node.name.value)=SHA256:…",
    ]
    if node.disk?.passphrases.isEmpty == false {
      steps.append("type the disk's passphrase there, or run `\(imagegen: .install, name, pin)`")
    }
    return steps + [
      "remove it when the machine restarts",
      hasRelease
        ? "it installs its release by itself; later, deploy with the key that its console shows: `\(imagegen: .deploy, name, pin)`"
        : "after its restart, run `\(imagegen: .deploy, name, pin, "--yes")`",
    ]
  }

  /// Makes the root file system if the cache lacks it, and writes the file.
  public nonisolated(nonsending) func write() async throws(CommandFailure) -> Written {
    try InstallerMedium.checkHost()
    let files: ImageFiles = try request.files(of: node)
    let releases = try FirstReleases(of: [node], secrets: request.secrets)
    let bundle: [UInt8]? = try await releases.bundles(
      profiles: request.profiles, jobs: request.jobs, tell: request.tell)[node.identity]
    if bundle != nil { _ = try request.staticInstaller() }
    var options = InstallerParts.Options(root: request.root, jobs: request.jobs, tell: request.tell)
    (options.installer, options.progress) = (request.installer, request.progress)
    let medium = try InstallerMedium(
      portable, on: terms, release: bundle.map { ($0, releases.keys(of: node.fleet)) }, options)
    defer { medium.discard() }
    var report: Report = releases.report
    report.merge(medium.report)
    guard !report.hasErrors else { return Written(path: nil, hasRelease: false, report: report) }
    try files.write { staged throws(CommandFailure) in try medium.write(to: staged[0]) }
    return Written(path: files.paths[0], hasRelease: bundle != nil, report: report)
  }
}
