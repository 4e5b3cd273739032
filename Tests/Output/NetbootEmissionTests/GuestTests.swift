import Archives
import Diagnostics
import FleetModel
import Host
import NetbootEmission
import Requirements
import Testing

/// The programs of the built-in image, run by busybox's shell, which is what runs them there.
@Suite struct GuestTests {
  private static func node(diskBytes: Int = 4 << 20) throws -> Node {
    var node = try Fixture().node
    node.disk?.size = said(ByteCount(bytes: UInt64(diskBytes)))
    return node
  }

  static let nonce = "0123456789abcdef0123456789abcdef"
  private static let other = "fedcba9876543210fedcba9876543210"

  @Test(.requires(.busybox)) func aMachineThatFitsIsFoundFit() throws {
    let place = try GuestPlace(node: Self.node())
    #expect(try place.look().output == "")
    #expect(try place.run("cat $IMAGEGEN_RUN/disks").output == "vda node01 4194304\n")
    #expect(try place.run("cat $IMAGEGEN_RUN/target").output == "vda\n")
    #expect(try place.run("imagegen-fact mac").output == "52:54:00:00:01:01\n")
  }

  @Test func `admins can log in to the image`() throws {
    var node = try Self.node()
    node.access.authorizedKeys = [said("one")]
    node.access.admins = [Admin(name: said(try #require(AccountName("ada"))), keys: [said("two")])]
    let keys = BuiltInImage.overlay(for: node).first { $0.path == "root/.ssh/authorized_keys" }
    #expect(keys?.content == .file(Array("one\ntwo\n".utf8)))
  }

  @Test(.requires(.busybox)) func `a profile that names no memory demands none`() throws {
    let looked = try GuestPlace(node: Self.node()).look(memory: 1 << 30)
    #expect(looked.status == 0 && looked.output == "")
  }

  @Test(.requires(.busybox)) func whatDoesNotFitIsSaid() throws {
    var node = try Self.node(diskBytes: 8 << 20)
    node.machine.memory = Sourced(
      node.machine.memory.value, .profile(Span(source: SourceID(index: 0), start: 0, end: 1)))
    let place = try GuestPlace(node: node)
    #expect(
      try place.look().output == "disk main (vda) has 4194304 bytes, and the profile says 8388608\n")
    let foreign = try GuestPlace(node: Self.node(), serial: "elsewhere")
    #expect(
      try foreign.look().output
        == "disk main with serial number node01 is not there; there are: elsewhere \n")
    #expect(try place.look(memory: 3 << 30).output.contains("it has 3221225472 bytes of memory"))
    for place in [place, foreign] {
      try place.text("cmdline", "imagegen.nonce=\(Self.nonce)\n")
      #expect(try place.run("imagegen-claim").status == 5)
      #expect(try HostFile.read(place.disk, limit: 8 << 20).allSatisfy { $0 == 0 }, "nothing was written")
    }
  }

  @Test(.requires(.busybox)) func aDiskIsGivenOncePerNonce() throws {
    let place = try GuestPlace(node: Self.node())
    #expect(try place.run("imagegen-claim").status == 4, "nothing is armed")
    try place.text("cmdline", "quiet imagegen.nonce=\(Self.nonce) panic=30\n")
    #expect(try place.run("imagegen-claim").status == 5, "nobody has looked at the machine")
    _ = try place.look()
    let claim = try place.run("imagegen-claim")
    #expect(claim.status == 0 && claim.output == place.disk + "\n", "\(claim.errors)")
    // What partitioning writes: the first 34 sectors and the last 33 (UEFI 2.10, 5.3).
    let wipe =
      "for at in 0 \((4 << 20) / 512 - 33); do dd if=/dev/zero of=$IMAGEGEN_DEVICES/vda bs=512 seek=$at"
      + " count=33 conv=notrunc 2> /dev/null; done"
    #expect(try place.run(wipe).status == 0)
    #expect(try place.run("imagegen-claim").status == 6, "the same nonce again")
    try place.text("cmdline", "imagegen.nonce=\(Self.other)\n")
    #expect(try place.run("imagegen-claim").status == 6, "from a server that does not know the first")
    try place.text("cmdline", "imagegen.nonce=\(Self.other) imagegen.former=\(Self.nonce.prefix(16))\n")
    #expect(try place.run("imagegen-claim").status == 0, "from the one that does")
    #expect(try place.run("imagegen-claim").status == 6)
  }

  @Test(
    .requires(.busybox),
    arguments: [
      "", "imagegen.nonce=", "imagegen.nonce=12", "imagegen.nonce=\(nonce.uppercased())",
      "imagegen.nonce=a/b",
    ])
  func whatIsNoNonceArmsNothing(cmdline: String) throws {
    let place = try GuestPlace(node: Self.node())
    _ = try place.look()
    try place.text("cmdline", cmdline + "\n")
    #expect(try place.run("imagegen-claim").status == 4)
  }

  @Test(.requires(.busybox))
  func `a repeatable installation begins again until it is marked as installed`() throws {
    let place = try GuestPlace(node: Self.node())
    _ = try place.look()
    try place.text("cmdline", "imagegen.nonce=\(Self.nonce)\n")
    #expect(
      try place.run("imagegen-claim --repeatable --check && imagegen-mark vda && echo empty").output
        == "empty\n")
    #expect(try place.run("imagegen-claim --repeatable && imagegen-claim --repeatable").status == 0)
    #expect(try place.run("imagegen-claim").status == 6)
    for state in ["claimed", "installed"] {
      let marking = "imagegen-mark vda \(Self.nonce) $(imagegen-fact fleet)/node01 \(state)"
      #expect(
        try place.run(marking + " && imagegen-claim --repeatable").errors.contains(
          "with this permission before"))
    }
  }

  @Test(
    .requires(.busybox),
    arguments: [
      ("by-id/ata-INTEL_SSD_S1", "sda"), ("by-id/scsi-36b82", "sda"), ("by-id/wwn-0x6b83", "sdb"),
      ("by-id/usb-Flash_S2-0:0", "sdb"),
      ("by-id/nvme-eui.25", "nvme0n1"), ("by-id/nvme-SAMSUNG_N_2", "nvme0n2"),
      ("by-path/pci-0000:18:00.0-nvme-1", "nvme0n1"),
      ("by-path/pci-0000:03:00.0-scsi-0:2:1:0", "sdb"), ("by-id/scsi-36b8", ""), ("by-id/nvme-SAMSUNG_N", ""),
      ("by-id/nvme-SAMSUNG_X_S1", ""), ("by-id/scsi-0QEMU_QEMU_HARDDISK_drive-scsi0", "sdc"),
      ("by-path/pci-0000:06:00.0-sas-phy3-lun-0", "sdd"),
      ("by-path/pci-0000:06:00.0-sas-exp0x50e-phy3-lun-0", "sde"),
      ("by-path/pci-0000:06:00.0-sas-0x50f-lun-1", "sdf"), ("by-path/pci-0000:06:00.0-sas-phy4-lun-1", ""),
      ("by-path/pci-0000:06:00.0-scsi-0:0:0:0", ""),
    ])
  func `a path without a serial number finds its one disk, or none`(path: String, name: String) throws {
    let place = try GuestPlace(node: Self.node())
    try place.text("etc/imagegen/node", "disk main /dev/disk/\(path) - 4096\n")
    let disks = """
      cd $IMAGEGEN_RUN
      add() { mkdir -p $1; echo $2 > $1/serial; echo $3 > $1/wwid; echo $4 > $1/nsid; echo 8 > $1/size; ln -s $PWD/$1 ../block/; }
      add 0000:03:00.0/host4/4:2:0:0/block/sda S1 naa.6b82; add 0000:03:00.0/host4/4:2:1:0/block/sdb S2 naa.6b83
      add 0000:18:00.0/nvme0/nvme0n1 N eui.25 1; add 0000:18:00.0/nvme0/nvme0n2 N eui.26 2
      add 0000:05:00.0/host5/5:0:0:0/block/sdc; mkdir ../block/sdc/device
      printf '\\0\\203\\0\\17\\2\\0\\0\\13drive-scsi0' > ../block/sdc/device/vpd_pg83
      say() { mkdir -p $1/it; echo $3 > $1/it/$2; }
      sas() {
        port=0000:06:00.0/host6/$1; end=$port/end_device-6; add $end/target6/$2/block/$3
        say $port/sas_port num_phys $4; say $end/sas_device phy_identifier $5; say $end/sas_device sas_address 0x50f
      }
      sas port-6:0 6:0:0:0 sdd 1 3; sas port-6:1/expander-6:0/port-6:0:1 6:0:1:0 sde 1 3; sas port-6:2 6:0:2:1 sdf 4 4
      say 0000:06:00.0/host6/port-6:1/expander-6:0/sas_device sas_address 0x50e
      """
    try #require(try place.run(disks).status == 0)
    #expect(try place.look().output.isEmpty == !name.isEmpty)
    #expect(try place.run("cat $IMAGEGEN_RUN/target").output.dropLast() == name)
  }

  @Test(.requires(.busybox), arguments: [("wwn-0x6b82", true), ("wwn-0x6b83", false), ("scsi-36b83", false)])
  func `a serial number does not stand in for a missing world wide name`(link: String, fits: Bool) throws {
    let place = try GuestPlace(node: Self.node())
    try place.text("etc/imagegen/node", "disk main /dev/disk/by-id/\(link) PERC 512\n")
    let disk = "mkdir sda; echo PERC > sda/serial; echo naa.6b82 > sda/wwid; echo 8 > sda/size"
    try #require(try place.run("cd $IMAGEGEN_BLOCK; " + disk).status == 0)
    #expect(try place.look().output.isEmpty == fits)
  }

  @Test func modulesComeAfterWhatTheyNeed() {
    let modules = KernelModules(
      dependencies:
        "kernel/drivers/block/virtio_blk.ko: kernel/drivers/virtio/virtio_ring.ko kernel/virtio.ko\n"
        + "kernel/drivers/virtio/virtio_ring.ko: kernel/virtio.ko\nkernel/virtio.ko:\n"
        + "kernel/net/virtio-net.ko: kernel/virtio.ko\n",
      builtIn: "kernel/fs/ext4/ext4.ko\n")
    let order = modules.order(for: ["virtio_blk", "virtio_net", "ext4", "nvme"])
    #expect(
      order.paths == [
        "kernel/virtio.ko", "kernel/drivers/virtio/virtio_ring.ko", "kernel/drivers/block/virtio_blk.ko",
        "kernel/net/virtio-net.ko",
      ])
    #expect(order.missing == ["nvme"])
  }
}
