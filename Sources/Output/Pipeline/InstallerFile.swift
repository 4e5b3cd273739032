public import Diagnostics
public import FleetModel
public import Host
public import NixEmission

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

  /// Explains how to get an installer that is missing.
  private var installationHelp: String {
    switch architecture {
    case .x86_64: "run `scripts/build`, or install imagegen from its package"
    case .aarch64:
      "run `scripts/build \(name)`, or install imagegen from its package; "
        + "an imagegen that pip has compiled needs a copy of that file in its directory"
    }
  }

  /// Returns the installer's bytes, or the reason why there is no installer that runs on nodes.
  public func read() throws(HostError) -> OnNodeProgram {
    let directory = WorkingFolder.parent(of: try HostProgram.ownPath())
    guard let path = HostProgram.find("\(directory)/\(name)") else {
      return .absent(reason: "the static \(name) is not next to imagegen", help: installationHelp)
    }
    guard try HostLibraries.of(path).isEmpty else {
      return .absent(
        reason: "the \(name) next to imagegen is a debug build, which needs libraries that nodes do not have",
        help: architecture == .x86_64
          ? "run `scripts/first-run`, and use .build/release/imagegen" : installationHelp)
    }
    return .bytes(try HostFile.read(path, limit: 64 << 20))
  }

  /// Returns the installer's bytes, and throws if there is no installer that runs on nodes.
  public func require() throws(CommandFailure) -> [UInt8] {
    let program: OnNodeProgram
    do throws(HostError) { program = try read() } catch { throw .environment(error) }
    switch program {
    case .bytes(let bytes): return bytes
    case .absent(let reason, let help):
      throw CommandFailure(status: .environment, message: reason, help: help)
    }
  }
}
