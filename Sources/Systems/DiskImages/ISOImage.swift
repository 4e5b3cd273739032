public import Diagnostics
internal import FleetModel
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
  private var node: Node { portable.node }

  /// A node's medium, or why it can have none.
  public static func of(_ subject: ImageRequest.Subject, _ request: ImageRequest) -> Checked<ISOImage> {
    let checked = PortableNode.of(subject.node, release: subject.release, folder: subject.folder)
    return Checked(checked.value.map { ISOImage(portable: $0, request: request) }, checked.report)
  }

  /// What it wipes: node, device, serial number and size.
  public var disks: [[String]] {
    node.machineDisks.map {
      ["\(node.name.value)", "\($0.device.value)", $0.serial?.value ?? "-", "\($0.size.value)"]
    }
  }

  /// What the operator does with it.
  public func steps(hasRelease: Bool) -> [String] {
    let (name, pin) = (node.identity, "--pin \(node.name.value)=SHA256:…")
    var steps: [String] = [
      "attach it as a CD, or write it to a whole USB stick, and boot the machine from it",
      "its console shows the host key: IMAGEGEN-HOSTKEY \(node.name.value)=SHA256:…",
    ]
    if node.disk?.passphrases.isEmpty == false {
      steps.append("type the disk's passphrase there, or run `imagegen install \(name) \(pin)`")
    }
    return steps + [
      hasRelease
        ? "it restarts and installs its release; pin that key with the next one"
        : "after its restart, run `imagegen deploy \(name) \(pin) --yes`"
    ]
  }

  /// Makes the root file system if the cache lacks it, and writes the file.
  public nonisolated(nonsending) func write() async throws(CommandFailure) -> Written {
    try InstallerMedium.checkHost()
    let files: ImageFiles = try request.files(of: node)
    let releases = FirstReleases(of: [node], secrets: request.secrets)
    let bundle: [UInt8]? = try await releases.bundles(profiles: request.profiles, jobs: request.jobs)[
      node.identity]
    if bundle != nil { _ = try request.staticInstaller() }
    var options = InstallerParts.Options(mirror: request.mirror, jobs: request.jobs, tell: request.tell)
    (options.installer, options.progress) = (request.installer, request.progress)
    let medium = try InstallerMedium(
      portable, release: bundle.map { ($0, releases.keys(of: node.fleet)) }, options)
    defer { medium.discard() }
    var report: Report = releases.report
    report.merge(medium.report)
    guard !report.hasErrors else { return Written(path: nil, hasRelease: false, report: report) }
    try files.write { staged throws(CommandFailure) in try medium.write(to: staged[0]) }
    return Written(path: files.paths[0], hasRelease: bundle != nil, report: report)
  }
}
