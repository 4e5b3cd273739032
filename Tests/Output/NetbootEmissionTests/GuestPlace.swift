import Archives
import FleetModel
import Host
import NetbootEmission

/// A folder with the image's members, unpacked, and a machine to look at.
final class GuestPlace {
  let folder: String
  let disk: String

  init(node: Node, diskBytes: Int = 4 << 20, serial: String = "node01") throws {
    folder = try HostFile.makeTemporaryDirectory(prefix: "guest")
    disk = folder + "/dev/vda"
    let parts = BuiltInImage.Parts(busybox: [], applets: [], modules: [], programs: [])
    for member in BuiltInImage.base(parts) + BuiltInImage.overlay(for: node) {
      guard case .file(let bytes) = member.content else { continue }
      let path = folder + "/" + member.path
      try HostFile.makeDirectories(
        String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]), mode: 0o755)
      try HostFile.write(bytes, to: path, mode: member.mode)
    }
    for path in ["dev", "run", "block/vda", "block/loop0"] {
      try HostFile.makeDirectories(folder + "/" + path, mode: 0o755)
    }
    try text("block/vda/serial", serial + "\n")
    try text("block/vda/size", "\(diskBytes / 512)\n")
    try HostFile.write([UInt8](repeating: 0, count: diskBytes), to: disk, mode: 0o600)
  }

  deinit { try? HostFile.removeTree(folder) }

  func text(_ path: String, _ text: String) throws {
    try HostFile.write(Array(text.utf8), to: folder + "/" + path, mode: 0o644)
  }

  /// Runs a line of shell as the image would, with its paths below the folder.
  func run(_ line: String) throws -> (status: Int32, output: String, errors: String) {
    let result = try HostProgram.run(
      ["busybox", "sh", "-c", line],
      environment: [
        "PATH": "\(folder)/sbin:/usr/sbin:/usr/bin:/sbin:/bin",
        "IMAGEGEN_NODE": folder + "/etc/imagegen/node",
        "IMAGEGEN_RUN": folder + "/run", "IMAGEGEN_BLOCK": folder + "/block",
        "IMAGEGEN_DEVICES": folder + "/dev", "IMAGEGEN_CMDLINE": folder + "/cmdline",
        // A file stands for the disk.
        "IMAGEGEN_DISK_TEST": "-f", "IMAGEGEN_FIRMWARE": folder + "/firmware",
      ])
    return (
      result.status, String(decoding: result.output, as: UTF8.self),
      String(decoding: result.errors, as: UTF8.self)
    )
  }

  /// What `imagegen-report` does before a claim.
  func look(memory: Int = 4 << 30) throws -> (status: Int32, output: String, errors: String) {
    try run(
      "imagegen-disks > $IMAGEGEN_RUN/disks; imagegen-fit \(memory) < $IMAGEGEN_RUN/disks | tee $IMAGEGEN_RUN/fit"
    )
  }
}
