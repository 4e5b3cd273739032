internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The checks that must pass before a node asks to join a cluster.
struct Preflight {
  private static let minimumFreeDiskBytes: Int = 1 << 20
  private static let minimumFreeInodes: Int = 16
  private static let minimumFreeMemoryBytes: Int = 16 << 20
  private static let memoryNodeLimit: Int = 64
  private static let fileSizeLimit: Int = 1 << 16

  let tree: NodeTree
  /// The directory that the markers are written to.
  let stateDirectory: String
  /// The TLS files that cluster-config.json names.
  let certificates: FirstBootPlan.Certificates?

  /// Checks the leaders' host names, the TLS files, the memory and the disk, and returns a message for each problem.
  func findProblems(leaders: [String]) -> [String] {
    findResolutionProblems(leaders: leaders) + findCertificateProblems() + findMemoryProblems()
      + findDiskProblems()
  }

  /// Returns a message unless the host of at least one leader URL resolves.
  private func findResolutionProblems(leaders: [String]) -> [String] {
    let resolver = NameResolver(tree: tree)
    let hosts = leaders.compactMap { WebAddress($0)?.host }
    if hosts.contains(where: { !resolver.resolve($0).isEmpty }) { return [] }
    return ["\(hosts.joined(separator: ", ")) cannot be resolved"]
  }

  /// Returns messages for missing TLS files, a key that others can access, and certificates that are not valid now.
  private func findCertificateProblems() -> [String] {
    guard let certificates else { return [] }
    var problems: [String] = []
    for path in [certificates.authority, certificates.certificate, certificates.key] {
      guard let file = readFile(atAbsolutePath: path) else {
        problems.append("\(path) is missing")
        continue
      }
      if path == certificates.key {
        if file.mode & 0o077 != 0 { problems.append("\(path) is readable by other users") }
        continue
      }
      guard let der = PEM.firstCertificate(in: file.content), let validity = CertificateValidity(der: der)
      else {
        problems.append("\(path) is not a certificate")
        continue
      }
      let now = tree.calls.seconds()
      if now < validity.notBefore {
        problems.append("\(path) is not valid before \(Timestamp(secondsSince1970: validity.notBefore).text)")
      }
      if now > validity.notAfter {
        problems.append("\(path) expired \(Timestamp(secondsSince1970: validity.notAfter).text)")
      }
    }
    return problems
  }

  /// Returns a message if the available memory is known to be too little.
  private func findMemoryProblems() -> [String] {
    guard let available = readAvailableMemory(), available < Self.minimumFreeMemoryBytes else { return [] }
    return ["only \(available) bytes of memory are free"]
  }

  /// Returns messages if the file system for the first-boot records is read-only, almost full, or cannot be measured.
  private func findDiskProblems() -> [String] {
    do throws(InstallerError) {
      let directory = try tree.status(stateDirectory) == nil ? "var" : stateDirectory
      let space = try tree.inFolder(directory) { descriptor throws(InstallerError) in
        switch tree.calls.space(descriptor) {
        case .success(let space): return space
        case .failure(let errno):
          throw InstallerError(failedTo: "measure", path: stateDirectory, errno: errno)
        }
      }
      var problems: [String] = []
      if space.isReadOnly { problems.append("/\(stateDirectory) is read-only") }
      if space.bytes < Self.minimumFreeDiskBytes || space.inodes < Self.minimumFreeInodes {
        problems.append("/\(stateDirectory) has only \(space.bytes) bytes and \(space.inodes) inodes free")
      }
      return problems
    } catch {
      return [error.message]
    }
  }

  /// Reads a file, following links. Returns `nil` if it is missing or unreadable.
  private func readFile(atAbsolutePath path: String) -> (content: [UInt8], mode: UInt32)? {
    do throws(InstallerError) {
      guard let resolvedPath = try tree.resolved(String(path.dropFirst())),
        let status = try tree.status(resolvedPath),
        let content = try tree.read(resolvedPath, limit: Self.fileSizeLimit)
      else { return nil }
      return (content, status.mode)
    } catch {
      return nil
    }
  }

  /// Returns the bytes of free memory plus the page cache, which the kernel can reclaim, or `nil` if they are unknown.
  ///
  /// It adds up the memory nodes in sysfs, because the unit's sandbox hides /proc/meminfo.
  private func readAvailableMemory() -> Int? {
    var total: Int?
    do throws(InstallerError) {
      for node in 0..<Self.memoryNodeLimit {
        let path = "sys/devices/system/node/node\(node)/meminfo"
        guard let content = try tree.read(path, limit: Self.fileSizeLimit) else { break }
        for line in content.split(separator: ASCII.newline) {
          // A line looks like `Node 0 MemFree: 18743492 kB`.
          let fields = line.split(separator: ASCII.space).map { String(decoding: $0, as: UTF8.self) }
          guard fields.count > 3, ["MemFree:", "FilePages:"].contains(fields[2]),
            let kibibytes = Int(fields[3])
          else { continue }
          total = (total ?? 0) + kibibytes * 1024
        }
      }
      return total
    } catch {
      return nil
    }
  }
}
