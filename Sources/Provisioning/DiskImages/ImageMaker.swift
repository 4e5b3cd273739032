internal import Archives
internal import Diagnostics
internal import Host
internal import SystemAssembly

/// Runs `Resources/make-image.sh` in a temporary directory.
struct ImageMaker {
  private let format: ImageFormat
  /// Debian keeps sgdisk out of an ordinary user's PATH.
  private let path: String = (HostEnvironment.value("PATH") ?? "/usr/bin:/bin") + ":/usr/sbin:/sbin"

  /// The script's status for a layout that cannot hold the system.
  private static let unfit: Int32 = 10

  /// Names all missing programs at once.
  init(format: ImageFormat) throws(CommandFailure) {
    self.format = format
    var needed: [(program: String, package: String)] = [
      ("sgdisk", "gdisk"), ("mcopy", "mtools"), ("unsquashfs", "squashfs-tools"),
    ]
    if format == .qcow2 { needed.append(("qemu-img", "qemu-utils")) }
    let folders: [Substring] = path.split(separator: ":")
    let missing = needed.filter { need in
      folders.allSatisfy { HostProgram.find("\($0)/\(need.program)") == nil }
    }
    guard missing.isEmpty else {
      let programs: String = missing.map(\.program).joined(separator: ", ")
      throw CommandFailure(
        status: .environment,
        message: "cannot make an image: \(programs) \(missing.count == 1 ? "is" : "are") not installed",
        help: "run `apt-get install \(missing.map(\.package).joined(separator: " "))`")
    }
  }

  /// - Parameters:
  ///   - root: Debian's root as a squashfs.
  ///   - files: What is added to it.
  ///   - targets: A new file for each disk.
  func write(
    _ image: ImagePlan, root: String, files: [ArchiveMember], epoch: Int, to targets: [String],
    progress: @escaping @Sendable (String) -> Void
  ) throws(CommandFailure) {
    let work: String
    do throws(HostError) { work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-image") } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(work) }
    do throws(HostError) {
      let script: String = image.script(converted: format == .qcow2 ? targets : [])
      try HostFolder(work).put("layout", Array(script.utf8), mode: 0o600)
      for member in files { try Self.put(member, below: work + "/files") }
      // The programs get plain names: each gives a meaning of its own to some characters of a path.
      for (disk, target) in targets.enumerated() where format == .raw {
        try HostFile.link("\(work)/\(ImagePlan.file(of: disk))", to: target)
      }
    } catch {
      throw .environment(error)
    }
    // e2fsprogs takes 0 for "now".
    let words: [String] = ["bash", "-c", Resource.makeImage, "imagegen", root, "\(max(epoch, 1))"]
    do throws(LongScript.Failure) {
      try LongScript.run(words, in: work, environment: ["PATH": path], progress: progress)
    } catch {
      let isUnfit: Bool = error.status == Self.unfit
      let directories: String =
        "\(HostFile.temporaryDirectory) (TMPDIR), which must allow programs, and beside the image"
      throw CommandFailure(
        status: isUnfit ? .findings : .environment, message: "cannot make the image: \(error.reason)",
        help: isUnfit ? "change `disk` in the profile" : "check that 2 GiB are free in \(directories)")
    }
  }

  private static func put(_ member: ArchiveMember, below top: String) throws(HostError) {
    let path: String = "\(top)/\(member.path)"
    let parent: String = WorkingFolder.parent(of: path)
    try HostFile.makeDirectories(parent, mode: 0o755)
    switch member.content {
    case .directory: try HostFile.makeDirectories(path, mode: member.mode)
    case .link(let target): try HostFile.link(path, to: target)
    case .file(let bytes):
      try HostFolder(parent).put(String(path.dropFirst(parent.count + 1)), bytes, mode: member.mode)
    }
  }
}
