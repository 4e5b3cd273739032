internal import Archives
package import DiskPlanning
internal import SystemdUnits

extension DataDisks.Mount {
  /// What the names of units have for its mount point.
  package var unitStem: String? { UnitEscaping.escape(path: place) }
}

extension DataDisks {
  /// What mounts them on Debian; nix/data-disks.nix is the same for NixOS.
  var members: [ArchiveMember] {
    guard !mounts.isEmpty else { return [] }
    let units: String = "etc/systemd/system/"
    var members: [ArchiveMember] = [
      ArchiveMember("usr/local/lib/imagegen/await-disk", mode: 0o755, .file(Array(Self.script.utf8))),
      ArchiveMember(units + "imagegen-disk@.service", mode: 0o644, .file(Array(Self.unit.utf8))),
    ]
    for stem in mounts.compactMap(\.unitStem) {
      members += [
        ArchiveMember(
          units + "\(stem).mount.d/imagegen-disk.conf", mode: 0o644, .file(Array(Self.dropIn.utf8))),
        ArchiveMember(
          units + "multi-user.target.wants/imagegen-disk@\(stem).service", mode: 0o777,
          .link("../imagegen-disk@.service")),
      ]
    }
    return members
  }

  // At its start limit, a mount takes its automount point away, and leaves the empty directory open.
  private static let dropIn: String = "[Unit]\nStartLimitIntervalSec=0\n"

  private static let unit: String = """
    [Unit]
    Description=Await the data disk of %f
    Wants=%i.mount
    After=%i.mount
    Before=imagegen-first-release.service

    [Service]
    Type=exec
    RemainAfterExit=yes
    ExecStart=/usr/local/lib/imagegen/await-disk %f

    """
}
