internal import Archives
internal import Host
internal import NetbootEmission

/// The netboot image of a NixOS system as Nix built it: `bzImage` or `Image`, `initrd`, and `netboot.ipxe`, whose kernel
/// line has `init=` and the system's own arguments (nixpkgs, modules/installer/netboot/netboot.nix).
struct NixImage {
  let kernel: (name: String, bytes: [UInt8])
  let initrd: [UInt8]
  /// `init=` first.
  let words: [String]
  let contents: ImageContents

  private static let fileLimit = 2 << 30
  private static let scriptLimit = 1 << 20

  /// Reads the folder of what Nix built; `nil` with a reason where it is not whole.
  static func read(_ folder: String) throws(HostError) -> (image: NixImage?, reason: String) {
    for name in ["initrd", "netboot.ipxe"] where (try? HostReader(folder + "/" + name)) == nil {
      return (nil, "it contains no \(name)")
    }
    guard let name = ["bzImage", "Image"].first(where: { (try? HostReader(folder + "/" + $0)) != nil }) else {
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
    var survey = Survey(path: String(start.dropFirst(6)))
    do throws(ArchiveError) {
      try survey.read(initrd, depth: 0)
    } catch {
      return (nil, "its initrd cannot be read: \(error)")
    }
    if let failure = survey.failure { throw failure }
    let known = KernelModules(dependencies: survey.modules.joined(), builtIn: survey.builtIn)
    let image = NixImage(
      kernel: (name, try HostFile.read(folder + "/" + name, limit: fileLimit)), initrd: initrd,
      words: [start] + words.filter { $0 != start },
      contents: ImageContents(
        name: "the NixOS image", drivers: Drivers.known.filter(known.has), hasInit: survey.hasInit))
    return (image, "")
  }
}

/// What is in an initial ram disk: the drivers, and a program of the Nix store.
private struct Survey {
  /// The program, without a slash in front: `nix/store/HASH-nixos-system-…/init`.
  let path: String
  /// Lines of modules.dep without what a module needs.
  var modules: [String] = []
  var builtIn = ""
  var hasInit = false
  var failure: HostError?

  init(path: String) { self.path = path }

  mutating func read(_ bytes: [UInt8], depth: Int) throws(ArchiveError) {
    guard depth < 3 else { throw .limit }
    var place = 0
    while let piece = try InitialArchive.piece(of: bytes, at: place) {
      switch piece {
      case .members(let members, let end):
        for member in members { look(at: member) }
        place = end
      case .packed(let packing):
        let rest = bytes[place...].drop { $0 == 0 }
        guard let plain = unpacked(Array(rest), packing) else { return }
        return try read(plain, depth: depth + 1)
      }
    }
  }

  private mutating func look(at member: InitialArchive.Member) {
    let name = member.path.split(separator: "/").last ?? ""
    if member.path == path { hasInit = true }
    if name.hasSuffix(".ko") || name.hasSuffix(".ko.xz") || name.hasSuffix(".ko.zst")
      || name.hasSuffix(".ko.gz")
    {
      modules.append(member.path + ":\n")
    }
    if name == "modules.builtin" { builtIn += String(decoding: member.content, as: UTF8.self) }
    // NixOS makes /nix-store.squashfs a link to a file with another name, so the store is known by its magic number.
    if member.content.starts(with: "hsqs".utf8) { hasInit = hasInit || store(member.content) }
  }

  private mutating func unpacked(_ bytes: [UInt8], _ packing: InitialArchive.Packing) -> [UInt8]? {
    do throws(HostError) {
      let result = try HostProgram.run([packing.rawValue, "-q", "-d", "-c"], input: bytes, limit: 4 << 30)
      if result.status == 0 { return result.output }
      failure = HostError(operation: "unpack", path: "initrd", errno: 5)
    } catch {
      failure = error
    }
    return nil
  }

  /// The Nix store of an image is a file system of its own; its root is /nix/store.
  private mutating func store(_ bytes: ArraySlice<UInt8>) -> Bool {
    guard path.hasPrefix("nix/store/") else { return false }
    let name = String(path.dropFirst("nix/store/".utf8.count))
    do throws(HostError) {
      let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-store")
      defer { try? HostFile.removeTree(folder) }
      let file = folder + "/store"
      try HostFile.write(Array(bytes), to: file, mode: 0o600)
      guard HostProgram.find("unsquashfs") != nil else {
        throw HostError(operation: "find", path: "unsquashfs (package squashfs-tools)", errno: 2)
      }
      let result = try HostProgram.run(["unsquashfs", "-l", file, name])
      return String(decoding: result.output, as: UTF8.self).split(separator: "\n")
        .contains { $0 == "squashfs-root/\(name)" }
    } catch {
      failure = error
      return false
    }
  }
}
