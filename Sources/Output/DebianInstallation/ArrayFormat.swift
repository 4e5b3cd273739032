internal import Diagnostics

/// The change of mdraid's superblock that divides the kernels.
///
/// Since Linux 6.19, a new array records its logical block size in bytes that were padding. Earlier kernels refuse a
/// member in which these bytes are not zero.
public enum ArrayFormat {
  /// The first version of Linux that writes the new superblock, and accepts it.
  public static let firstKernel: String = "6.19"

  /// Returns whether a kernel, named as by `uname -r`, creates and accepts the new superblock.
  public static func isSupported(byKernel release: String) -> Bool {
    DottedVersion(release) >= DottedVersion(firstKernel)
  }
}
