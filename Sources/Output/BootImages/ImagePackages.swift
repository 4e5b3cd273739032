internal import Host

/// Debian's packages with the programs that a boot image is made with.
enum ImagePackages {
  private static let programs: [(program: String, package: String)] = [
    ("busybox", "busybox-static"), ("/usr/sbin/dropbear", "dropbear-bin"), ("depmod", "kmod"),
    ("xz", "xz-utils"),
    ("zstd", "zstd"),
  ]

  /// Names all that this host lacks, so that one installation is enough; `nil` if it lacks none.
  static var help: String? {
    let missing = programs.filter { HostProgram.findSystemProgram(named: $0.program) == nil }.map(\.package)
    return missing.isEmpty ? nil : "run `apt-get install \(missing.joined(separator: " "))`"
  }
}
