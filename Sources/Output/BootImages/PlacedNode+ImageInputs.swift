internal import Archives
internal import Diagnostics
public import Digests
internal import FleetModel
public import Host
internal import NetbootEmission

extension PlacedNode {
  /// Returns a digest that changes when the node needs another boot image. It downloads nothing.
  ///
  /// It covers imagegen's version, the profile and the files that the profile names. It leaves out this machine's own
  /// kernel and programs, since an image with their earlier versions still boots.
  public func imageInputs(using digests: FileDigests) throws(HostError) -> SHA256Digest {
    var lines = [ToolVersion.number, node.target.architecture.value.rawValue, node.imageDrivers]
    var paths: [String] = []
    switch choice(ImageOptions()) {
    case .nixos(let directory):
      paths = ["bzImage", "Image", "initrd", "netboot.ipxe"].map { directory + "/" + $0 }
    case .builtIn(let kernel, let modules, let hardware):
      lines.append("cloud \(hardware.takesCloud), virtual \(node.seemsVirtual)")
      paths = hardware.firmwareDirectories
      if let modules { paths.append(modules + "/modules.dep") }
      if let kernel {
        if case .package = node.netboot.image?.value { lines.append(kernel) } else { paths.append(kernel) }
      }
    case .published:
      break
    }
    for member in BuiltInImage.overlay(for: node) {
      if case .file(let bytes) = member.content { lines.append(SHA256.digest(of: bytes).description) }
    }
    for path in paths { lines += try Self.describeFiles(at: HostFile.real(path), using: digests) }
    return SHA256.digest(of: Array(lines.joined(separator: "\n").utf8))
  }

  private static func describeFiles(at path: String, using digests: FileDigests) throws(HostError) -> [String]
  {
    switch try HostFile.status(path)?.kind {
    case .file:
      return [try digests.digest(ofFileAt: path).description]
    case .link:
      return [try HostFile.target(of: path)]
    case .directory:
      var lines: [String] = []
      for entry in try HostFile.list(path) {
        lines.append(entry.name)
        lines += try describeFiles(at: path + "/" + entry.name, using: digests)
      }
      return lines
    case .other, nil:
      return []
    }
  }
}
