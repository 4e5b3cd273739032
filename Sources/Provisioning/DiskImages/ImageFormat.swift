public import Diagnostics

/// The kinds of file that `imagegen image` writes. Each is also the extension of such a file.
public enum ImageFormat: String, CaseIterable, Sendable {
  case qcow2, raw, iso

  /// Extensions of other hypervisors' images, with qemu-img's names for them.
  private static let foreign: KeyValuePairs<String, String> = [
    ".vmdk": "vmdk", ".vdi": "vdi", ".vhd": "vpc", ".vhdx": "vhdx",
  ]

  /// The one that was asked for, else the one in the file's name, else qcow2.
  public init(_ asked: ImageFormat?, for file: String?) throws(CommandFailure) {
    if let file, let other = Self.foreign.first(where: { file.hasSuffix($0.key) }) {
      throw .usage(
        "imagegen does not write \(other.key) images",
        help: "write a qcow2 image, and convert it with `qemu-img convert -O \(other.value)`")
    }
    let named: ImageFormat? = file.flatMap { file in
      Self.allCases.first { file.hasSuffix("." + $0.rawValue) }
    }
    if let asked, let named, let file, asked != named {
      throw .usage(
        "--format \(asked.rawValue) contradicts the name \(file)",
        help: "use --to with a name that ends in .\(asked.rawValue)")
    }
    self = asked ?? named ?? .qcow2
  }
}
