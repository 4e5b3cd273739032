import Host
import Requirements
import Testing

/// Where the image comes from that `imagegen publish` gives a node. Nothing here can build NixOS: a folder made by hand
/// stands for what Nix leaves, as netboot.nix lays it out.
@Suite(.requires(.bootImage)) struct PublishImageTests {
  private static let system = "1p5n5zl4dlyjcdhh4r8m2q6m0xg7zsbf-nixos-system-installer-25.11"
  private static let drivers = ["virtio_pci", "virtio_blk", "virtio_net"]

  /// Makes a kernel with modules, packed by a program or plain, in `boot/` and `lib/modules/`.
  private static let kernel = """
    set -eu
    mkdir -p host/boot host/lib/modules/6.1.0/kernel
    echo kernel > host/boot/vmlinuz-6.1.0
    for name in $DRIVERS; do
      echo "module $name" > host/lib/modules/6.1.0/kernel/$name.ko
      case $ENDING in .xz) xz -q host/lib/modules/6.1.0/kernel/$name.ko ;; .zst) zstd -q --rm host/lib/modules/6.1.0/kernel/$name.ko ;; esac
      echo "kernel/$name.ko$ENDING:" >> host/lib/modules/6.1.0/modules.dep
    done
    """

  /// A stage one of an archive that is not packed, and behind it the packed one with drivers and the store.
  private static let nixos = """
    set -eu
    mkdir -p result early/kernel root/lib/modules/6.12.0/kernel store/$SYSTEM
    echo kernel > result/bzImage
    echo microcode > early/kernel/microcode
    for name in virtio_pci virtio_blk; do echo "$name" > root/lib/modules/6.12.0/kernel/$name.ko.xz; done
    echo kernel/drivers/net/virtio_net.ko > root/lib/modules/6.12.0/modules.builtin
    echo start > store/$SYSTEM/init
    mkdir -p root/nix/store
    mksquashfs store root/nix/store/0f3c-squashfs.img -quiet -no-progress > /dev/null
    ln -sf /nix/store/0f3c-squashfs.img root/nix-store.squashfs
    (cd early && find . | cpio -o -H newc --quiet) > result/initrd
    (cd root && find . | cpio -o -H newc --quiet) | zstd -q >> result/initrd
    printf '#!ipxe\\nkernel bzImage init=/nix/store/%s/init initrd=initrd nohibernate loglevel=4 ${cmdline}\\ninitrd initrd\\nboot\\n' \\
      "$SYSTEM" > result/netboot.ipxe
    """

  private func run(_ place: Workplace, _ script: String, _ variables: [String: String] = [:]) throws {
    let environment = ["PATH": HostEnvironment.value("PATH") ?? ""].merging(variables) { $1 }
    let result = try HostProgram.run(
      ["bash", "-c", script], environment: environment, directory: place.folder)
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
  }

  /// Adds a line to node01's profile.
  private func say(_ place: Workplace, _ line: String) throws {
    let path = place.folder + "/profiles/plasmacloud/nodes/node01.yaml"
    let former = try HostFile.read(path, limit: 1 << 20)
    try HostFile.write(former + Array("\(line)\n".utf8), to: path, mode: 0o644)
  }

  private func publish(_ place: Workplace) throws -> Outcome {
    try place.run(["publish", "plasmacloud/node01", "--to", "pxe"])
  }

  @Test(.requires(.cpio, .squashfs, .zstd)) func bootsWhatNixBuilt() throws {
    try Workplace.with { place in
      try run(place, Self.nixos, ["SYSTEM": Self.system])
      try say(place, "netboot: {image: {nixos: ../../result}}")
      let outcome = try publish(place)
      try #require(outcome.status == 0, "\(outcome.errors)")
      let script = try place.text("pxe/current/http/mac/52-54-00-00-01-01.ipxe")
      let words =
        "initrd=initrd init=/nix/store/\(Self.system)/init nohibernate loglevel=4 panic=30"
      #expect(script.contains("/bzImage \(words)"), "\(script)")
      #expect(script.contains("initrd --name initrd ${s}/") && !script.contains("--name base"))
      try place.require("lint", "pxe")
    }
  }

  @Test(
    .requires(.cpio, .squashfs, .zstd),
    arguments: [
      ("result/initrd", "NB009", "it contains no initrd"),
      ("result/bzImage", "NB009", "it contains neither bzImage nor Image"),
      ("result/netboot.ipxe", "NB009", "it contains no netboot.ipxe"),
    ])
  func aBuildThatLacksSomethingIsRefused(_ taken: (path: String, code: String, text: String)) throws {
    try Workplace.with { place in
      try run(place, "\(Self.nixos)\nrm \(taken.path)", ["SYSTEM": Self.system])
      try say(place, "netboot: {image: {nixos: ../../result}}")
      let outcome = try publish(place)
      #expect(outcome.status == 1 && outcome.errors.contains("error[\(taken.code)]"), "\(outcome.errors)")
      #expect(
        outcome.errors.contains(taken.text) && outcome.errors.contains("node01.yaml:"), "\(outcome.errors)")
      #expect(try HostFile.status(place.folder + "/pxe/current") == nil)
    }
  }

  @Test func `a file in place of the image directory is an error in the profile`() throws {
    try Workplace.with { place in
      try run(place, "echo kernel > bzImage")
      try say(place, "netboot: {image: {nixos: ../../bzImage}}")
      let outcome = try publish(place)
      #expect(outcome.status == 1 && outcome.errors.contains("error[NB009]"), "\(outcome.errors)")
    }
  }

  /// A module that is packed is unpacked in the image: busybox loads plain ones only.
  @Test(.requires(.cpio, .xz, .zstd), arguments: ["", ".xz", ".zst"])
  func takesAKernelOfTheProfile(_ ending: String) throws {
    try Workplace.with { place in
      try run(
        place, Self.kernel, ["DRIVERS": Self.drivers.joined(separator: " "), "ENDING": ending])
      try say(place, "netboot: {image: {kernel: ../../host/boot/vmlinuz-6.1.0}}")
      let outcome = try publish(place)
      try #require(outcome.status == 0, "\(outcome.errors)")
      try run(
        place,
        """
        set -eu
        zstd -q -d -c pxe/store/sha256/*/*/base.cpio | cpio -i -d --quiet --no-absolute-filenames -D "$(mkdir -p image; echo image)" \\
          'lib/modules/*'
        test "$(cat image/lib/modules/6.1.0/kernel/virtio_net.ko)" = "module virtio_net"
        grep -qx kernel/virtio_net.ko: image/lib/modules/6.1.0/modules.dep
        """)
    }
  }

  @Test(.requires(.kmod, .xz))
  func `a missing program is named with all packages that the host lacks`() throws {
    try Workplace.with { place in
      try run(place, Self.kernel, ["DRIVERS": Self.drivers.joined(separator: " "), "ENDING": ".xz"])
      // This PATH has no depmod either, but imagegen finds that in /sbin.
      try run(place, "mkdir bin; ln -s $(command -v busybox ldd) bin")
      try say(place, "netboot: {image: {kernel: ../../host/boot/vmlinuz-6.1.0}}")
      let outcome = try place.run(
        ["publish", "plasmacloud/node01", "--to", "pxe"], environment: ["PATH": place.folder + "/bin"])
      #expect(
        outcome.status == 3 && outcome.errors.contains("`apt-get install xz-utils zstd`"), "\(outcome.errors)"
      )
    }
  }

  @Test(arguments: [("6.1.0", 0), ("6.12.0", 1)] as [(String, Int32)])
  func `modules must be those of the kernel`(version: String, status: Int32) throws {
    try Workplace.with { place in
      try run(place, Self.kernel, ["DRIVERS": Self.drivers.joined(separator: " "), "ENDING": ""])
      var header = [UInt8](repeating: 0, count: 0x300) + "6.1.0 (builder) #1 SMP".utf8
      header.replaceSubrange(0x202..<0x206, with: "HdrS".utf8)
      header[0x20f] = 1
      try HostFile.write(header, to: place.folder + "/host/boot/vmlinuz-6.1.0", mode: 0o644)
      try run(
        place, "for module in host/lib/modules/*/kernel/*; do echo vermagic=\(version) SMP >> $module; done")
      try say(place, "netboot: {image: {kernel: ../../host/boot/vmlinuz-6.1.0}}")
      let outcome = try publish(place)
      #expect(outcome.status == status, "\(outcome.errors)")
      #expect(outcome.errors.contains("has the modules of 6.12.0") == (status == 1))
    }
  }

  @Test(arguments: [
    ("netboot: {image: {kernel: ../../none}}", "", "NB009", "none does not exist"),
    (
      "netboot: {image: {kernel: ../../host/boot/vmlinuz-6.1.0}}", "virtio_net", "NB006",
      "no driver for network card"
    ),
    ("target: {architecture: aarch64}", "", "NB008", "is not an x86_64 machine"),
  ])
  func aKernelThatDoesNotFitIsRefused(
    _ wrong: (line: String, without: String, code: String, text: String)
  ) throws {
    try Workplace.with { place in
      let drivers = Self.drivers.filter { $0 != wrong.without }.joined(separator: " ")
      try run(place, Self.kernel, ["DRIVERS": drivers, "ENDING": ""])
      try say(place, wrong.line)
      let outcome = try publish(place)
      #expect(outcome.status == 1 && outcome.errors.contains("error[\(wrong.code)]"), "\(outcome.errors)")
      #expect(
        outcome.errors.contains(wrong.text) && outcome.errors.contains("node01.yaml:"), "\(outcome.errors)")
    }
  }
}
