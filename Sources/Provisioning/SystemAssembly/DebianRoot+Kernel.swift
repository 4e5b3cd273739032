public import Diagnostics
internal import Host

extension DebianRoot {
  /// Returns the release of its kernel as `uname -r` shows it, or `nil` if it has no kernel.
  public func kernelRelease() throws(CommandFailure) -> String? {
    let prefix = "/usr/lib/modules/"
    let listing = try DownloadCache.run(
      ["unsquashfs", "-ls", "-dest", "", "-max-depth", "4", path, "usr/lib/modules"],
      failure: "cannot read \(path)", help: Self.installationHelp)
    return listing.split(separator: "\n").last { $0.hasPrefix(prefix) }.map {
      String($0.dropFirst(prefix.count).prefix { $0 != "/" })
    }
  }

  /// Unpacks `boot/vmlinuz-RELEASE` and `lib/modules/RELEASE` into `directory`.
  public func extractKernel(to directory: String) throws(CommandFailure) {
    try DownloadCache.run(
      [
        "unsquashfs", "-quiet", "-no-progress", "-no-xattrs", "-force", "-dest", directory, path,
        "boot/vmlinuz-*", "lib", "usr/lib/modules",
      ],
      failure: "cannot take the kernel out of \(path)",
      help: HostProgram.find("unsquashfs") == nil ? Self.installationHelp : "free some space in \(directory)")
  }

  /// Returns the path of a copy of its kernel in the cache, which `--kernel` accepts.
  public func cachedKernel(release: String) throws(CommandFailure) -> String {
    try DownloadCache.entry("kernel-\(release)", fill: extractKernel) + "/boot/vmlinuz-\(release)"
  }

  private static let installationHelp: String = "run `apt-get install squashfs-tools`"
}
