/// The modules of a kernel, as depmod(8) lists them: which files there are, and what each needs first.
public struct KernelModules: Sendable {
  /// By name, with hyphens as underscores: the path below the modules' folder.
  private let paths: [String: String]
  /// By path: the paths it needs, those that must be loaded first last (modules.dep(5)).
  private let needs: [String: [String]]
  /// Names of what the kernel has inside.
  private let builtIn: Set<String>

  /// Reads `modules.dep` and `modules.builtin`.
  public init(dependencies: String, builtIn: String) {
    var paths: [String: String] = [:]
    var needs: [String: [String]] = [:]
    for line in dependencies.split(separator: "\n") {
      let parts = line.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2 else { continue }
      let path = String(parts[0])
      paths[Self.name(of: path)] = path
      needs[path] = parts[1].split(separator: " ").map(String.init)
    }
    self.paths = paths
    self.needs = needs
    self.builtIn = Set(builtIn.split(separator: "\n").map { Self.name(of: String($0)) })
  }

  /// The files to load for some modules, each once, each after what it needs; and the modules that the kernel has
  /// neither as a file nor inside.
  public func order(for wanted: [String]) -> (paths: [String], missing: [String]) {
    var order: [String] = []
    var seen = Set<String>()
    var missing: [String] = []
    for name in wanted {
      let plain = Self.name(of: name)
      guard let path = paths[plain] else {
        if !builtIn.contains(plain) { missing.append(name) }
        continue
      }
      // modules.dep is closed under dependency: the list of one module has all, the first needed last.
      for file in (needs[path] ?? []).reversed() + [path] where seen.insert(file).inserted {
        order.append(file)
      }
    }
    return (order, missing)
  }

  /// Names of the modules in some directories, in order.
  func names(below directories: [String]) -> [String] {
    paths.filter { _, path in directories.contains(where: path.hasPrefix) }.keys.sorted()
  }

  /// `modules.dep` and `modules.alias` of a directory that has only these files, uncompressed.
  ///
  /// - Parameter aliases: The kernel's `modules.alias`.
  public func lists(for files: [String], aliases: [UInt8]) -> [(name: String, bytes: [UInt8])] {
    let dependencies = files.map { file in
      Self.uncompressed(file) + ":" + (needs[file] ?? []).map { " " + Self.uncompressed($0) }.joined() + "\n"
    }
    let names = Set(files.map { Array(Self.name(of: $0).utf8)[...] })
    let lines = aliases.split(separator: 10).filter { line in
      line.lastIndex(of: 32).map { names.contains(line[($0 + 1)...]) } ?? false
    }
    return [
      ("modules.dep", Array(dependencies.joined().utf8)), ("modules.alias", lines.flatMap { $0 + [10] }),
    ]
  }

  private static func uncompressed(_ path: String) -> String {
    path.hasSuffix(".ko") ? path : String(path[..<(path.lastIndex(of: ".") ?? path.endIndex)])
  }

  /// Whether the kernel has a module, as a file or inside.
  public func has(_ name: String) -> Bool {
    let plain = Self.name(of: name)
    return paths[plain] != nil || builtIn.contains(plain)
  }

  /// `kernel/drivers/block/virtio_blk.ko` -> `virtio_blk`.
  static func name(of path: String) -> String {
    let file = path.split(separator: "/").last ?? ""
    return String(file.prefix { $0 != "." }.map { $0 == "-" ? "_" : $0 })
  }
}
