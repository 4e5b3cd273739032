import DiskGuard
import FleetModel
import Host
import Requirements
import Testing

/// The one rule for wiping, in every way, with the real blkid on files as disks.
@Suite(.requires(.busybox, .gdisk)) struct WipingRuleTests {
  struct Row: CustomTestStringConvertible {
    let testDescription: String
    /// What the profile says of the further disk, vdb.
    let further: String
    /// And of the system disk, vda.
    let system: String
    /// Shell that fills the disks, which begin blank.
    let disks: String
    let named: [String]
    /// The verdicts for both disks, or a part of the refusal.
    let expected: String

    init(
      _ name: String, further: String = WipingRuleTests.whole,
      system: String = "device: /dev/vda, serial: sys", _ disks: String,
      named: [String] = [], _ expected: String
    ) {
      (testDescription, self.further, self.system) = (name, further, system)
      (self.disks, self.named, self.expected) = (disks, named, expected)
    }
  }

  static let whole: String = "serial: srv, format: ext4, mount: /srv"
  private static let parts: String = "serial: srv, volumes: {srv: rest}"
  private static let plain: String = "device: /dev/vda"

  private static func uuid(_ purpose: String, _ node: String, _ disk: String) -> String {
    DiskSignature.uuid(of: purpose, on: node, disk: Name(disk) ?? .main, partition: 0)
  }

  /// Shell for the rows. A table has one partition, which the kernel lists.
  private static let functions: String = """
    ext4() { disk=$1; shift; mke2fs -q -F -t ext4 "$@" dev/$disk 4M; }
    table() {
      sgdisk ${2:+--disk-guid=$2} --new=1:2048:+8192 dev/$1
      mkdir block/$1/${1}1; echo 1 > block/$1/${1}1/partition; echo 2048 > block/$1/${1}1/start; echo 8192 > block/$1/${1}1/size
    }
    owner() { echo "IMAGEGEN-OWNER $2" | dd of=dev/$1 bs=4096 seek=255 conv=notrunc status=none; }
    size() { echo $(($2 << 21)) > block/$1/size; }
    add() { cp -r block/vda block/$1; : > block/$1/serial; truncate -s 8M dev/$1; }

    """

  private static let anonymous: String = ": > block/vda/serial; "

  private static let rows: [Row] = [
    Row("blank disks", ":", "format format"),
    Row("our own system disk", "table vda; owner vda rent/v1", "format format"),
    Row("a foreign system on the system disk", "ext4 vda", "format format"),
    Row("another node's system disk", "table vda; owner vda rent/v2", "vda belongs to rent/v2"),
    Row(
      "another node's further disk", "table vdb; owner vdb other/v1", named: ["srv"],
      "vdb belongs to other/v1"),
    Row(
      "another node's disk without partitions", "ext4 vdb -U \(uuid("content", "rent/v2", "srv"))",
      named: ["srv"],
      "vdb was laid out for another node"),
    Row(
      "another node's FAT", "mkfs.fat -i 12345678 -n IG123456789 dev/vdb", named: ["srv"],
      "vdb was laid out for another node"),
    Row("our own image without a mark", "table vda \(uuid("table", "rent/v1", "main"))", "format format"),
    Row(
      "another node's image without a mark", "table vda \(uuid("table", "other/v1", "main"))",
      "vda was laid out for another node"),
    Row(
      "a foreign file system", "ext4 vdb", "disk srv (vdb) has ext4; to format it, use --wipe srv; to keep"),
    Row("a foreign table", further: parts, "table vdb", "disk srv (vdb) has a partition table"),
    Row("a foreign file system that is named", "ext4 vdb", named: ["srv"], "format format"),
    Row(
      "a used member of the layout", further: "serial: srv", "table vdb; owner vdb rent/v1", "use --wipe srv"),
    Row(
      "a replaced system disk", "ext4 vdb -U \(uuid("content", "rent/v1", "srv"))", "disk srv (vdb) has ext4"),
    Row(
      "our own data that is named", "ext4 vdb -U \(uuid("content", "rent/v1", "srv"))", named: ["srv"],
      "format format"),
    Row(
      "a disk that cannot be read", "rm dev/vdb; mkdir dev/vdb", named: ["srv"],
      "disk srv (vdb) cannot be read"),
    Row(
      "a missing blkid", "printf '#!/bin/sh\\nexit 127' > sbin/blkid; chmod +x sbin/blkid", "cannot be read"),
    Row("a blank disk with keep", further: whole + ", keep: true", ":", "format format"),
    Row(
      "a disk of ones with keep", further: whole + ", keep: true",
      "head -c 8M /dev/zero | tr '\\000' '\\377' > dev/vdb", "format format"),
    Row(
      "a lost table with keep", further: parts + ", keep: true",
      "ext4 vdb -E offset=1048576; owner vdb rent/v1", "is to be kept, but it has data without"),
    Row(
      "data without a signature with keep", further: whole + ", keep: true", "yes | head -c 8M > dev/vdb",
      "is to be kept, but it has data without"),
    Row("a file system with keep", further: whole + ", keep: true", "ext4 vdb", "format keep"),
    Row(
      "another node's file system with keep", further: whole + ", keep: true",
      "ext4 vdb -U \(uuid("content", "rent/v2", "srv"))", "format keep"),
    Row(
      "a partition with keep", further: parts + ", keep: true", "table vdb; ext4 vdb -E offset=1048576",
      "format keep"),
    Row(
      "an empty partition with keep", further: parts + ", keep: true", "table vdb",
      "its partition 1 has nothing, and the profile says ext4"),
    Row(
      "keep, and no such partition", further: parts + ", keep: true", "ext4 vdb",
      "it has ext4, and no partition 1"),
    Row(
      "keep, and another file system", further: whole + ", keep: true", "mkswap dev/vdb",
      "it has swap, and the profile says ext4"),
    Row("a plain name of the stated size", system: plain, anonymous + "ext4 vda", "format format"),
    Row("a plain name of another size", system: plain, anonymous + "size vda 200", "its size must match"),
    Row("a serial number and a larger disk", "size vda 200", "format format"),
    Row("a disk that is too small", "size vdb 8", "and the profile says \(9 << 30)"),
    Row("a twin outside the profile", system: plain, anonymous + "add vdc", "may be vda or vdc"),
    Row(
      "a twin inside the profile", further: "size: 20GiB, format: ext4, mount: /srv", system: plain,
      anonymous + ": > block/vdb/serial; size vdb 20; ext4 vda", "only its name tells it from disk srv"),
    Row(
      "twins that are both named", further: "size: 20GiB, format: ext4, mount: /srv", system: plain,
      anonymous + ": > block/vdb/serial; size vdb 20; ext4 vda; ext4 vdb", named: ["srv"], "format format"),
    Row(
      "a twin with keep", further: "size: 20GiB, format: ext4, mount: /srv, keep: true", system: plain,
      anonymous + ": > block/vdb/serial; size vdb 20; ext4 vdb", "is to be kept, but only its name tells it"),
  ]

  private func machine(_ way: WipingWay, _ row: Row) throws -> RentedMachine {
    let further: String = row.further.contains("size:") ? row.further : row.further + ", size: 9GiB"
    let machine = try RentedMachine(
      disk: "layout: lvm, firmware: bios, volumes: {root: rest}, size: 20GiB, \(row.system), "
        + "disks: {srv: {device: /dev/vdb, \(further)}}", target: way.target)
    try machine.addDisk("vda", gibibytes: 20, serial: "sys")
    try machine.addDisk("vdb", gibibytes: 9, serial: "srv")
    try fill(machine, row.disks)
    return machine
  }

  private func fill(_ machine: RentedMachine, _ script: String) throws {
    let result = try machine.run("set -e\n" + Self.functions + script, shell: ["dash"])
    try #require(result.status == 0, "\(result.errors)")
  }

  private func bytes(_ machine: RentedMachine, of disks: String = "dev/*") throws -> String {
    try machine.run("md5sum \(disks)", shell: ["dash"]).output
  }

  @Test(.requires(.dosfstools, .nix), arguments: WipingWay.allCases, rows)
  func `every way decides alike, and a refusal leaves all disks as they are`(way: WipingWay, row: Row) throws
  {
    let machine = try machine(way, row)
    let (all, further) = (try bytes(machine), try bytes(machine, of: "dev/vdb"))
    let (verdicts, said) = try way.ask(machine, on: WipeTerms(named: row.named.compactMap(Name.init)))
    if row.expected.hasPrefix("format ") {
      #expect(verdicts == row.expected, "\(said)")
    } else {
      #expect(verdicts == "" && said.contains(row.expected), "\(said)")
      #expect(try bytes(machine) == all)
    }
    // Neither a disk that is kept nor one without partitions gets a mark.
    if row.further.contains("keep") && verdicts == "format keep" || row.further.contains("format:") {
      #expect(try bytes(machine, of: "dev/vdb") == further)
    }
  }

  /// What the Debian installer leaves on the further disk for `WipingWay.nonce`.
  private static let written: [(profile: String, disk: String)] = [
    (whole, "ext4 vdb -U \(uuid("content", "rent/v1", "srv").dropLast(12))\(WipingWay.nonce.prefix(12))"),
    (parts, "table vdb; imagegen-mark vdb \(WipingWay.nonce) rent/v1 installed"),
  ]

  @Test(.requires(.nix), arguments: [WipingWay.network, .medium], [0, 1])
  func `an unfinished order formats again what it wrote, and a spent one nothing`(way: WipingWay, kind: Int)
    throws
  {
    for keep in ["", ", keep: true"] {
      let machine = try machine(way, Row("", further: Self.written[kind].profile + keep, ":", ""))
      try #require(try way.ask(machine).verdicts == "format format")
      try fill(machine, Self.written[kind].disk)
      #expect(try way.ask(machine).verdicts == "format format")
      // The system has run, and then loses its first disk.
      try fill(machine, "rm dev/vda; truncate -s 8M dev/vda")
      let before: String = try bytes(machine)
      let spent = try way.ask(machine, on: WipeTerms(named: keep.isEmpty ? [try #require(Name("srv"))] : []))
      #expect(spent.said.contains("vdb was wiped with this permission before"), "\(spent.said)")
      #expect(try bytes(machine) == before)
    }
  }

  @Test(.requires(.nix), arguments: [WipingWay.network, .medium])
  func `an unfinished order does not format a disk that was put in meanwhile`(way: WipingWay) throws {
    let machine = try machine(way, Row("", ":", ""))
    try #require(try way.ask(machine).verdicts == "format format")
    try fill(machine, "ext4 vdb")
    #expect(try way.ask(machine).said.contains("use --wipe srv"))
  }

  @Test(.requires(.nix), arguments: [WipingWay.network, .medium])
  func `an order outside its time needs consent, and one that has begun goes on`(way: WipingWay) throws {
    let machine = try machine(way, Row("", ":", ""))
    let (now, before) = (HostClock.secondsSince1970, try bytes(machine))
    let (past, future) = (
      WipeTerms(validity: 0...now - 3600), WipeTerms(validity: now + 90_000...now + 180_000)
    )
    #expect(try way.ask(machine, on: future).said.contains("clock is earlier than the permission"))
    #expect(try way.ask(machine, on: past).said.contains("the permission to wipe has expired"))
    #expect(try machine.run("imagegen-claim --repeatable").status == 8)
    #expect(try bytes(machine) == before)
    #expect(try machine.run("touch run/confirmed; imagegen-claim --repeatable").status == 0)
    #expect(try way.ask(machine, on: past).verdicts == "format format")
  }

  @Test(
    .requires(.nix),
    arguments: WipingWay.allCases,
    [
      "table vdb; owner vdb rent/v2", "ext4 vdb -U \(uuid("content", "rent/v2", "srv"))",
      "table vdb \(uuid("table", "rent/v2", "srv")); owner vdb rent/v2",
    ])
  func `the command that a refusal offers frees another node's disk`(way: WipingWay, disks: String) throws {
    let machine = try machine(way, Row("", disks, ""))
    let terms = WipeTerms(named: [try #require(Name("srv"))])
    let said: String = try way.ask(machine, on: terms).said
    let command: Substring = try #require(
      said.split(separator: ", run ").dropFirst().first?.prefix { $0 != "\n" }, "\(said)")
    // A device is not truncated.
    try fill(
      machine,
      String(command).replacing("/dev/vdb", with: "dev/vdb").replacing("dd ", with: "dd conv=notrunc "))
    #expect(try way.ask(machine, on: terms).verdicts == "format format")
  }

  @Test(.requires(.nix), arguments: [0, (2 << 20) - 1, (9 << 30) - (1 << 20), (9 << 30) - 1])
  func `one byte at an end saves a disk with keep, until the offered command clears it`(offset: Int) throws {
    let disk = "truncate -s 9G dev/vdb; echo | dd of=dev/vdb bs=1 seek=\(offset) conv=notrunc"
    let machine = try machine(.network, Row("", further: Self.whole + ", keep: true", disk, ""))
    let said: String = try WipingWay.network.ask(machine).said
    let command: Substring = try #require(said.split(separator: ", run ").dropFirst().first, "\(said)")
    try fill(machine, String(command).replacing("/dev/vdb", with: "dev/vdb"))
    #expect(try WipingWay.network.ask(machine).verdicts == "format format")
  }

  @Test(.requires(.nix))
  func `disko's guard accepts a blank disk with keep twice, but not after a read error`() throws {
    let machine = try machine(.disko, Row("", further: Self.parts + ", keep: true", ":", ""))
    try #require(try WipingWay.disko.ask(machine).verdicts == "format format")
    #expect(try machine.run("bash disko").output == "wiped\n")
    try machine.write("#!/bin/sh\n[ \"$3\" != skip=2048 ] && exec /bin/dd \"$@\"\n", to: "sbin/dd")
    #expect(try machine.run("bash disko").errors.contains("is to be kept, but it cannot be read"))
  }

  @Test func `imagegen-forget leaves a disk without a mark alone`() throws {
    let machine = try machine(.network, Row("", "yes | head -c 8M > dev/vdb", ""))
    try machine.boot([], words: [])
    let before: String = try bytes(machine)
    #expect(try machine.run("imagegen-forget vdb").status == 0 && bytes(machine) == before)
  }
}
