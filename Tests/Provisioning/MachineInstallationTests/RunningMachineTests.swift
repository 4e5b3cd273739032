import Diagnostics
import Digests
import FleetModel
import Host
import Requirements
import Testing

@testable import MachineInstallation
@testable import PortableInstaller

/// The scripts that run on the old system, and what is made of their answers.
@Suite struct RunningMachineTests {
  private func server(disk: String = RentedMachine.disk) throws -> (machine: RentedMachine, key: String) {
    let machine = try RentedMachine(disk: disk)
    let made = try machine.run(
      "mkdir -p etc/ssh && cd etc/ssh && ssh-keygen -q -t ed25519 -N '' -C '' -f ssh_host_ed25519_key && cat *.pub"
    )
    // The routes of this host are not the machine's.
    try machine.write(
      "#!/bin/sh\n[ $2 != address ] || echo '2: eth0 inet 100.64.7.11/32 scope global'\n", to: "sbin/ip")
    try machine.write("#!/bin/sh\necho x86_64\n", to: "sbin/uname")
    return (machine, made.output.split(whereSeparator: \.isWhitespace).joined(separator: " "))
  }

  private func ask(_ machine: RentedMachine, shell: [String] = ["dash"]) throws -> RunningMachine {
    let answer = try machine.run(
      MachineInstallation.Resource.runningMachine, RunningMachine.arguments(for: machine.node), shell: shell)
    #expect(!answer.output.contains("PRIVATE"))
    return RunningMachine(machine.node, answer: Array(answer.output.utf8))
  }

  @Test(.requires(.busybox, .openSSH), arguments: [["dash"], ["bash", "--posix"]])
  func `a server with the profile's disk is accepted, and asking writes nothing`(shell: [String]) throws {
    let (machine, key) = try server()
    try machine.addDisk("vda", gibibytes: 20)
    try machine.addDisk("vdb", gibibytes: 100, serial: "volume")
    let before: String = try machine.run("find . -type f | sort | xargs sha256sum").output
    let asked: RunningMachine = try ask(machine, shell: shell)
    #expect(asked.objections(hostKey: key).map(\.text) == [])
    #expect(asked.disks.map(\.found.word) == ["20GiB"] && asked.memory == 960 << 20 && !asked.wasInstalled)
    #expect(asked.file(ofHostKey: key)?.path == machine.folder + "/etc/ssh/ssh_host_ed25519_key")
    #expect(
      asked.rows.prefix(2) == [
        ["disk", "/dev/vda, 20GiB, no serial number", "/dev/vda, 20GiB"],
        ["disk", "/dev/vdb, 100GiB, serial volume", "-"],
      ])
    #expect(try machine.run("find . -type f | sort | xargs sha256sum").output == before)
  }

  @Test(
    .requires(.busybox, .openSSH),
    arguments: [
      ("echo $((40 << 21)) > block/vda/size", "without a serial number, its size must match"),
      ("cp -r block/vda block/vdb", "may be vda or vdb"),
      ("mkdir -p sys/firmware/efi", "did not boot with bios"),
      ("touch .dockerenv", "in a container"),
      ("mkdir sys/hypervisor && echo xen > sys/hypervisor/type", "runs under Xen"),
      ("echo '#!/bin/sh' > sbin/ip", "cannot describe its disks and addresses"),
      ("sed -i s/x86_64/aarch64/ sbin/uname", "has an aarch64 processor"),
      ("rm etc/ssh/*key", "has no file with the pinned host key"),
      ("echo IMAGEGEN-OWNER rent/v2 | dd of=dev/vda bs=4096 seek=255 conv=notrunc", "belongs to rent/v2"),
    ])
  func `a machine that differs is refused`(change: String, reason: String) throws {
    let (machine, key) = try server()
    try machine.addDisk("vda", gibibytes: 20)
    try #require(try machine.run(change).status == 0)
    let found: [String] = try ask(machine).objections(hostKey: key).map(\.text)
    #expect(found.count == 1 && found.allSatisfy { $0.contains(reason) }, "\(found)")
  }

  @Test(.requires(.busybox, .openSSH))
  func `a disk that is kept needs no --wipe, and must have what the profile says`() throws {
    let (machine, key) = try server(
      disk: RentedMachine.disk
        + ", disks: {srv: {device: /dev/vdb, serial: srv, size: 9GiB, format: ext4, mount: /srv, keep: true}}"
    )
    try machine.addDisk("vda", gibibytes: 20)
    try machine.addDisk("vdb", gibibytes: 9, serial: "srv")
    try machine.run("mke2fs -q -t ext4 dev/vdb")
    let asked: RunningMachine = try ask(machine)
    #expect(asked.objections(hostKey: key).isEmpty && asked.disks.map(\.name) == [.main])
    try machine.run("mkswap --force dev/vdb", shell: ["dash"])
    #expect(
      try ask(machine).objections(hostKey: key).first?.text.contains("is to be kept, but it has swap") == true
    )
  }

  @Test(.requires(.busybox, .openSSH))
  func `a machine with a release counts as installed, for its cluster`() throws {
    let (machine, _) = try server()
    try machine.run("mkdir etc/imagegen && ln -s release etc/imagegen/current")
    #expect(try ask(machine).wasInstalled)
  }

  @Test func `each word of --wipe names one disk, by serial number or else by size`() {
    let plain = FoundDisk(name: "vda", serial: nil, size: ByteCount(bytes: 20_480_786_432))
    let numbered = FoundDisk(name: "vdb", serial: "S1", size: ByteCount(bytes: 20 << 30))
    func accepts(_ words: [String], _ disks: [FoundDisk]) -> Bool {
      var wiped = WipedDisks(words)
      return wiped.objection(toWiping: disks.map { (.main, $0) }) == nil
    }
    for word in [plain.word, "19.1G", "/dev/vda"] { #expect(accepts([word], [plain]), "\(word)") }
    for word in ["20GiB", "none", "", "/dev/vdb", "S1"] { #expect(!accepts([word], [plain]), "\(word)") }
    #expect(accepts(["S1"], [numbered]) && !accepts(["20GiB"], [numbered]) && !accepts([], [numbered]))
    #expect(!accepts(["19.1G"], [plain, plain]) && accepts(["19.1G", "19.1G"], [plain, plain]))
  }

  @Test(.requires(.busybox))
  func `a file gets its name only when it is whole, and a damaged copy begins again`() throws {
    let machine = try RentedMachine()
    let arguments: [String] = [
      machine.folder + "/run/root", "6", "\(SHA256.digest(of: Array("abcdef".utf8)))",
    ]
    func answer(after change: String) throws -> String {
      try machine.run(change)
      return try machine.run(MachineInstallation.Resource.receiveFile, arguments).output
    }
    #expect(try answer(after: ":") == "0\n")
    #expect(try answer(after: "printf abc > run/root.part") == "3\n")
    #expect(try answer(after: "printf xyz >> run/root.part") == "0\n")
    #expect(try machine.run("ls run").output == "")
    #expect(try answer(after: "printf abcdef > run/root.part") == "complete\n")
    #expect(try answer(after: ":") == "complete\n")
    #expect(try machine.run("cat run/root").output == "abcdef")
  }

  @Test(.requires(.busybox, .cpio, .openSSH))
  func `the host key joins the initrd on the machine, and a refused kernel leaves no copy of it`()
    throws
  {
    let (machine, _) = try server()
    try machine.write(
      "#!/bin/sh\ncp \"$4\" ../loaded; echo refused >&2; exit 4\n", to: "run/imagegen-install")
    try machine.run("printf base > run/initrd; touch run/vmlinuz")
    let (key, member) = (machine.folder + "/etc/ssh/ssh_host_ed25519_key", "etc/ssh/given")
    let result = try machine.run(
      MachineInstallation.Resource.startInstaller, [machine.folder + "/run", key, member, "quiet"],
      shell: ["dash"])
    #expect(result.status == 4 && result.output == "" && result.errors == "refused\n")
    #expect(try machine.run("ls run").output == "imagegen-install\n")
    let unpacked = try machine.run(
      """
      { tail -c +5 loaded; cpio -o -H newc < /dev/null; } | cpio -i && cmp "$1" "$2" &&
        echo "$(stat -c %a "$2") $(($(stat -c %s loaded) % 4))"
      """, [key, member], shell: ["dash"])
    #expect(unpacked.output == "600 0\n", "\(unpacked.errors)")
  }
}
