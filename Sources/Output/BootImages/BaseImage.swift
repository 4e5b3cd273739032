internal import Archives
public import Diagnostics
internal import FleetModel
internal import Host
public import NetbootEmission

/// A kernel and the part of the built-in image that all nodes share. It needs neither iPXE nor a boot server's root.
public struct BaseImage: Sendable {
  public let kernel: [UInt8]
  /// Compressed.
  public let archive: [UInt8]
  public let contents: ImageContents
  /// Modules that were asked for, and that the kernel does not have.
  let missing: [String]
  /// The files of this host that it rests on.
  let sources: [String]

  /// Refuses a host that lacks a program for it, before longer work begins.
  public static func checkHost() throws(CommandFailure) {
    guard let help = ImagePackages.help else { return }
    throw CommandFailure(
      status: .environment, message: "cannot build the boot image: programs are missing", help: help)
  }

  /// With the drivers and firmware files that a node's profile asks for.
  ///
  /// - Parameters:
  ///   - modules: The kernel's `lib/modules/VERSION`.
  ///   - more: Further modules, as far as the kernel has them.
  ///   - installer: A static imagegen-install; `nil` for the one beside this program.
  public init(
    for placed: PlacedNode, kernel: String, modules: String, adding more: [String], installer: String?,
    jobs: Int
  )
    throws(CommandFailure)
  {
    let named: [String] = (placed.node.kernelModules + placed.node.bootModules).map(\.value)
    try self.init(
      KernelSource(kernel: kernel, modules: modules), placed.hardware(takesCloud: false),
      wanted: Set(named + more).sorted(), installer: installer, jobs: jobs)
  }

  init(
    _ source: KernelSource, _ hardware: ImageChoice.Hardware, wanted: [String], installer: String?, jobs: Int
  )
    throws(CommandFailure)
  {
    var firmware: [String] = hardware.firmwareDirectories
    for package in hardware.firmwarePackages { firmware.append(try FirmwareFiles.directory(of: package)) }
    do throws(HostError) { kernel = try HostFile.read(source.kernel, limit: 256 << 20) } catch {
      throw .environment(error)
    }
    let gathered = try ImageParts.gather(
      source, set: hardware.drivers, firmware: firmware, wanted: wanted, installer: installer)
    try source.check(kernel: kernel, modules: gathered.parts.modules.lazy.map(\.bytes))
    do throws(ArchiveError) {
      // Level 9 takes twice as long and saves 3 %.
      archive = try ArchiveWriter.cpio(
        BuiltInImage.base(gathered.parts), compression: .zstd(level: 6, threads: jobs))
    } catch {
      throw CommandFailure(status: .environment, message: "cannot build the boot image: \(error)", help: nil)
    }
    contents = ImageContents(
      name: "kernel \(source.version)", drivers: gathered.drivers,
      firmware: gathered.parts.firmware.map { String($0.path.prefix { $0 != "/" }) },
      missingFirmware: gathered.missingFirmware)
    (missing, sources) = (gathered.missing, gathered.files)
  }
}
