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
    guard !directories.isEmpty, !modules.isEmpty else { return [] }
    let result = try HostProgram.run(
      [HostProgram.findSystemProgram(named: "modinfo") ?? "modinfo", "--field=firmware", "--"] + modules)
    return Set(String(decoding: result.output, as: UTF8.self).split(separator: "\n")).sorted().compactMap {
      name in
      let paths = directories.flatMap { directory in ["", ".xz", ".zst"].map { "\(directory)/\(name)\($0)" } }
      return paths.first { (try? HostReader($0)) != nil }.map { (String(name), $0) }
    }
  }
}
