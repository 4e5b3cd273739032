import Diagnostics
import Digests
import FleetModel
import Requirements
import Testing

@testable import PortableInstaller

/// The boot image without a boot server, run by busybox's shell on files as disks.
@Suite(.requires(.busybox)) struct PortableInstallerTests {
  private static let claim: String =
    "imagegen-disks | imagegen-fit 1000000000 > run/fit; imagegen-claim --repeatable"

  private func order(_ digit: Character, _ source: InstallOrder.Source = .medium, at time: Int = 100)
    -> InstallOrder
  {
    InstallOrder(source, nonce: String(repeating: digit, count: 32), issued: time, former: nil)
  }

  private func server(_ order: InstallOrder, disk: String = RentedMachine.disk) throws -> RentedMachine {
    let machine = try RentedMachine(disk: disk)
    try machine.addDisk("vda", gibibytes: 20)
    try machine.boot(order)
    return machine
  }

  /// What GRUB's own reader finds in the mark.
  private func variables(_ machine: RentedMachine) throws -> [Substring] {
    try machine.run("dd if=dev/vda of=block.env bs=4096 skip=255 && grub-editenv block.env list").output
      .split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ")[...] }
  }

  @Test(.requires(.grub))
  func `a medium wipes once, begins again after a power failure, and tells GRUB when it is spent`()
    throws
  {
    let machine = try server(order("a"))
    let short = String(repeating: "a", count: 16)
    for _ in 1...2 {
      try machine.boot(order("a"))
      #expect(try machine.run(Self.claim).status == 0)
      #expect(try variables(machine) == ["imagegen_begun=\(short)", "imagegen_first=yes", "imagegen_spent="])
    }
    #expect(try machine.run("imagegen-installed").status == 0)
    #expect(try variables(machine) == ["imagegen_begun=", "imagegen_first=yes", "imagegen_spent=\(short)"])
    try machine.boot(order("a"))
    #expect(try machine.run(Self.claim).errors.contains("was wiped with this permission before"))
  }

  @Test(.requires(.grub))
  func `a newer medium installs again, and an older one does not`() throws {
    let machine = try server(order("b", at: 200))
    try #require(try machine.run(Self.claim + " && imagegen-installed").status == 0)
    try machine.boot(order("a", at: 100))
    #expect(try machine.run(Self.claim).errors.contains("was installed after this ISO image was made"))
    try machine.boot(order("c", at: 300))
    #expect(try machine.run(Self.claim).status == 0)
    #expect(try variables(machine).last == "imagegen_spent=bbbbbbbbbbbbbbbb")
    // The operator has seen the disk, whatever the clocks say.
    try machine.boot(InstallOrder(.ssh, nonce: order("d").nonce, issued: 1, former: order("c").nonce))
    #expect(try machine.run(Self.claim).status == 0)
  }

  @Test func `a mirror that has lost its first disk is not wiped by its old medium`() throws {
    let mirror: String =
      "layout: mirror, firmware: bios, volumes: {root: rest}, size: 20GiB, device: /dev/vda, "
      + "disks: {second: {device: /dev/vdb, size: 20GiB}}"
    let machine = try server(order("a"), disk: mirror)
    try machine.addDisk("vdb", gibibytes: 20)
    #expect(try machine.run(Self.claim + " --check").status == 0)
    try machine.run("imagegen-mark vdb \(order("a").nonce) rent/v1 installed")
    #expect(try machine.run(Self.claim).errors.contains("vdb was wiped with this permission before"))
  }

  @Test(arguments: [
    ("printf LABEL | dd of=dev/vda bs=8 seek=4101 conv=notrunc", "is not there"),
    ("echo 52:54:00:00:09:09 > sys/class/net/eth0/address", "no network card with the MAC address"),
    ("echo $((23 << 21)) > block/vda/size", "its size must match"),
    ("cp -r block/vda block/vdb", "may be vda or vdb"),
  ])
  func `a medium wipes neither itself, nor a disk that size and MAC address do not single out`(
    change: String, reason: String
  ) throws {
    let machine = try server(order("a"))
    try #require(try machine.run(change.replacing("LABEL", with: order("a").label)).status == 0)
    let before: String = try machine.run("sha256sum dev/vda").output
    let claim = try machine.run(Self.claim)
    #expect(claim.status == 5 && claim.errors.contains(reason), "\(claim.errors)")
    #expect(try machine.run("sha256sum dev/vda").output == before)
  }

  @Test func `a stick of the disk's size does not make the disk ambiguous`() throws {
    let machine = try server(order("a"))
    try machine.addDisk("sda", gibibytes: 20)
    try machine.run("printf \(order("a").label) | dd of=dev/sda bs=8 seek=4101 conv=notrunc")
    #expect(try machine.run(Self.claim).output == machine.folder + "/dev/vda\n")
  }

  /// Why it restarts at this second of its boot, after a change.
  private func restart(_ machine: RentedMachine, at second: Int, after change: String = ":") throws -> String?
  {
    let result = try machine.run("\(change); echo \(second).5 0 > uptime; imagegen-watch")
    return result.status == 0 ? result.output : nil
  }

  @Test func `over ssh it restarts after 15 minutes without a sign of the operator, unless it has written`()
    throws
  {
    let machine = try server(order("a", .ssh))
    #expect(try restart(machine, at: 899) == nil)
    #expect(try restart(machine, at: 900) == "nobody has connected for 15 minutes\n")
    #expect(try restart(machine, at: 1000, after: "touch run/heard") == nil)
    #expect(try restart(machine, at: 2000, after: "mkdir incoming; echo a > incoming/root.part") == nil)
    #expect(try restart(machine, at: 3000, after: "mkdir dev/pts; touch dev/pts/0") == nil)
    #expect(try restart(machine, at: 3899, after: "rm dev/pts/0") == nil)
    #expect(try restart(machine, at: 3900) != nil)
    #expect(try restart(machine, at: 9000, after: "touch run/claimed run/released") == nil)
    #expect(try restart(machine, at: 9001, after: "touch run/finished") == "installed\n")
  }

  @Test func `a medium restarts only after an installation of this boot`() throws {
    let machine = try server(order("a"))
    #expect(try restart(machine, at: 90_000, after: "touch run/installed") == nil)
    #expect(try restart(machine, at: 90_001, after: "touch run/finished") == "installed\n")
  }

  @Test(arguments: [InstallOrder.Source.ssh, .medium])
  func `a file with other bytes is refused`(source: InstallOrder.Source) throws {
    let machine = try server(order("a", source))
    let fetch: String = "imagegen-fetch \(SHA256.digest(of: Array("root".utf8))) root.squashfs"
    try machine.write("boot", to: "incoming/root.squashfs")
    #expect(try machine.run(fetch + " || ls root.squashfs").status != 0)
    try machine.write("root", to: "incoming/root.squashfs")
    #expect(try machine.run(fetch + " && cat root.squashfs").output == "root")
  }

  @Test(.requires(.grub)) func `GRUB accepts the menu, whatever the kernel's arguments are`() throws {
    let machine = try RentedMachine()
    let menu: String = InstallerMedium.menu(for: machine.node, order("a"), commandLine: ["a=}$b;\"", "c='"])
    try machine.write(menu, to: "grub.cfg")
    #expect(try machine.run("grub-script-check grub.cfg").status == 0)
  }

  @Test func `a node that this installer cannot make is refused by name`() throws {
    func refusals(_ machine: RentedMachine) -> String {
      let checked = PortableNode.of(machine.node, release: machine.release, folder: machine.folder)
      #expect((checked.value == nil) == checked.report.hasErrors)
      return checked.report.diagnostics.map(\.message).joined(separator: "\n")
    }
    #expect(refusals(try RentedMachine()) == "")
    #expect(refusals(try RentedMachine(links: "addresses: {public: 100.64.7.11}")).contains("network card"))
    #expect(
      refusals(try RentedMachine(target: "{distribution: ubuntu, version: \"24.04\"}")).contains("ubuntu"))
    let arm = try RentedMachine(target: "{distribution: debian, version: \"13\", architecture: aarch64}")
    #expect(refusals(arm).contains("aarch64"))
  }
}
