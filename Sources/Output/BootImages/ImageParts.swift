internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

/// Gathers on this host what the built-in image is made of.
enum ImageParts {
  /// Programs beside busybox, the first that is there of each line: an ssh server, and what busybox has in a lesser
  /// form. nixos-anywhere asks for setsid with `--wait`, and busybox's shell would not run that one; it
  /// starts kexec with bash. The rule for wiping needs blkid, and some of its refusals offer wipefs.
  private static let programs = [
    ["/usr/sbin/dropbear"], ["/usr/bin/setsid"], ["/bin/dash"], ["/bin/bash"], ["/usr/bin/dropbearkey"],
    ["/usr/bin/dropbearconvert"], ["/usr/sbin/blkid", "/sbin/blkid"], ["/usr/sbin/wipefs", "/sbin/wipefs"],
  ]
  private static let fileLimit = 256 << 20

  private static let moduleLists = ["modules.dep", "modules.builtin", "modules.alias"]

  private static var busybox: String? { HostProgram.find("/bin/busybox") ?? HostProgram.find("busybox") }

  /// What an image is made of.
  struct Gathered {
    let parts: BuiltInImage.Parts
    /// Modules that the kernel has neither as a file nor inside.
    let missing: [String]
    /// Which of `Drivers.known` it has.
    let drivers: [String]
    /// The files of this host that all of it rests on.
    let files: [String]
    /// For each wanted module that has none of its firmware, one of the files that it lists.
    let missingFirmware: [String: String]
  }

  /// What decides over an image, as far as it is asked for or looked up: the files it leads to are compared by whoever
  /// keeps images. Cheap: runs no program.
  static func key(_ source: KernelSource, wanted: [String], installer: String?) -> [String] {
    let found = programs.map { $0.first { HostProgram.find($0) != nil } ?? "" }
    let own = installer ?? (try? HostLibraries.installerPath()) ?? ""
    return [ToolVersion.number, source.kernel, source.modules, own, busybox ?? ""] + found + wanted
  }

  /// Everything the base is made of.
  ///
  /// - Parameters:
  ///   - wanted: Modules beyond the usual drivers.
  ///   - installer: The on-node program, linked statically; `nil` for the one beside this program, where there is one.
  ///   - firmware: Directories with firmware files.
  static func gather(
    _ source: KernelSource, set: DriverSet, firmware: [String], wanted: [String], installer: String?
  ) throws(CommandFailure) -> Gathered {
    do throws(HostError) {
      guard let busybox = busybox else {
        throw HostError(operation: "find", path: "busybox (package busybox-static)", errno: 2)
      }
      guard try HostLibraries.of(busybox).isEmpty else {
        throw HostError(
          operation: "use the dynamically linked", path: busybox + " (package busybox-static)", errno: 22)
      }
      let applets = String(decoding: try HostProgram.run([busybox, "--list"]).output, as: UTF8.self)
      // What else decides: this program, which writes members of its own, and where libraries are looked for.
      var places = [source.kernel, busybox, "/proc/self/exe", "/etc/ld.so.cache"]
      var files: [String: [UInt8]] = [:]
      for choices in programs {
        guard let program = choices.first(where: { HostProgram.find($0) != nil }) else {
          throw HostError(
            operation: "find", path: choices[0] + " (packages dropbear-bin, util-linux, dash)", errno: 2)
        }
        for path in [program] + (try HostLibraries.of(program)) {
          files[String(path.dropFirst())] = try HostFile.read(path, limit: fileLimit)
          places.append(path)
        }
      }
      let beside = try HostLibraries.installerPath()
      if let own = installer ?? beside {
        places.append(own)
        // A release build's is static; that of a debug build runs where the toolchain is, and nowhere else.
        let needed = installer == nil ? try HostLibraries.of(own) : []
        if needed.isEmpty {
          files["bin/imagegen-install"] = try HostFile.read(own, limit: fileLimit)
        }
      }
      let known = try kernelModules(of: source)
      let (modules, missing, drivers, sources) = try modules(source, known: known, set: set, wanted: wanted)
      places += moduleLists.map { source.modules + "/" + $0 }.filter {
        ((try? HostFile.status($0)) ?? nil) != nil
      }
      places += sources
      var parts = BuiltInImage.Parts(
        busybox: try HostFile.read(busybox, limit: fileLimit),
        applets: applets.split(separator: "\n").map(String.init), modules: modules,
        programs: files.sorted { $0.key < $1.key }.map { (path: $0.key, bytes: $0.value) })
      for (name, path) in try FirmwareFiles.find(for: sources, in: firmware) {
        parts.firmware.append((name, try unpacked(path, HostFile.read(path, limit: fileLimit)).bytes))
      }
      var missingFirmware: [String: String] = [:]
      for module in wanted {
        missingFirmware[module] = try FirmwareFiles.firstMissing(
          for: known.order(for: [module]).paths.map { source.modules + "/" + $0 },
          among: Set(parts.firmware.map(\.path)))
      }
      return Gathered(
        parts: parts, missing: missing, drivers: drivers, files: places, missingFirmware: missingFirmware)
    } catch {
      throw CommandFailure(
        status: .environment, message: "cannot build the boot image: \(error.message)",
        help: ImagePackages.help)
    }
  }

  private static func kernelModules(of source: KernelSource) throws(HostError) -> KernelModules {
    let list = { (name: String) throws(HostError) in
      String(decoding: try HostFile.read(source.modules + "/" + name, limit: fileLimit), as: UTF8.self)
    }
    return KernelModules(dependencies: try list("modules.dep"), builtIn: (try? list("modules.builtin")) ?? "")
  }

  private static func modules(
    _ source: KernelSource, known: KernelModules, set: DriverSet, wanted: [String]
  ) throws(HostError) -> (
    files: [(path: String, bytes: [UInt8])], missing: [String], drivers: [String], sources: [String]
  ) {
    var files: [(path: String, bytes: [UInt8])] = []
    var sources: [String] = []
    let paths = known.order(for: Drivers.names(in: set, of: known) + wanted).paths
    for path in paths {
      sources.append(source.modules + "/" + path)
      let bytes = try HostFile.read(source.modules + "/" + path, limit: fileLimit)
      files.append(try unpacked("\(source.version)/\(path)", bytes))
    }
    let aliases = (try? HostFile.read(source.modules + "/modules.alias", limit: fileLimit)) ?? []
    files += known.lists(for: paths, aliases: aliases).map { ("\(source.version)/\($0.name)", $0.bytes) }
    let drivers = Drivers.known.filter {
      known.has($0) && known.order(for: [$0]).paths.allSatisfy(paths.contains)
    }
    return (files, known.order(for: wanted).missing, drivers, sources)
  }

  /// busybox loads plain modules only, and the archive is packed as a whole.
  private static func unpacked(
    _ path: String, _ bytes: [UInt8]
  ) throws(HostError) -> (path: String, bytes: [UInt8]) {
    let packings = [".xz": "xz", ".zst": "zstd", ".gz": "gzip"]
    guard let (ending, program) = packings.first(where: { path.hasSuffix($0.key) }) else {
      return (path, bytes)
    }
    let result = try HostProgram.run([program, "-q", "-d", "-c"], input: bytes, limit: fileLimit)
    guard result.status == 0 else { throw HostError(operation: "unpack", path: path, errno: 5) }
    return (String(path.dropLast(ending.count)), result.output)
  }
}
