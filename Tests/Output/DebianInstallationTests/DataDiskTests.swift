import Diagnostics
import DiskPlanning
import FleetModel
import Testing

@testable import DebianInstallation

struct DataDiskTests {
  /// A system disk with room for a further partition, and two other disks with one partition each.
  private func plan(_ left: String, _ right: String, first: String = "", _ more: String = "") throws
    -> DiskPlan
  {
    let layout: String = """
      {layout: custom, device: /dev/disk/by-id/virtio-a, size: 20GiB, \(more)
        partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, \(first)
          root: {size: rest, luks: {name: system, secret: disk, format: ext4, mount: /}}},
        disks: {
          left: {device: /dev/disk/by-id/virtio-b, size: 9GiB, partitions: {one: {size: 4GiB, \(left)}}},
          right: {device: /dev/disk/by-id/virtio-c, size: 9GiB, partitions: {one: {size: 4GiB, \(right)}}}}}
      """
    let request: DiskRequest = try #require(try ProfiledNode(disk: layout).node?.disk)
    return try #require(DiskPlanner.plan(request).value)
  }

  private func spared(_ plan: DiskPlan) -> [String] {
    plan.mounts.filter { $0.options.contains("nofail") && $0.options.contains("x-systemd.automount") }
      .map(\.mountPoint)
  }

  private let backup: String = "format: ext4, mount: /backup"

  @Test(arguments: ["/var", "/var/lib", "/var/log", "/home", "/home/ada", "/usr/local", "/tmp"])
  func `the boot waits for a disk with a part of the system`(place: String) throws {
    #expect(spared(try plan(backup, "format: ext4, mount: \(place)")) == ["/backup"])
  }

  @Test func `arrays and groups are data unless they share a disk with the system`() throws {
    let group: String = "groups: {big: {db: {size: rest, format: ext4, mount: /var/lib/db}}},"
    let mirror: String = "arrays: {pair: {level: raid1, group: big}}, " + group
    #expect(spared(try plan("array: pair", "array: pair", mirror)) == ["/var/lib/db"])
    let shared: DiskPlan = try plan(backup, "group: big", first: "pv: {size: 4GiB, group: big},", group)
    #expect(spared(shared) == ["/backup"])
  }

  @Test func `the boot waits for a disk on which a volume of the system disk is mounted`() throws {
    let inner: String = "inner: {size: 1GiB, format: ext4, mount: /srv/inner},"
    #expect(spared(try plan(backup, "format: ext4, mount: /srv", first: inner)) == ["/backup"])
  }

  @Test func `the options of the profile count`() throws {
    let made: DiskPlan = try plan(
      backup + ", options: [nofail, x-systemd.device-timeout=9]",
      "format: ext4, mount: /srv, options: [noauto]")
    #expect(DataDisks(made).mounts.map(\.addedOptions) == [["x-systemd.automount"]])
  }

  @Test func `only the LUKS device of a data disk may be missing`() throws {
    let made: DiskPlan = try plan(backup, "luks: {name: vault, secret: disk, format: ext4, mount: /srv}")
    let lines: [Substring] = LayoutScript(made, of: "shop/n1").text.split(separator: "\n")
    let optional: [Substring] = lines.filter { $0.hasPrefix("encrypt ") && $0.contains("nofail") }
    #expect(optional.map { $0.contains(" vault ") } == [true])
    #expect(spared(made) == ["/backup", "/srv"])
  }
}
