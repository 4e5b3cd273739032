import Host
import Requirements
import Testing

@testable import NodeConnections

/// The NixOS script's handling of host keys, host IDs and ESPs, on systems that are plain directories.
@Suite(.requires(.openSSH)) struct NixOSIdentityTests {
  /// The systems `old` and `new` expect their host keys in directories of the same names. Only the old key exists.
  private static let systems = """
    for name in old new; do
      mkdir -p $name/etc/ssh $name/bin
      printf 'HostKey %s\\n' "$PWD/$name-keys/rsa" "$PWD/$name-keys/ssh_host_ed25519_key" >$name/etc/ssh/sshd_config
    done
    make_key() { mkdir -p "${1%/*}" && ssh-keygen -q -t ed25519 -N '' -f "$1"; }
    old=old-keys/ssh_host_ed25519_key new=new-keys/ssh_host_ed25519_key
    make_key $old
    mkdir programs
    PATH=$PWD/programs:$PATH
    program() { printf '#!/bin/sh\\n%s\\n' "$2" >"programs/$1" && chmod +x "programs/$1"; }

    """

  private func run(_ commands: String) throws -> String {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "nixos-identity")
    defer { try? HostFile.removeTree(directory) }
    let result = try HostProgram.run(
      ["/bin/sh", "-c", NodeShell.nixosScript(), "script", "eval", Self.systems + commands],
      environment: ["PATH": "/usr/bin:/bin"], directory: directory)
    return String(decoding: result.output + result.errors, as: UTF8.self).replacing(directory + "/", with: "")
  }

  @Test func `the host key and that of the initrd are copied with their modes, whatever the umask`() throws {
    let output = try run(
      """
      make_key old-keys/initrd_host_ed25519_key
      umask 027
      copy_host_keys old new && diff -r -x '*.pub' old-keys new-keys && stat -c '%a %n' new-keys $new $new.pub
      """)
    #expect(
      output == "755 new-keys\n600 new-keys/ssh_host_ed25519_key\n644 new-keys/ssh_host_ed25519_key.pub\n")
  }

  @Test func `another key at the destination is kept beside it, once`() throws {
    let output = try run(
      """
      make_key $new && cp $new other
      copy_host_keys old new && copy_host_keys old new && cmp $old $new && cmp other $new.replaced && ls new-keys
      [ "$(cut -d ' ' -f 2 $old.pub)" = "$(cut -d ' ' -f 2 $new.pub)" ] || echo 'the public key is stale'
      """)
    #expect(output == "ssh_host_ed25519_key\nssh_host_ed25519_key.pub\nssh_host_ed25519_key.replaced\n")
  }

  @Test func `a link at the destination is accepted only if it leads to the same key`() throws {
    let copy =
      "mkdir new-keys; ln -s ../$target $new; copy_host_keys old new; echo $?; test -L $new || echo gone"
    #expect(try run("target=$old; " + copy) == "0\n")
    #expect(
      try run("target=other/key; make_key $target; " + copy).hasPrefix(
        "1\nnew-keys/ssh_host_ed25519_key is a link"))
  }

  @Test(arguments: [
    "rm $old", "cat new/etc/ssh/sshd_config >>old/etc/ssh/sshd_config", "rm new/etc/ssh/sshd_config",
  ])
  func `nothing is copied without a key or without a new path`(preparation: String) throws {
    #expect(try run(preparation + "; copy_host_keys old new && test ! -e new-keys; echo $?") == "0\n")
  }

  @Test func `a host ID is read in the byte order of the machine, and a short or missing one is unknown`()
    throws
  {
    let output = try run(
      #"printf '\015\014\013\012' >old/etc/hostid; printf x >new/etc/hostid; host_id old; host_id new; host_id none"#
    )
    #expect(output == "0a0b0c0d\nunknown\nunknown\n")
  }

  @Test(arguments: [
    ("program zpool true", "no"), ("program zpool 'echo tank'", "yes"), ("program zpool 'exit 1'", "unknown"),
    ("program zpool true; echo 'pool/root / zfs zfsutil 0 0' >old/etc/fstab", "yes"),
    ("program zpool true; echo '/dev/zfs /zfs ext4 defaults 0 0' >old/etc/fstab", "no"),
  ])
  func `the use of ZFS shows in the pools or in fstab`(preparation: String, use: String) throws {
    #expect(try run(preparation + "; zfs_use old") == use + "\n")
  }

  @Test(arguments: [
    ("a a b yes", true), ("a a b unknown", true), ("unknown unknown b yes", true), ("a a unknown yes", true),
    ("unknown unknown unknown yes", true), ("a a b no", false), ("unknown unknown b no", false),
    ("a a a yes", false), ("a b a yes", false), ("a b b yes", false),
  ])
  func `only a host ID that ZFS may not know is a change`(values: String, isChange: Bool) {
    let keys = ["host-id.booted", "host-id.current", "host-id.next", "zfs"]
    let lines = zip(keys, values.split(separator: " ")).map { "\($0) \($1)\n" }
    #expect((HostIDChange(AnswerLines(Array(lines.joined().utf8))) != nil) == isChange)
  }

  @Test(arguments: [
    ("true", "esp.missing esp\n"), ("program mountpoint true", "esp.available esp\n"),
    ("sed -i s/true/false/ a-grub-config.xml", ""), (": >new/bin/switch-to-configuration", ""),
    (#"echo "/dev/a $PWD/esp vfat" >new/etc/fstab"#, "esp.available esp\n"),
    (#"echo "/dev/a $PWD/esp vfat" | tee old/etc/fstab >new/etc/fstab"#, "esp.missing esp\n"),
    (#"echo '{"grubEfi":"/grub-2"}' >esp/grub/state"#, "esp.available esp\n"),
    (#"echo '{"grubEfi":"/grub-1"}' >esp/grub/state"#, "esp.missing esp\n"),
  ])
  func `an ESP is missing if grub-install would run on a plain directory`(preparation: String, line: String)
    throws
  {
    let output = try run(
      """
      mkdir -p esp/grub
      echo "export INSTALL_BOOTLOADER='$PWD/a-install-grub.sh'" >new/bin/switch-to-configuration
      echo "perl install-grub.pl $PWD/a-grub-config.xml" >a-install-grub.sh
      printf '<attr name="%s">\\n  <%s value="%s" />\\n</attr>\\n' bootPath string "$PWD/esp" efiSupport bool true \\
        efiSysMountPoint string "$PWD/esp" grubEfi string /grub-2 >a-grub-config.xml
      \(preparation)
      describe_esps old new
      """)
    #expect(output == line)
  }

  @Test(arguments: [
    ("/grub-1", "first,second", "boot-disk.available first\nboot-disk.missing second\n"),
    ("/grub-2", "first", "boot-disk.available first\nboot-disk.missing second\n"),
    ("/grub-2", "first,second", ""),
  ])
  func `a disk is missing if grub-install would run on it`(grub: String, disks: String, lines: String) throws
  {
    let output = try run(
      """
      mkdir -p boot/grub && touch first
      echo "export INSTALL_BOOTLOADER='$PWD/a-install-grub.sh'" >new/bin/switch-to-configuration
      echo "perl install-grub.pl $PWD/a-grub-config.xml" >a-install-grub.sh
      {
        printf '<attr name="%s">\\n  <string value="%s" />\\n</attr>\\n' bootPath "$PWD/boot" grub /grub-2
        printf '<attr name="devices">\\n<list>\\n'
        printf '<string value="%s" />\\n' "$PWD/first" "$PWD/second"
        printf '</list>\\n</attr>\\n'
      } >a-grub-config.xml
      printf '%s\\n' grub 2 no "$(echo \(disks) | sed "s|[^,]*|$PWD/&|g")" /boot '{"grub":"\(grub)","grubEfi":""}' >boot/grub/state
      describe_boot_disks new
      """)
    #expect(output == lines)
  }
}
