internal import Diagnostics
internal import FleetModel
internal import Host

/// A kernel and its modules, wherever they come from.
struct KernelSource {
  /// The kernel's file.
  let kernel: String
  /// The folder with `modules.dep`: `/lib/modules/VERSION`.
  let modules: String
  /// What `uname -r` says on it.
  var version: String { modules.split(separator: "/").last.map(String.init) ?? "" }

  /// A newer `linux-image-VERSION` is empty, and depends on packages with these prefixes for its files.
  private static let partPrefixes: [String] = ["linux-base-", "linux-binary-", "linux-modules-"]

  /// `debian` or `debian:PACKAGE`, or a file. The default is a full kernel: the newest of `/boot`, or else Debian's.
  ///
  /// - Parameter takesCloud: Whether a cloud kernel in `/boot` will do, which saves the download.
  static func find(_ word: String?, modules: String?, takesCloud: Bool) throws(CommandFailure) -> KernelSource
  {
    if let word, word == "debian" || word.hasPrefix("debian:") {
      return try debian(word == "debian" ? standardPackage(isVirtual: true) : String(word.dropFirst(7)))
    }
    guard let kernel = word ?? newest(takesCloud: false) ?? newest(takesCloud: takesCloud || modules != nil)
    else {
      return try debian(standardPackage(isVirtual: false))
    }
    guard let folder = modules ?? beside(kernel) else {
      throw .usage(
        "--kernel \(kernel): cannot tell from its name which modules belong to it",
        help: "add --modules /lib/modules/VERSION")
    }
    return KernelSource(kernel: kernel, modules: trimmed(folder))
  }

  /// Refuses modules that the kernel would not find or load: no card could then report it.
  func check(kernel bytes: [UInt8], modules files: some Sequence<[UInt8]>) throws(CommandFailure) {
    guard let release = KernelRelease.of(kernel: bytes) else { return }
    let built: String? = files.lazy.compactMap(KernelRelease.of(module:)).first { _ in true }
    guard let other = [built, version].compactMap(\.self).first(where: { $0 != release }) else { return }
    throw CommandFailure(
      status: .findings,
      message: "\(kernel) is Linux \(release), but \(modules) "
        + (other == built ? "has the modules of \(other)" : "is named after another version"),
      help: "use the directory lib/modules/\(release) of the same kernel package")
  }

  /// The built-in image is Debian's on x86_64, whatever the node goes on to install.
  private static func standardPackage(isVirtual: Bool) -> String {
    KnownSystem.Kernels.debian.package(for: .x86_64, isVirtual: isVirtual)
  }

  private static func trimmed(_ path: String) -> String {
    var path = path
    while path.utf8.count > 1, path.hasSuffix("/") { path.removeLast() }
    return path
  }

  /// `…/boot/vmlinuz-VERSION` -> `…/lib/modules/VERSION`.
  private static func beside(_ kernel: String) -> String? {
    guard let range = kernel.firstRange(of: "boot/vmlinuz-") else { return nil }
    return kernel[..<range.lowerBound] + "lib/modules/" + kernel[range.upperBound...]
  }

  private static func newest(takesCloud: Bool) -> String? {
    let names = ((try? HostFile.list("/boot")) ?? []).map(\.name).filter {
      $0.hasPrefix("vmlinuz-") && (takesCloud || !$0.contains("-cloud-"))
    }
    let key = { (name: String) in
      name.split { !$0.isNumber }.map { String(repeating: "0", count: max(0, 8 - $0.count)) + $0 }
    }
    return names.max { key($0).lexicographicallyPrecedes(key($1)) }.map { "/boot/" + $0 }
  }

  /// The package, or the one it depends on where it is a name for the newest.
  private static func debian(_ package: String) throws(CommandFailure) -> KernelSource {
    let (failure, help) = (
      "cannot get a kernel from package \(package)", "run `apt-get update`, or use --kernel FILE"
    )
    func dependencies(of package: String) throws(CommandFailure) -> [String] {
      try DownloadCache.run(
        ["apt-cache", "depends", "--important", "--", package], failure: failure, help: help
      ).split(whereSeparator: \.isWhitespace).dropFirst().map(String.init)
    }
    let image = try dependencies(of: package).first { $0.hasPrefix("linux-image-") } ?? package
    func version(in folder: String) throws(CommandFailure) -> String {
      guard let version = try? HostFile.list(folder + "/lib/modules").last?.name else {
        throw CommandFailure(status: .environment, message: "\(failure): it has no modules", help: help)
      }
      return version
    }
    let folder = try DownloadCache.unpacked(image, failure: failure, help: help) {
      stage throws(CommandFailure) in
      for part in try dependencies(of: image) where partPrefixes.contains(where: part.hasPrefix) {
        try unpack(package: part, into: stage, failure: failure, help: help)
      }
      try DownloadCache.run(
        ["depmod", "-b", stage, version(in: stage)], failure: failure, help: ImagePackages.help ?? help)
    }
    let name = try version(in: folder)
    let (kernelInBoot, modules) = ("\(folder)/boot/vmlinuz-\(name)", "\(folder)/lib/modules/\(name)")
    do throws(HostError) {
      // Newer packages keep the kernel beside its modules, and copy it to /boot when they are installed.
      let isInBoot = try HostFile.status(kernelInBoot) != nil
      return KernelSource(kernel: isInBoot ? kernelInBoot : modules + "/vmlinuz", modules: modules)
    } catch {
      throw .environment(error)
    }
  }

  /// Adds the files of a package to a directory.
  private static func unpack(package: String, into directory: String, failure: String, help: String)
    throws(CommandFailure)
  {
    let script = #"apt-get -qq download -- "$1" && dpkg-deb -x "$1"_*.deb . && rm "$1"_*.deb"#
    try DownloadCache.run(["sh", "-c", script, "sh", package], in: directory, failure: failure, help: help)
  }
}
