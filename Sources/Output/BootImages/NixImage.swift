internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission

/// The netboot image of a NixOS system as Nix built it: `bzImage` or `Image`, `initrd`, and `netboot.ipxe`, whose kernel
/// line has `init=` and the system's own arguments (nixpkgs, modules/installer/netboot/netboot.nix).
struct NixImage {
  let kernel: (name: String, bytes: [UInt8])
  let initrd: [UInt8]
  /// `init=` first.
  let words: [String]

  private static let fileLimit = 2 << 30
  private static let scriptLimit = 1 << 20

  /// Reads the folder of what Nix built; `nil` with a reason where it is not whole.
  static func read(_ folder: String) throws(HostError) -> (image: NixImage?, reason: String) {
    for name in ["initrd", "netboot.ipxe"] where try !hasFile(at: folder + "/" + name) {
      return (nil, "it contains no \(name)")
    }
    let name = try hasFile(at: folder + "/bzImage") ? "bzImage" : "Image"
    guard try hasFile(at: folder + "/" + name) else {
      return (nil, "it contains neither bzImage nor Image")
    }
    let script = String(
      decoding: try HostFile.read(folder + "/netboot.ipxe", limit: scriptLimit), as: UTF8.self)
    let line = script.split(separator: "\n").first { $0.hasPrefix("kernel ") } ?? ""
    let words = line.split(separator: " ").dropFirst(2).map(String.init)
      .filter { !$0.hasPrefix("initrd=") && !$0.contains("${") }
    guard let start = words.first(where: { $0.hasPrefix("init=/") }) else {
      return (nil, "its netboot.ipxe has no kernel line with init=")
    }
    let initrd = try HostFile.read(folder + "/initrd", limit: fileLimit)
    let kernel = try HostFile.read(folder + "/" + name, limit: fileLimit)
    guard !initrd.isEmpty, !kernel.isEmpty else {
      return (nil, "its \(initrd.isEmpty ? "initrd" : name) is empty")
    }
    return (
      NixImage(kernel: (name, kernel), initrd: initrd, words: [start] + words.filter { $0 != start }), ""
    )
  }

  /// Returns the steps that create the image of a node.
  static func buildAdvice(for node: Node, directory: String) -> String {
    guard node.target.isNixOS else {
      return "build kernel, netbootRamdisk and netbootIpxeScript of the same system into it"
    }
    let attribute = node.installerBuildAttribute + ".netbootImage"
    return "run `\(imagegen: .build, node.identity, "--out", "out")`, and then "
      + "`nix build \(shellWord("path:out/\(node.fleet)/flake#\(attribute)")) --out-link \(shellWord(directory))`"
  }

  /// Follows links, as Nix makes each of these files one.
  private static func hasFile(at path: String) throws(HostError) -> Bool {
    guard try HostFile.status(path) != nil else { return false }
    do throws(HostError) { _ = try HostReader(path) } catch {
      guard error.isAbsence else { throw error }
      return false
    }
    return true
  }
}
