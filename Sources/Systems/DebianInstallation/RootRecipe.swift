internal import Digests
public import FleetModel

/// What a Debian root file system is made of. Nodes with the same recipe share one image, which is both the installer
/// and what it installs.
public struct RootRecipe: Hashable, Sendable {
  /// Debian's code name.
  public let suite: String
  /// In order of name.
  public let packages: [String]
  private let release: String
  private let epoch: Int
  private let mirror: String?

  /// - Parameters:
  ///   - kernel: The kernel's package.
  ///   - mirror: A URL, or the absolute path of a file of apt sources; `nil` for mmdebstrap's default.
  ///   - others: Packages beyond the system's.
  public init(
    _ system: DebianSystem, release: Release, kernel: String, mirror: String?, adding others: [String] = []
  ) {
    suite = system.apt.suite
    packages = Set(system.apt.basePackages + system.packages + [kernel] + others).sorted()
    self.release = "\(release.version.value) \(release.sequence.value)"
    epoch = release.epoch.value
    self.mirror = mirror
  }

  /// Differs for every recipe. The release is part of it, so that each release gets the current security updates.
  public var name: String {
    let digest = SHA256.digest(of: Array((command + [release]).joined(separator: "\n").utf8))
    return "\(suite)-\(digest.description.prefix(16))"
  }

  /// Writes `root.squashfs` to the working directory.
  public var command: [String] {
    let components = packages.contains { $0.hasPrefix("firmware-") } ? "main,non-free-firmware" : "main"
    return [
      "bash", "-c", Resource.makeRoot, "imagegen", suite, "\(epoch)", components,
      packages.joined(separator: ","),
    ]
      + (mirror.map { [$0] } ?? [])
  }
}
