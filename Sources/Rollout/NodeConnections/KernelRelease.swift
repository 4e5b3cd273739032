internal import Diagnostics

/// A kernel as `uname -r` and its file in /boot name it: `6.1.0-28-cloud-amd64`, `6.12.43+deb13-amd64`, `6.8.0-51-generic`.
struct KernelRelease {
  private let version: DottedVersion
  /// `cloud-amd64`.
  private let flavour: ArraySlice<Substring>

  init(_ name: Substring) {
    let parts = name.split(separator: "-")
    let end = parts.lastIndex { $0.first?.isNumber == true }.map { $0 + 1 } ?? 0
    version = DottedVersion(parts[..<end].joined(separator: "-"))
    flavour = parts[end...]
  }

  /// A kernel of another flavour is a choice, not an update.
  func updates(_ other: KernelRelease) -> Bool { flavour == other.flavour && version > other.version }
}
