internal import Bundles
internal import InstallerCalls

/// The default configuration of the node's dynamic loader: its cache and its built-in directories.
struct SystemLibraries {
  let architecture: String
  /// The level of x86-64 that the processor has, or 0.
  let processorLevel: Int
  private let tree: NodeTree
  private var cache: [UInt8] = []

  /// The value of `e_machine` in the files that the node can load.
  var machine: Int { architecture == "aarch64" ? ELFFile.Machine.arm64 : ELFFile.Machine.amd64 }
  /// The value of `$LIB` in a search path.
  var libraryDirectory: String { "lib/\(architecture)-linux-gnu" }
  var builtInDirectories: [String] {
    ["/" + libraryDirectory, "/usr/" + libraryDirectory, "/lib", "/usr/lib"]
  }

  /// The subdirectories that the loader tries in each directory of a search path, in order.
  var subdirectories: [String] {
    [4, 3, 2].filter { $0 <= processorLevel }.map { "/glibc-hwcaps/x86-64-v\($0)/" } + ["/"]
  }

  /// Reads the processor's level and the node's /etc/ld.so.cache.
  init(_ tree: NodeTree, architecture: String) throws(InstallerError) {
    self.tree = tree
    self.architecture = architecture
    processorLevel = Int(tree.calls.processorLevel())
    if let path = try tree.resolved("etc/ld.so.cache") { cache = try tree.read(path, limit: 16 << 20) ?? [] }
    // Before glibc 2.32, a table in an older format comes first.
    if cache.count >= 16, cache.starts(with: "ld.so-1.7.0".utf8) {
      let oldEntryCount = cache.littleEndianInteger(at: 12, size: 4)
      let oldTableSize = 16 + 12 * oldEntryCount
      cache = Array(cache.dropFirst((oldTableSize + 7) / 8 * 8))
    }
  }

  /// Returns the paths that ldconfig(8) has recorded for a library, for all architectures.
  func cachedPaths(of name: String) -> [String] {
    let headerSize = 48
    let entrySize = 24
    guard cache.count >= headerSize, cache.starts(with: "glibc-ld.so.cache1.1".utf8) else { return [] }
    let key = Array(name.utf8) + [0]
    var paths: [String] = []
    let entryCount = cache.littleEndianInteger(at: 20, size: 4)
    for index in 0..<min(entryCount, (cache.count - headerSize) / entrySize) {
      let entryOffset = headerSize + index * entrySize
      let nameOffset = cache.littleEndianInteger(at: entryOffset + 4, size: 4)
      guard cache.dropFirst(nameOffset).starts(with: key) else { continue }
      let pathOffset = cache.littleEndianInteger(at: entryOffset + 8, size: 4)
      let path = cache.dropFirst(pathOffset).prefix { $0 != 0 }
      paths.append(String(decoding: path, as: UTF8.self))
    }
    return paths
  }

  /// Returns a directory in which the host has a library installed, even if the loader does not look there.
  func installationDirectory(of name: String) throws(InstallerError) -> String? {
    var directories = builtInDirectories + ["/lib64", "/usr/lib64", "/usr/local/lib"]
    if try tree.find("etc/ld.so.conf.d")?.kind == .directory {
      for file in try tree.list("etc/ld.so.conf.d") where file.hasSuffix(".conf") {
        guard let path = try tree.resolved("etc/ld.so.conf.d/" + file) else { continue }
        directories += try tree.readLines(in: path)?.filter { $0.hasPrefix("/") } ?? []
      }
    }
    for directory in directories where try tree.resolved(directory + "/" + name) != nil { return directory }
    return nil
  }
}
