public import Diagnostics
internal import Digests
public import Host
public import NetbootCheck
public import NetbootEmission

/// A boot server's tree, read from its root or as it is about to be.
public enum RootReading {
  /// Largest script or configuration that is read.
  private static let textLimit = 1 << 20

  /// Returns the absolute path of a root, as the servers' configuration and units name it.
  ///
  /// It has no `..`, which systemd rejects. Symbolic links are resolved only up to the last `..`, whose meaning they change.
  public static func absolute(_ path: String) throws(HostError) -> String {
    let fullPath = path.hasPrefix("/") ? path : try HostFile.target(of: "/proc/self/cwd") + "/" + path
    let components = fullPath.split(separator: "/")
    let resolvedCount = components.lastIndex(of: "..").map { $0 + 1 } ?? 0
    let base = HostFile.real("/" + components[..<resolvedCount].joined(separator: "/"))
    return WorkingFolder(base).absolute(components[resolvedCount...].joined(separator: "/"))
  }

  /// Whether a folder is the root of a boot server.
  public static func isRoot(_ path: String) -> Bool {
    (try? HostFile.status(path + "/current"))?.kind == .link
      && (try? HostFile.status(path + "/generations"))?.kind == .directory
  }

  /// Reads the generation that serves, and every file of the store with its digest.
  public static func read(_ root: String, _ registry: inout SourceRegistry) throws(CommandFailure)
    -> PublishedTree
  {
    do throws(HostError) {
      var tree = PublishedTree(generation: try HostFile.target(of: root + "/current"))
      let list = "\(root)/\(tree.generation)/SHA256SUMS"
      let digests =
        try HostFile.status(list) == nil ? nil : DigestList.read(HostFile.read(list, limit: 256 << 20))
      for folder in ["http", "tftp", "dhcp", "efi"] {
        try readFolder("\(tree.generation)/\(folder)", root, digests ?? [:], &tree, &registry, depth: 0)
      }
      for shelf in try HostFile.list(root + "/store/sha256") where shelf.kind == .directory {
        for digest in try HostFile.list("\(root)/store/sha256/\(shelf.name)") where digest.kind == .directory
        {
          let place = "store/sha256/\(shelf.name)/\(digest.name)"
          for file in try HostFile.list(root + "/" + place)
          where file.kind == .file && !file.name.hasPrefix(".") {
            tree.blobs["\(place)/\(file.name)"] = try blob(
              root + "/\(place)/\(file.name)", digest: digest.name)
          }
        }
      }
      return tree
    } catch {
      throw .environment(error)
    }
  }

  private static func readFolder(
    _ path: String, _ root: String, _ digests: [String: SHA256Digest], _ tree: inout PublishedTree,
    _ registry: inout SourceRegistry, depth: Int
  ) throws(HostError) {
    guard try HostFile.status(root + "/" + path)?.kind == .directory, depth < 8 else { return }
    for entry in try HostFile.list(root + "/" + path) {
      let name = path + "/" + entry.name
      if entry.kind == .link {
        tree.add(folder: name, target: try HostFile.target(of: root + "/" + name))
      } else if entry.kind == .directory {
        try readFolder(name, root, digests, &tree, &registry, depth: depth + 1)
      } else if entry.kind == .file {
        let size = try HostFile.status(root + "/" + name)?.size ?? 0
        if path.hasSuffix("/efi") || path.hasSuffix("/tftp") && !entry.name.hasSuffix(".ipxe") {
          tree.blobs[name] = PublishedTree.Blob(size: size, isWhole: true)
          if entry.name.hasPrefix("snponly"),
            try HostFile.read(root + "/" + name, limit: 64 << 20).firstRange(of: BootTree.firstScript.utf8)
              != nil
          {
            tree.selfStarting.insert(name)
          }
        } else {
          let bytes = try HostFile.read(root + "/" + name, limit: textLimit)
          let known = digests[String(name.dropFirst(tree.generation.utf8.count + 1))]
          tree.texts[name] = PublishedTree.Text(
            source: registry.register(root + "/" + name), text: String(decoding: bytes, as: UTF8.self),
            isWhole: known.map { $0 == SHA256.digest(of: bytes) } ?? true)
        }
      }
    }
  }

  /// Whether a root's store has a file, with the content that its digest stands for.
  public static func has(_ file: StoredFile, in root: String) throws(HostError) -> Bool {
    let path: String = root + "/" + file.path
    guard try HostFile.status(path)?.size == file.size else { return false }
    return try blob(path, digest: file.digest.description).isWhole
  }

  private static func blob(_ path: String, digest: String) throws(HostError) -> PublishedTree.Blob {
    let reader = try HostReader(path)
    var hash = SHA256()
    while true {
      let bytes = try reader.read(1 << 20)
      if bytes.isEmpty { break }
      hash.update(bytes)
    }
    return PublishedTree.Blob(size: reader.status.size, isWhole: hash.finish().description == digest)
  }

  /// The tree that a plan would become; what its store holds is as its plan says, and what is kept was checked before.
  public static func tree(
    of plan: BootPlan, _ files: BootFiles, number: Int, root: String, _ registry: inout SourceRegistry
  ) -> PublishedTree {
    let generation = "generations/\(BootTree.folder(of: number))"
    var tree = PublishedTree(generation: generation)
    // What DHCP knows of machines is compared with each other.
    let compared = files.kept.filter { $0.path.hasPrefix("dhcp/") }.map { ($0.path, $0.text()) }
    for (path, text) in files.texts + compared {
      let source = registry.register("\(root)/\(generation)/\(path)")
      tree.texts["\(generation)/\(path)"] = PublishedTree.Text(source: source, text: text)
    }
    tree.unread = Set(files.kept.map { "\(generation)/\($0.path)" })
    for (path, file) in files.links {
      tree.blobs["\(generation)/\(path)"] = PublishedTree.Blob(size: file.size, isWhole: true)
    }
    for (path, target) in GRUBTree.folders(of: plan) {
      tree.add(folder: "\(generation)/\(path)", target: target)
    }
    for file in plan.files { tree.blobs[file.path] = PublishedTree.Blob(size: file.size, isWhole: true) }
    return tree
  }
}
