internal import Diagnostics
internal import Host

/// Firmware that drivers load from /lib/firmware.
enum FirmwareFiles {
  /// The directory with the files of one of Debian's packages.
  static func directory(of package: String) throws(CommandFailure) -> String {
    try DownloadCache.unpacked(
      package, failure: "cannot get firmware from package \(package)",
      help: "add the component non-free-firmware to apt's sources, then run `apt-get update`")
      + "/lib/firmware"
  }

  /// The files that some modules name, each from the first directory that has it: all of linux-firmware is over 1 GB.
  static func find(for modules: [String], in directories: [String]) throws(HostError) -> [(
    name: String, path: String
  )] {
    guard !directories.isEmpty else { return [] }
    return try names(requestedBy: modules).compactMap { name in
      let paths = directories.flatMap { directory in ["", ".xz", ".zst"].map { "\(directory)/\(name)\($0)" } }
      return paths.first { (try? HostReader($0)) != nil }.map { (name, $0) }
    }
  }

  /// Returns a file that one of `modules` may load, if `available` has none of that module's files.
  ///
  /// A module lists the files of all the devices that it supports, so one of them is all that can be expected.
  static func firstMissing(for modules: [String], among available: Set<String>) throws(HostError) -> String? {
    for module in modules {
      // An image never has the files that a module names by a pattern.
      let requested = try names(requestedBy: [module]).filter { !$0.contains("*") }
      if let name = requested.first, available.isDisjoint(with: requested) { return name }
    }
    return nil
  }

  /// Returns the firmware that the modules at these paths list, in order of name.
  private static func names(requestedBy modules: [String]) throws(HostError) -> [String] {
    guard !modules.isEmpty else { return [] }
    let result = try HostProgram.run(
      [HostProgram.findSystemProgram(named: "modinfo") ?? "modinfo", "--field=firmware", "--"] + modules)
    return Set(String(decoding: result.output, as: UTF8.self).split(separator: "\n")).sorted().map(
      String.init)
  }
}
