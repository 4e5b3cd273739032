public import Digests
public import FleetModel

/// The kernel and initrds that the scripts in a node's `netboot` directory load from a static web server.
///
/// The profile decides the names of the files. Their contents are known only after `build --boot-image`.
public struct StaticImage: Sendable {
  /// A file on this machine whose digest has been verified.
  public struct Source: Sendable {
    public let path: String
    public let digest: SHA256Digest
    public let size: Int

    public init(path: String, digest: SHA256Digest, size: Int) {
      self.path = path
      self.digest = digest
      self.size = size
    }
  }

  public struct File: Sendable {
    /// The raw value is the file's name in an iPXE script.
    public enum Role: String, Sendable {
      case kernel
      case initrd
      /// The small archive with the node's name, addresses and public keys.
      case overlay = "node"
    }

    public let role: Role
    let name: String
    public var source: Source?

    /// The path relative to the scripts.
    public var uri: String { "images/installer/" + name }
  }

  /// The kernel, followed by the initrds in the order in which they are loaded.
  public var files: [File]
  /// The kernel arguments that the image itself needs, such as `init=`.
  public var arguments: [String] = []
  /// The digest of the settings and files that the image was made from.
  public var inputs: SHA256Digest?

  /// Describes the image of a node, without its contents.
  public init(for node: Node) {
    let kernelName = node.target.architecture.value == .x86_64 ? "bzImage" : "Image"
    files = [File(role: .kernel, name: kernelName), File(role: .initrd, name: "initrd")]
    if node.bootsBuiltInImage { files.append(File(role: .overlay, name: "node.cpio")) }
  }

  var kernel: File { files[0] }
  var initrds: ArraySlice<File> { files.dropFirst() }
}

extension Node {
  /// Whether imagegen has an image for the node. The built-in one supports only x86-64.
  public var hasBootImage: Bool { bootsNixOSImage || bootsBuiltInImage }

  var bootsBuiltInImage: Bool { !bootsNixOSImage && target.architecture.value == .x86_64 }

  private var bootsNixOSImage: Bool {
    if case .nixos = netboot.image?.value { true } else { false }
  }
}
