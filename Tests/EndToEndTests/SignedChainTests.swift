import Host
import Requirements
import Testing

/// Debian's signed programs in a published tree; `Tests/VM/netboot-secure` boots them with Microsoft's keys.
@Suite(.requires(.bootImage, .signedGRUB, .signedShim)) struct SignedChainTests {
  /// Any program with a signature stands for a kernel here: who signed it is the firmware's to say.
  private static let signed = "/usr/lib/shim/mmx64.efi.signed"

  private func with(kernel: String, _ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      let script = """
        set -euo pipefail
        mkdir -p host/boot host/lib/modules/6.1.0/kernel
        cp \(kernel) host/boot/vmlinuz-6.1.0
        for name in virtio_pci virtio_blk virtio_net; do
          echo "$name" > host/lib/modules/6.1.0/kernel/$name.ko
          echo "kernel/$name.ko:" >> host/lib/modules/6.1.0/modules.dep
        done
        """
      let result = try HostProgram.run(["bash", "-c", script], directory: place.folder)
      try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
      try body(place)
    }
  }

  private func publish(_ place: Workplace, _ words: String...) throws -> Outcome {
    try place.run(["publish"] + words + ["--to", "pxe", "--kernel", "host/boot/vmlinuz-6.1.0"])
  }

  @Test func startsWithTheShimOfDebian() throws {
    try with(kernel: Self.signed) { place in
      let outcome = try publish(place, "plasmacloud/node01", "--grub")
      try #require(outcome.status == 0, "\(outcome.errors)")
      #expect(
        try HostFile.read(place.folder + "/pxe/current/tftp/shimx64.efi", limit: 1 << 24)
          == HostFile.read("/usr/lib/shim/shimx64.efi.signed", limit: 1 << 24))
      // Another node later on leaves it as it is.
      let other = try publish(place, "plasmacloud/node02")
      try #require(other.status == 0, "\(other.errors)")
      // So does arming it.
      try place.require(
        "boot", "arm", "plasmacloud/node01", "--yes", "--to", "pxe", "--kernel", "host/boot/vmlinuz-6.1.0")
      try place.require("lint", "pxe")
      let boot = try place.require("simulate", "--netboot", "--from", "pxe", "--firmware", "uefi", "node01")
      #expect(boot.output.contains("tftp current/tftp/grubx64.efi  "), "\(boot.output)")
      #expect(boot.output.contains("  BOOT_IMAGE=/store/sha256/"), "\(boot.output)")
      // GRUB reads the store through the folder that TFTP serves.
      let kernel = try #require(
        boot.output.split(separator: " ").first { $0.hasPrefix("current/") && $0.hasSuffix("/vmlinuz") })
      #expect(
        try HostFile.read("\(place.folder)/pxe/\(kernel)", limit: 1 << 24)
          == HostFile.read(Self.signed, limit: 1 << 24))
      try place.require("boot", "installed", "node01", "--to", "pxe")
      let local = try place.require("simulate", "--netboot", "--from", "pxe", "--firmware", "uefi", "node01")
      #expect(local.output.contains("boots from its disk"), "\(local.output)")
    }
  }

  @Test func refusesAKernelThatNobodySigned() throws {
    try with(kernel: "/usr/lib/shim/mmx64.efi") { place in
      let outcome = try publish(place, "plasmacloud/node01", "--grub")
      #expect(outcome.status == 1 && outcome.errors.contains("error[NB037]"), "\(outcome.errors)")
      #expect(try HostFile.status(place.folder + "/pxe/current") == nil)
    }
  }
}
