internal import DebianInstallation
public import Diagnostics
public import DiskGuard
internal import Encodings
internal import FleetModel
internal import Host

/// A node's installer as an ISO image, which boots from a CD and from a USB stick, with BIOS and with UEFI.
public struct InstallerMedium {
  private let node: Node
  private let order: InstallOrder
  private let parts: InstallerParts
  /// Has the parts.
  private let work: String

  /// What the kernel lacks for the node.
  public var report: Report { parts.report }

  /// Refuses a host that lacks a program for it, before longer work begins.
  public static func checkHost() throws(CommandFailure) {
    let needed: [(program: String, package: String)] = [
      ("xorriso", "xorriso"), ("mformat", "mtools"), ("unsquashfs", "squashfs-tools"),
    ]
    let missing: [String] = needed.filter { HostProgram.find($0.program) == nil }.map(\.package)
    guard missing.isEmpty else {
      throw CommandFailure(
        status: .environment, message: "cannot make an ISO image: programs are missing",
        help: "run `apt-get install \(missing.joined(separator: " "))`")
    }
    try InstallerParts.checkHost()
  }

  /// Makes its parts, for an order of its own. The caller calls `discard`.
  public init(
    _ node: PortableNode, on terms: WipeTerms, release: InstallerParts.FirstRelease?,
    _ options: InstallerParts.Options
  )
    throws(CommandFailure)
  {
    (self.node, order) = (node.node, try InstallOrder(.medium, on: terms))
    let work: String
    do throws(HostError) {
      work = WorkingFolder().absolute(try HostFile.makeTemporaryDirectory(prefix: "imagegen-iso"))
    } catch {
      throw .environment(error)
    }
    self.work = work
    do throws(CommandFailure) {
      parts = try InstallerParts(node, order, drivers: nil, release: release, in: work, options)
    } catch {
      try? HostFile.removeTree(work)
      throw error
    }
  }

  public func discard() { try? HostFile.removeTree(work) }

  /// - Parameter path: Absolute.
  public func write(to path: String) throws(CommandFailure) {
    let files: [CheckedFile] =
      [parts.kernel, parts.initrd, parts.root, parts.archive] + [parts.bundle].compactMap(\.self)
    do throws(HostError) {
      let text: String = Self.menu(for: node, order, commandLine: parts.commandLine)
      try HostFile.write(Array(text.utf8), to: work + "/grub.cfg", mode: 0o644)
      // xorriso gets plain names: it gives a meaning of its own to some characters of a path.
      try HostFile.link(work + "/root.squashfs", to: WorkingFolder().absolute(parts.root.path))
      try HostFile.link(work + "/medium.iso", to: path)
    } catch {
      throw .environment(error)
    }
    let directory: String = "\(HostFile.temporaryDirectory) (TMPDIR), which must allow programs"
    try DownloadCache.run(
      ["bash", "-c", Resource.makeIso, "imagegen", order.label] + files.map(\.name), in: work,
      failure: "cannot make the ISO image",
      help: "check that 1 GiB is free beside the image, and in \(directory)")
  }

  /// `grub.cfg`.
  static func menu(for node: Node, _ order: InstallOrder, commandLine: [String]) -> String {
    let serial: String? = GRUBSettings(node).serialCommand.map {
      "if \($0); then terminal_input --append serial; terminal_output --append serial; fi\n"
    }
    return """
      search --no-floppy --file --set=root /\(order.label)
      set order=\(InstallOrder.short(order.nonce))
      \(Resource.handOver)\(serial ?? "")set timeout=5
      menuentry "Wipe the disks of \(node.identity), and install Debian" {
        linux /vmlinuz \(commandLine.map(shellWord).joined(separator: " "))
        initrd /initrd
      }

      """
  }
}
