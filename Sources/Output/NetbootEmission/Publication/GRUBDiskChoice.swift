internal import DiskGuard
internal import FleetModel

/// The part of a GRUB script that starts the boot loader on a machine's disk.
///
/// GRUB cannot leave this to the firmware's boot order, as its `exit` reports success and so opens the firmware's
/// menu. It cannot read a disk's serial number either, so it looks for what an installation has written.
struct GRUBDiskChoice {
  private static let loader: String = "/EFI/BOOT/BOOTX64.EFI"

  /// The machine that boots, or `nil` if GRUB has found no script for it.
  let machine: BootMachine?

  /// A way to recognise a disk. Its name is that of a variable, which lists the matching partitions.
  private struct Match {
    let name: String
    /// GRUB commands, of which one must succeed.
    let conditions: [String]
  }

  /// The best match comes first. Nothing here may depend on what a key that only publishes can change.
  private var matches: [Match] {
    var matches: [Match] = []
    if let nonce = machine?.history.installationNonce {
      // The mark on each of the installation's disks has it, since version 0.3.0.
      matches.append(Match(name: "installation", conditions: [#"regexp \#(nonce) "$imagegen_spent""#]))
    }
    if let identity = machine?.identity {
      // imagegen-update-boot writes the file. Disk images of earlier versions have only the partition's UUID.
      let uuid = DiskSignature.uuid(of: "table", on: identity, disk: .main, partition: 1)
      matches.append(
        Match(
          name: "node", conditions: ["[ -f $partition/imagegen/\(identity) ]", #"[ "$uuid" = \#(uuid) ]"#]))
    }
    let hasDebianLayout = "[ -d $partition/debian -a -f $partition/grub/grub.cfg ]"
    return matches + [Match(name: "imagegen", conditions: [#"[ -n "$imagegen_spent" ]"#, hasDebianLayout])]
  }

  /// The commands, which return only if no loader has started.
  ///
  /// Only the partitions of the best match are tried, so that a broken loader does not lead to another system. A
  /// mirror has several.
  var script: String {
    let matches = matches
    let declarations = matches.map { "set \($0.name)=" }
    let tests = matches.flatMap { match in
      match.conditions.map { #"    if \#($0); then set \#(match.name)="$\#(match.name) $device"; fi"# }
    }
    let choices = matches.map {
      #"if [ -z "$devices" ]; then set match=\#($0.name); set devices="$\#($0.name)"; fi"#
    }
    return #"""
      \#(declarations.joined(separator: "\n"))
      for partition in (hd*,*); do
        if [ -f $partition\#(Self.loader) ]; then
          regexp --set=1:device --set=2:disk '^\(((hd[0-9]+),.*)\)$' $partition
          set imagegen_spent=
          load_env --skip-sig --file ($disk)2040+8 imagegen_spent
          set uuid=
          probe --set=uuid --part-uuid ($disk,1)
      \#(tests.joined(separator: "\n"))
        fi
      done
      set devices=
      \#(choices.joined(separator: "\n"))
      if [ -z "$devices" ]; then set match=none; search --no-floppy --file --set=devices \#(Self.loader); fi
      for root in $devices; do
        echo IMAGEGEN-START device=$root match=$match
        if chainloader \#(Self.loader); then
          boot
        fi
      done

      """#
  }
}
