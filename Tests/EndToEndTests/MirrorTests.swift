import Host
import Repository
import Requirements
import Testing

/// A PXE directory is copied to another place by the commands of docs/machines/network-boot.md.
@Suite(.requires(.bootImage, .rsync)) struct MirrorTests {
  /// Copied in its order the other place serves a whole generation after every step: the former one, then the new one.
  @Test func everyStepOfTheCopyServesAWholeGeneration() throws {
    try Workplace.with { place in
      try HostFile.makeDirectories(place.folder + "/modules/6.1.0", mode: 0o755)
      try HostFile.write(Array("a kernel".utf8), to: place.folder + "/kernel", mode: 0o644)
      for (name, text) in [
        ("dep", ""), ("builtin", "kernel/virtio_pci.ko\nkernel/virtio_blk.ko\nkernel/virtio_net.ko\n"),
      ] {
        try HostFile.write(
          Array(text.utf8), to: place.folder + "/modules/6.1.0/modules." + name, mode: 0o644)
      }
      let manual = String(
        decoding: try HostFile.read(
          Repository.root + "/docs/machines/network-boot.md", limit: 1 << 20),
        as: UTF8.self)
      let commands = manual.split(separator: "\n").filter { $0.hasPrefix("rsync ") }
        .map { String($0).replacing("pxe2:/srv/pxe", with: "other").replacing("/srv/pxe", with: "pxe") }
      try #require(commands.count == 3)
      try HostFile.makeDirectories(place.folder + "/other", mode: 0o755)
      for (round, words) in [["publish"], ["boot", "arm", "--yes"]].enumerated() {
        try place.run(
          words + ["plasmacloud/node01", "--to", "pxe", "--kernel", "kernel", "--modules", "modules/6.1.0"]
        ).requireDone()
        for (step, command) in commands.enumerated() {
          let result = try HostProgram.run(["bash", "-c", command], directory: place.folder)
          try #require(result.status == 0, "\(command): \(String(decoding: result.errors, as: UTF8.self))")
          guard round > 0 || step == 2 else { continue }
          let generation = try HostFile.target(of: place.folder + "/other/current")
          #expect(generation == "generations/0000000\(step == 2 ? round + 1 : round)")
          try place.require("lint", "other")
          let sums = try HostProgram.run(
            ["sha256sum", "--quiet", "--strict", "-c", "SHA256SUMS"],
            directory: place.folder + "/other/current")
          #expect(sums.status == 0)
        }
      }
    }
  }
}

extension Outcome {
  func requireDone() throws { try #require(status == 0, "\(errors)") }
}
