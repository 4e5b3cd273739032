internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

/// Debian's signed boot programs, which firmware starts that trusts Microsoft's keys.
package enum SignedChain {
  private static let files = [
    (GRUBTree.shim, "/usr/lib/shim/shimx64.efi.signed"),
    (GRUBTree.program, "/usr/lib/grub/x86_64-efi-signed/grubnetx64.efi.signed"),
  ]

  /// Shim and GRUB by the names that they are asked for.
  static func loaders() throws(CommandFailure) -> [(name: String, bytes: [UInt8])] {
    do throws(HostError) {
      var loaders: [(name: String, bytes: [UInt8])] = []
      for (name, path) in files { loaders.append((name, try HostFile.read(path, limit: 16 << 20))) }
      return loaders
    } catch {
      throw CommandFailure(
        status: .environment, message: "signed boot programs are missing: \(error.message)",
        help: "run `apt-get install shim-signed grub-efi-amd64-signed`")
    }
  }

  /// What keeps a node from booting so.
  static func report(on node: Node, isKernelSigned: Bool) -> Report {
    var report = Report()
    let name = node.name.value.description
    if !isKernelSigned {
      report.add(
        Diagnostic(
          NetbootRules.signedChain, "the kernel of \(name) is not signed, so GRUB would refuse it",
          at: node.netboot.image?.span ?? node.name.span,
          help:
            "use a kernel signed by the distribution: --kernel debian; without Secure Boot, use --loader ipxe",
          node: name))
    }
    if NodeImageSet.firmware(of: node) != "uefi" {
      report.add(
        Diagnostic(
          NetbootRules.signedChain, "\(name) boots with BIOS, which does not support Secure Boot",
          at: node.name.span, help: "publish it with --loader ipxe, or set `firmware: uefi`", node: name))
    }
    for argument in node.kernelArguments where !GRUBTree.keeps(argument.value) {
      report.add(
        Diagnostic(
          NetbootRules.signedChain, "kernel argument '\(argument.value)' contains a quote or a backslash",
          at: argument.span, help: "remove it: GRUB would escape it with another backslash", node: name))
    }
    return report
  }

  /// Whether a program of UEFI's has a signature in its table of certificates (PE format, "Optional Header Data
  /// Directories"); by whom is the firmware's to say.
  package static func isSigned(_ program: [UInt8]) -> Bool {
    func number(_ offset: Int) -> Int {
      guard offset >= 0, offset + 4 <= program.count else { return 0 }
      return (0..<4).reduce(0) { $0 | Int(program[offset + $1]) << (8 * $1) }
    }
    let header = number(0x3c)
    // "PE\0\0", and the size of the fifth entry of a header of 64 bits.
    return number(header) == 0x4550 && number(header + 24 + 112 + 36) > 0
  }
}
