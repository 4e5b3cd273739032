/// What machines boot through whose firmware trusts Microsoft's keys alone: the distribution's signed shim starts its signed
/// GRUB, and that its signed kernel. All of it goes by TFTP, because the signed GRUB has no HTTP and loads no modules.
///
/// Its first script is the same in every generation, and a machine's own one names files by digest: it alone decides what is
/// booted, so that no boot sees two generations.
public enum GRUBTree {
  /// What DHCP offers, below `tftp/`.
  public static let shim = "shimx64.efi"
  /// What the shim asks for, beside itself.
  public static let program = "grubx64.efi"
  /// The program that shim starts instead of GRUB while a request of `mokutil` is pending.
  public static let mokManager: String = "mmx64.efi"
  /// The tag of machines that boot so.
  static let tag = "grub"

  /// Links of a generation, below it and with their targets: GRUB reads the store by TFTP, whose root is a folder of the
  /// generation. They stay once a root has a shim: who began to boot finds its files whatever serves meanwhile.
  public static func folders(of plan: BootPlan) -> [(path: String, target: String)] {
    plan.loaders[shim] == nil ? [] : [("tftp/store", "../../../store")]
  }

  /// GRUB's first script, with its path below the generation.
  static func first(else resort: LastResort) -> (path: String, text: String) {
    let text: String = """
      # GRUB's first script: sends a machine to its own, by the card that it boots from.
      configfile /grub/mac/$net_default_mac.cfg
      echo IMAGEGEN-UNKNOWN mac=$net_default_mac
      \(resort.grubScript(for: nil))
      """
    return ("tftp/grub/grub.cfg", text)
  }

  /// The script that starts a machine that boots so.
  static func script(of machine: BootMachine, else resort: LastResort) -> String {
    if case .installed = machine.state { return local(machine) }
    // The kernel's own support of UEFI would look for what initrd= names beside it.
    let words = machine.wordsWithNonce.map(quoted).joined(separator: " ")
    let archives = machine.initrds.map { "/\($0.file.path)" }.joined(separator: " ")
    return """
      for try in \((1...BootScript.tries).map { "\($0)" }.joined(separator: " ")); do
        echo IMAGEGEN-BOOT node=\(machine.node) state=\(machine.state.rawValue) try=$try platform=grub
        if linux /\(machine.kernel.path) \(words); then
          if initrd \(archives); then
            boot
          fi
        fi
        echo IMAGEGEN-FAIL stage=fetch node=\(machine.node)
        sleep 3
      done
      echo IMAGEGEN-GIVEUP node=\(machine.node)
      \(resort.grubScript(for: machine))
      """
  }

  private static func local(_ machine: BootMachine) -> String {
    "echo IMAGEGEN-LOCAL node=\(machine.node)\n" + GRUBDiskChoice(machine: machine).script
      + "echo IMAGEGEN-FAIL stage=disk node=\(machine.node)\n" + LastResort.restarting
  }

  /// Whether GRUB hands a word of the command line on as it is: it puts backslashes before quotes and other backslashes.
  public static func keeps(_ word: String) -> Bool { !word.contains { "'\"\\".contains($0) } }

  private static func quoted(_ word: String) -> String {
    let isPlain = word.utf8.allSatisfy { byte in
      (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
        || "-_./:=,+@%".utf8.contains(byte)
    }
    return isPlain ? word : "'\(word)'"
  }
}

extension BootMachine {
  /// Where its scripts of GRUB's are, below the generation.
  var scriptsOfGRUB: [String] { bootsByGRUB ? cards.map { "tftp/grub/mac/\($0.mac).cfg" } : [] }

  /// What /proc/cmdline says where GRUB started the kernel.
  public var commandLineOfGRUB: String {
    (["BOOT_IMAGE=/\(kernel.path)"] + wordsWithNonce).joined(separator: " ")
  }
}
