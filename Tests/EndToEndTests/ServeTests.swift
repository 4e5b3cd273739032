import Host
import Requirements
import Testing

/// What `imagegen serve` refuses; `Tests/VM/netboot` boots machines from it.
@Suite(.requires(.bootImage, .dnsmasq, .iproute, .nginx, .ovmf, .qemu, .qemuUtilities)) struct ServeTests {
  @Test func mistakesAreSaid() throws {
    try Workplace.with { place in
      try HostFile.makeDirectories(place.folder + "/modules/6.1.0/kernel", mode: 0o755)
      for (path, text) in [
        ("kernel", "a kernel"), ("modules/6.1.0/modules.dep", "kernel/virtio_pci.ko:\n"),
        ("modules/6.1.0/kernel/virtio_pci.ko", "a module"),
        ("modules/6.1.0/modules.builtin", "kernel/virtio_blk.ko\nkernel/virtio_net.ko\n"),
      ] {
        try HostFile.write(Array(text.utf8), to: place.folder + "/" + path, mode: 0o644)
      }
      try place.require(
        "publish", "plasmacloud/node01", "--to", "pxe", "--kernel", "kernel", "--modules", "modules/6.1.0")
      for (words, status, text) in [
        ([], Int32(2), "serve needs --from DIR"), (["--from", "profiles"], 2, "is not a PXE directory"),
        (["--from", "pxe", "--segment", "230.0.0.1"], 2, "is not of the form GROUP:PORT"),
        (["--from", "pxe", "--segment", "10.0.0.1:5"], 3, "cannot join the multicast group 10.0.0.1"),
        (
          ["--from", "pxe", "--segment", "230.0.0.1:5", "--interface", "lo"], 2,
          "--segment uses its own network"
        ),
        (["--exec"], 2, "--exec needs a command"),
        (["--from", "pxe", "true"], 2, "a command only with --exec"),
        (["--exec", "--logs", "here", "--", "true"], 2, "--logs has no effect with --exec"),
        (["--from", "pxe", "--exec", "--", "true"], 3, "this account serves no segment from pxe"),
        (["--from", "pxe", "--interface", "none0"], 3, "network interface none0 does not exist"),
        (
          ["--from", "pxe", "--interface", "lo"], 3,
          "interface lo does not have an address in 192.168.100.0/24"
        ),
      ] {
        let outcome = try place.run(["serve"] + words)
        #expect(outcome.status == status && outcome.errors.contains(text), "\(words): \(outcome.errors)")
      }
      for (words, status, text) in [
        ([], Int32(2), "prove needs a node"),
        (["plasmacloud/node01"], 2, "prove needs either --from DIR or --to DIR"),
        (
          ["plasmacloud/node01", "--from", "pxe", "--to", "pxe"], 2,
          "prove needs either --from DIR or --to DIR"
        ),
        (["plasmacloud/node01", "--from", "profiles"], 2, "is not a PXE directory"),
        (["plasmacloud/node01", "--from", "pxe", "--timeout", "soon"], 2, "--timeout needs a time"),
        (["plasmacloud/node01", "--from", "pxe", "--firmware", "bios"], 2, "according to its profile"),
        (
          ["plasmacloud/node01", "--from", "pxe", "--firmware", "uefi-http"], 2,
          "publish --all --server ADDRESS"
        ),
        (["plasmacloud/node02", "--from", "pxe"], 1, "node node02 is not published in this PXE directory"),
      ] {
        let outcome = try place.run(["prove"] + words)
        #expect(outcome.status == status && outcome.errors.contains(text), "\(words): \(outcome.errors)")
      }
      let unproved = try place.run(
        "publish", "plasmacloud/node01", "--require-proof", "--to", "pxe", "--kernel", "kernel", "--modules",
        "modules/6.1.0")
      #expect(unproved.status == 1, "\(unproved.errors)")
      #expect(unproved.errors.contains("no passing boot test for: plasmacloud/node01 with uefi"))
      #expect(unproved.errors.contains("help: run `imagegen prove plasmacloud/node01 --to"))
      try place.copy(place.folder + "/pxe", to: place.folder + "/copy")
      let copied = try place.run("serve", "--from", "copy", "--interface", "missing0")
      #expect(copied.status == 3 && copied.errors.contains("missing0 does not exist"), "\(copied.errors)")
      try place.edit("pxe/current/http/boot.ipxe", "#!ipxe", "#ipxe")
      let broken = try place.run("serve", "--from", "pxe")
      #expect(
        broken.status == 1 && broken.errors.contains("the first line is not #!ipxe"), "\(broken.errors)")
    }
  }
}
