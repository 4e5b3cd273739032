/// How a boot script ends once it has given up.
enum LastResort {
  case disk
  /// Only for the names of boot tests, which were first given to scripts that ended so.
  case restart

  /// On UEFI `exit 1` goes on to the next entry of the boot order where `exit 0` ends in the firmware's menu; with BIOS
  /// the first disk is started, or else what comes next.
  static let ipxeToDisk: String = """
    iseq ${platform} efi && goto efi ||
    sanboot --no-describe --drive 0x80 ||
    exit
    :efi
    exit 1

    """

  /// Never poweroff: a machine that is off comes back only by hand.
  static let restarting: String = "sleep 60\nreboot\n"

  /// With BIOS, the memory of what iPXE has loaded would stay hidden from the disk's system.
  var ipxe: String { self == .disk ? "imgfree\n" + Self.ipxeToDisk : Self.restarting }

  /// Returns the end of a GRUB script, for a machine or for all unknown ones.
  func grubScript(for machine: BootMachine?) -> String {
    (self == .disk ? GRUBDiskChoice(machine: machine).script : "") + Self.restarting
  }
}
