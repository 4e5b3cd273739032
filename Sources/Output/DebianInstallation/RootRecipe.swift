internal import Digests
internal import Encodings
public import FleetModel

/// What a Debian root file system is made of. Nodes with the same recipe share one image, which is both the installer
/// and what it installs.
public struct RootRecipe: Hashable, Sendable {
  /// Debian's code name.
  public let suite: String
  /// In order of name.
  public let packages: [String]
  /// What `command` reads from the directory `recipe`, by name. Not arguments: a mirror's address may have a password.
  public let files: [String: String]
  /// Private keys that the root may have.
  public let allowedKeys: [String]
  /// Whether the packages come from another archive than Debian's.
  public let hasOwnMirror: Bool
  private let release: String

  /// - Parameters:
  ///   - kernel: The kernel's package.
  ///   - isVirtual: Whether the processors' microcode is left to a hypervisor.
  ///   - others: Packages beyond the system's.
  public init(
    _ system: DebianSystem, release: Release, kernel: String, isVirtual: Bool, _ options: RootOptions,
    adding others: [String] = []
  ) {
    let node: Node = system.node
    suite = system.apt.suite
    packages = Set(system.apt.basePackages + system.packages + [kernel] + others).sorted()
    // A service's packages come later, on the machine, where apt removes what is in their way.
    let replaced: [String] = node.packages.isEmpty ? [] : node.allReplacedPackages.map(\.value)
    let yielding: [String] = packages.filter(replaced.contains)
    self.release = "\(release.version.value) \(release.sequence.value)"
    allowedKeys = options.allowedKeys
    let sources = PackageSources(node.mirrors, options.mirror)
    hasOwnMirror = sources.build != .url(Mirrors.debian)
    var files: [String: String] = ["add-yielding": Resource.addYielding, "finish": Resource.finishRoot]
    var main: String = ""
    switch sources.build {
    case .url(let url): main = url
    case .sources(let text): files[text.contains("Types:") ? "mirror.sources" : "mirror.list"] = text
    }
    for repository in node.repositories {
      files["imagegen-\(repository.name.value).sources"] = repository.lines.map { $0 + "\n" }.joined()
    }
    let settings: KeyValuePairs<String, String> = [
      "suite": suite, "epoch": "\(release.epoch.value)",
      "packages": packages.filter { !yielding.contains($0) }.joined(separator: ","),
      "yielding": yielding.joined(separator: " "),
      "microcode": isVirtual ? "" : "amd64-microcode,intel-microcode",
      "debian": Mirrors.debian, "debian_security": Mirrors.debianSecurity,
      "build_main": main, "build_security": sources.buildSecurity ?? "",
      "node_main": sources.kept == sources.build ? "" : node.mirrors.main?.value ?? "",
      "node_security": sources.keptSecurity ?? "",
      // A release brings these files itself, and would find them in its way.
      "keeps_repositories": node.repositories.isEmpty || node.outputs.contains(.bundle) ? "" : "yes",
    ]
    files["settings"] = settings.map { "\($0)=\(shellWord($1))\n" }.joined()
    self.files = files
  }

  /// Differs for every recipe. The release is part of it, so that each release gets the current security updates.
  public var name: String {
    let parts: [String] = command + [release] + files.sorted { $0.key < $1.key }.flatMap { [$0, $1] }
    return "\(suite)-\(SHA256.digest(of: Array(parts.joined(separator: "\0").utf8)).description.prefix(16))"
  }

  /// Writes `root.squashfs`, `left-out` and `private-keys` to the working directory.
  public var command: [String] { ["bash", "-c", Resource.makeRoot, "imagegen"] }
}
