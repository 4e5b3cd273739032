import Host
import Requirements
import Testing

/// Unified kernel images, as binutils and sbsigntool see them; `Tests/VM/netboot-secure` boots them.
@Suite(.requires(.bootImage, .efiStub, .openSSL)) struct UnifiedImageTests {
  private static let image = "pxe/current/efi/plasmacloud-node01.efi"
  private static let source = ["--to", "pxe", "--kernel", "host/boot/vmlinuz-6.1.0", "--server", "192.0.2.1"]

  private func shell(_ place: Workplace, _ script: String) throws -> String {
    let result = try HostProgram.run(["bash", "-c", "set -euo pipefail\n" + script], directory: place.folder)
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    return String(decoding: result.output, as: UTF8.self)
  }

  private func with(_ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      _ = try shell(
        place,
        """
        mkdir -p host/boot host/lib/modules/6.1.0/kernel
        echo a kernel > host/boot/vmlinuz-6.1.0
        for name in virtio_pci virtio_blk virtio_net; do
          echo "$name" > host/lib/modules/6.1.0/kernel/$name.ko
          echo "kernel/$name.ko:" >> host/lib/modules/6.1.0/modules.dep
        done
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -days 3650 -keyout db.key -out db.crt 2> /dev/null
        chmod 600 db.key
        """)
      try body(place)
    }
  }

  private func publish(_ place: Workplace, _ words: String...) throws {
    let outcome = try place.run(["publish", "plasmacloud/node01", "--uki"] + words + Self.source)
    try #require(outcome.status == 0, "\(outcome.errors)")
  }

  private func section(_ name: String, _ place: Workplace) throws -> String {
    try shell(
      place,
      "objcopy -O binary --only-section=\(name) \(Self.image) part; cat part"
    )
  }

  @Test(.requires(.dnsmasq))
  func holdsKernelArchivesAndCommandLine() throws {
    try with { place in
      try publish(place)
      #expect(try section(".linux", place) == "a kernel\n")
      let line = try section(".cmdline", place)
      #expect(line.hasPrefix("console=ttyS0") || line.hasPrefix("panic=30"), "\(line)")
      #expect(line.contains("imagegen.node=node01") && !line.contains("initrd="), "\(line)")
      _ = try shell(
        place,
        """
        objcopy -O binary --only-section=.initrd \(Self.image) initrd
        cat pxe/store/sha256/*/*/base.cpio pxe/store/sha256/*/*/node01.cpio | cmp -n "$(stat -c %s initrd)" initrd -
        """)
      #expect(
        try place.text("pxe/current/dhcp/opts.d/plasmacloud-node01")
          == "tag:plasmacloud-node01,tag:x64http,option:bootfile-name,"
          + "\"http://192.0.2.1/generations/00000001/efi/plasmacloud-node01.efi\"\n")
      let dnsmasq = try #require(SystemProgram.find("dnsmasq"))
      _ = try shell(place, "\(dnsmasq) --test --conf-file=pxe/current/dhcp/dnsmasq.conf 2>&1")
      try place.require("lint", "pxe")
      let boot = try place.require(
        "simulate", "--netboot", "--from", "pxe", "--firmware", "uefi-http", "node01")
      #expect(boot.output.contains("boots generations/00000001/efi/plasmacloud-node01.efi"), "\(boot.output)")
      // Without a signature the bytes are those of the parts, whenever and wherever they are put together.
      let first = try shell(place, "sha256sum < \(Self.image)")
      try HostFile.removeTree(place.folder + "/pxe")
      try publish(place)
      #expect(try shell(place, "sha256sum < \(Self.image)") == first)
    }
  }

  @Test(.requires(.sbsigntool)) func isSignedByTheKeyGiven() throws {
    try with { place in
      let signing = ["--sign-key", "db.key", "--sign-cert", "db.crt"]
      try publish(place, signing[0], signing[1], signing[2], signing[3])
      _ = try shell(place, "sbverify --cert db.crt \(Self.image)")
      // A signature has its time; what did not change is not signed again.
      let first = try shell(place, "sha256sum < \(Self.image)")
      try publish(place, signing[0], signing[1], signing[2], signing[3])
      #expect(try shell(place, "sha256sum < \(Self.image)") == first)
      // The key is nowhere in what is published, and nor is where it was.
      _ = try shell(
        place,
        """
        grep -v -e ----- db.key > lines
        if grep -raqF -f lines pxe || grep -raq db.key pxe; then exit 1; fi
        """)
      try HostFile.setMode(0o644, of: place.folder + "/db.key")
      let outcome = try place.run(["publish", "plasmacloud/node01", "--uki"] + signing + Self.source)
      #expect(outcome.status == 3 && outcome.errors.contains("mode 0600"), "\(outcome.errors)")
    }
  }

  @Test func followsTheState() throws {
    try with { place in
      try publish(place)
      try place.run(["boot", "arm", "plasmacloud/node01", "--uki", "--yes"] + Self.source).requireDone()
      let armed = try section(".cmdline", place)
      #expect(armed.contains("imagegen.nonce="))
      let bare = try place.run(["boot", "arm", "plasmacloud/node01", "--to", "pxe"])
      #expect(bare.status == 2 && bare.errors.contains("add --uki"), "\(bare.errors)")
      try place.require("boot", "disarm", "node01", "--to", "pxe")
      let plain = try section(".cmdline", place)
      #expect(!plain.contains("imagegen.nonce="))
      try place.require("boot", "installed", "node01", "--to", "pxe")
      #expect(try HostFile.status(place.folder + "/" + Self.image) == nil)
      #expect(try HostFile.status(place.folder + "/pxe/current/dhcp/opts.d") == nil)
    }
  }

  @Test func aTreeThatLacksItIsRefused() throws {
    try with { place in
      try publish(place)
      _ = try shell(place, "rm -f \(Self.image)")
      let outcome = try place.run("lint", "pxe")
      #expect(outcome.status == 1 && outcome.output.contains("error[NB011]"), "\(outcome.output)")
      #expect(outcome.output.contains("opts.d/plasmacloud-node01:1:"), "\(outcome.output)")
      // Only a new root does not know its server.
      for words in [["--uki"], ["--uki", "--server", "192.0.2.1", "--sign-key", "db.key"]] {
        let outcome = try place.run(["publish", "plasmacloud/node01", "--to", "new"] + words)
        #expect(outcome.status == 2, "\(words): \(outcome.errors)")
      }
    }
  }
}
