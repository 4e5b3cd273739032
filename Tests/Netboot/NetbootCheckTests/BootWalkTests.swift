import NetbootCheck
import Testing

@Suite struct BootWalkTests {
  private func server(_ state: String) throws -> BootServer { BootServer(try ServedTree(state).tree) }

  @Test(arguments: Firmware.allCases)
  func everyFirmwareBootsTheSame(firmware: Firmware) throws {
    let walk = BootWalk(try server("armed"), firmware: firmware, mac: ServedTree.mac)
    let line = "initrd=base initrd=node console=ttyS0 imagegen.node=node01 imagegen.nonce=\(ServedTree.nonce)"
    guard case .boot(let kernel, let words, let initrds) = walk.end else {
      Issue.record("\(walk.end)")
      return
    }
    #expect(words == (firmware == .bios || firmware == .ipxe ? line : "kernel " + line))
    #expect(
      kernel.hasSuffix("/vmlinuz")
        && initrds.map { $0.split(separator: "/").last } == ["base.cpio", "node.cpio"])
    let http = walk.fetches.filter { $0.scheme == "http" && !$0.path.hasSuffix(".efi") }.map(\.path)
    #expect(http.count == 5 && http[0] == "current/http/boot.ipxe" && http[1] == ServedTree.script)
    #expect(walk.fetches.allSatisfy { $0.bytes != nil })
    #expect(
      walk.fetches.filter { $0.scheme == "tftp" }.count == (firmware == .bios || firmware == .uefi ? 2 : 1))
  }

  /// All states, all firmware, each fetch failing once or always: a machine that is not armed never boots with a nonce,
  /// an installed one never boots the image, and every way ends in a boot or the disk.
  @Test func noStateBootsWhatItMustNot() throws {
    for state in ["discover", "armed", "installed"] {
      let server = try server(state)
      for firmware in Firmware.allCases {
        let whole = BootWalk(server, firmware: firmware, mac: ServedTree.mac)
        for failing in 0..<whole.fetches.count {
          for isForEver in [false, true] {
            let path = whole.fetches[failing].path
            let walk = BootWalk(server, firmware: firmware, mac: ServedTree.mac) { number, other in
              isForEver ? other == path : number == failing
            }
            check(walk, state: state, "\(state) \(firmware) \(path) \(isForEver)")
          }
        }
        check(whole, state: state, "\(state) \(firmware)")
      }
    }
  }

  private func check(_ walk: BootWalk, state: String, _ note: String) {
    switch walk.end {
    case .boot(_, let line, let initrds):
      #expect(state != "installed", "\(note)")
      #expect(line.contains("imagegen.nonce=") == (state == "armed"), "\(note)")
      #expect(initrds.count == 2, "\(note)")
    // A machine that has its script goes on to its disk only after all its tries.
    case .disk:
      let hasScript = walk.fetches.contains { $0.path == ServedTree.script && $0.bytes != nil }
      let failures = walk.fetches.count { $0.bytes == nil }
      #expect(state == "installed" || failures >= (hasScript ? 5 : 1), "\(note)")
    case .restart: Issue.record("\(note): a restart instead of the disk")
    case .menu: Issue.record("\(note): the firmware's menu")
    case .stuck(let reason):
      // Without its first file a machine has no script that could try again: the firmware does.
      #expect(reason.hasSuffix("does not exist"), "\(note): \(reason)")
    }
    #expect(walk.fetches.count < 40, "\(note)")
  }

  @Test(arguments: Firmware.allCases)
  func `a machine goes on to its disk while the web server is down`(firmware: Firmware) throws {
    let walk = BootWalk(try server("installed"), firmware: firmware, mac: ServedTree.mac) { _, path in
      path.hasSuffix("/boot.ipxe")
    }
    #expect(walk.end == .disk)
    #expect(walk.fetches.count { $0.bytes == nil } == 5)
  }

  @Test(arguments: Firmware.allCases, [false, true])
  func `a machine that cannot get its image goes on to its disk`(firmware: Firmware, isSigned: Bool) throws {
    let server = BootServer(try ServedTree("armed", isSigned: isSigned).tree)
    let walk = BootWalk(server, firmware: firmware, mac: ServedTree.mac) { _, path in
      path.hasSuffix("/node.cpio")
    }
    #expect(walk.end == .disk)
    #expect(walk.fetches.count { $0.bytes == nil } == 5)
  }

  @Test(arguments: [
    (Firmware.uefi, "ifopen netX || ifopen ||\n", "before it opens the network card"),
    (.uefiHTTP, "dhcp netX ||\n", "before DHCP has named the server"),
  ])
  func `an iPXE that starts the script itself needs the card opened and the server asked`(
    firmware: Firmware, line: String, reason: String
  ) async throws {
    let first = "generations/00000007/tftp/autoexec.ipxe"
    var served = try ServedTree()
    served.change { $0.selfStarting = ["generations/00000007/tftp/snponly-x86_64.efi"] }
    #expect(await served.place(of: "NB021") == nil)
    guard case .boot = BootWalk(BootServer(served.tree), firmware: firmware, mac: ServedTree.mac).end else {
      Issue.record("\(firmware) does not boot")
      return
    }
    try served.edit(first, line, "")
    let walk = BootWalk(BootServer(served.tree), firmware: firmware, mac: ServedTree.mac)
    #expect(walk.end == .stuck("current/tftp/autoexec.ipxe fetches " + reason))
    #expect(await served.place(of: "NB021") != nil)
  }

  private func signed(_ state: String) throws -> BootServer {
    BootServer(try ServedTree(state, isSigned: true).tree)
  }

  @Test func signedProgramsStartEachOtherByTFTP() throws {
    let walk = BootWalk(try signed("armed"), firmware: .uefi, mac: ServedTree.mac)
    guard case .boot(let kernel, let line, let initrds) = walk.end else {
      Issue.record("\(walk.end)")
      return
    }
    let words = "console=ttyS0 imagegen.node=node01 imagegen.nonce=\(ServedTree.nonce)"
    #expect(line == "BOOT_IMAGE=/\(kernel) \(words)" && kernel.hasPrefix("store/sha256/aa/"))
    #expect(initrds.map { $0.split(separator: "/").last } == ["base.cpio", "node.cpio"])
    let tftp = "current/tftp/"
    #expect(
      walk.fetches.map(\.path) == [
        tftp + "shimx64.efi", tftp + "grubx64.efi", tftp + "grub/grub.cfg",
        tftp + "grub/mac/\(ServedTree.mac).cfg", tftp + kernel, tftp + initrds[0], tftp + initrds[1],
      ])
    #expect(walk.fetches.allSatisfy { $0.scheme == "tftp" && $0.bytes != nil })
    // Its neighbour, and its own firmware by other ways, go on by iPXE.
    #expect(
      BootWalk(try signed("armed"), firmware: .uefi, mac: "52:54:00:00:01:02").fetches[0].path
        == tftp + "snponly-x86_64.efi")
    #expect(
      BootWalk(try signed("armed"), firmware: .uefiHTTP, mac: ServedTree.mac).fetches[0].path
        == tftp + "snponly-x86_64.efi")
  }

  @Test func besideAnotherServerPXEBootsTheSame() throws {
    let proxy = BootServer(try ServedTree(isProxy: true).tree)
    let own = BootServer(try ServedTree().tree)
    for mac in [ServedTree.mac, "52:54:00:00:01:02"] {
      for firmware in [Firmware.bios, .ipxe, .uefi] {
        let walk = BootWalk(proxy, firmware: firmware, mac: mac)
        #expect(walk.fetches.map(\.path) == BootWalk(own, firmware: firmware, mac: mac).fetches.map(\.path))
        guard case .boot(_, let line, _) = walk.end else {
          Issue.record("\(firmware): \(walk.end)")
          continue
        }
        #expect(line.contains(" imagegen.server=192.0.2.1"), "\(line)")
      }
    }
    let signed = BootServer(try ServedTree(isSigned: true, isProxy: true).tree)
    for (server, firmware) in [(proxy, Firmware.uefiHTTP), (signed, .uefi)] {
      guard case .stuck(let reason) = BootWalk(server, firmware: firmware, mac: ServedTree.mac).end else {
        Issue.record("\(firmware) cannot boot beside another server")
        continue
      }
      #expect(reason.contains("with --dhcp proxy"))
    }
  }

  @Test func noStateOfASignedChainBootsWhatItMustNot() throws {
    for state in ["discover", "armed", "installed"] {
      let server = try signed(state)
      let whole = BootWalk(server, firmware: .uefi, mac: ServedTree.mac)
      check(whole, state: state, state)
      for failing in 0..<whole.fetches.count {
        for isForEver in [false, true] {
          let path = whole.fetches[failing].path
          let walk = BootWalk(server, firmware: .uefi, mac: ServedTree.mac) { number, other in
            isForEver ? other == path : number == failing
          }
          check(walk, state: state, "\(state) \(path) \(isForEver)")
        }
      }
    }
  }

  @Test func strangersAndOthersGetNothing() throws {
    let server = try server("discover")
    #expect(
      BootWalk(server, firmware: .bios, mac: "02:00:00:00:00:01").end
        == .stuck("DHCP has no entry for 02:00:00:00:00:01"))
    #expect(
      server.mac(of: "node02") == "52:54:00:00:01:02" && server.mac(of: "lab-node02") == "52:54:00:00:01:02")
    #expect(server.mac(of: "node09") == nil)
  }

  @Test func timeIsBytesOverBandwidth() throws {
    let walk = BootWalk(try server("discover"), firmware: .ipxe, mac: ServedTree.mac)
    #expect(walk.milliseconds(machines: 1000, bitsPerSecond: 1_000_000) == walk.bytes * 8)
    #expect(walk.milliseconds(machines: Int.max, bitsPerSecond: 1) == Int.max)
  }
}
