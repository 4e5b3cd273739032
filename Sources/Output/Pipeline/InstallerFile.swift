public import Diagnostics
public import FleetModel
public import Host

/// The static imagegen-install for nodes of one architecture. It is installed in the same directory as this program.
public struct InstallerFile: Sendable {
  private let architecture: Architecture

  public init(for architecture: Architecture) { self.architecture = architecture }

  /// Its name on this host. On a node it is always imagegen-install.
  private var name: String {
    switch architecture {
    case .x86_64: "imagegen-install"
    case .aarch64: "imagegen-install-aarch64"
    }
  }

  /// What to say if it is missing.
  public var absence: String {
    isDebugBuild
      ? "the \(name) next to imagegen is a debug build, which needs libraries that nodes do not have"
      : "the static \(name) is not next to imagegen"
  }

  private var isDebugBuild: Bool {
    guard let path = try? findPath(), let libraries = try? HostLibraries.of(path) else { return false }
    return !libraries.isEmpty
  }

  private func findPath() throws(HostError) -> String? {
    let directory = WorkingFolder.parent(of: try HostProgram.ownPath())
    return HostProgram.find("\(directory)/\(name)")
  }

  /// How to get it.
  public var help: String {
    switch architecture {
    case .x86_64 where isDebugBuild: "run `scripts/first-run`, and use .build/release/imagegen"
    case .x86_64: "run `scripts/build`, or install imagegen from its package"
    case .aarch64:
      "run `scripts/build \(name)`, or install imagegen from its package; "
        + "an imagegen that pip has compiled needs a copy of that file in its directory"
    }
  }

  /// `nil` if it is missing. A debug build is linked to libraries that nodes do not have: it counts as missing.
  public func read() throws(HostError) -> [UInt8]? {
    guard let path = try findPath(), try HostLibraries.of(path).isEmpty else { return nil }
    return try HostFile.read(path, limit: 64 << 20)
  }

  /// For work that cannot go on without it.
  public func require() throws(CommandFailure) -> [UInt8] {
    let bytes: [UInt8]?
    do throws(HostError) { bytes = try read() } catch { throw .environment(error) }
    guard let bytes else { throw CommandFailure(status: .environment, message: absence, help: help) }
    return bytes
  }
}
