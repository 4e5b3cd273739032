package import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

/// Debian's signed boot programs, which firmware starts that trusts Microsoft's keys.
package enum SignedChain {
  /// The programs by their names in the TFTP directory. Ubuntu's signed MokManager has no suffix.
  private static let paths: KeyValuePairs<String, [String]> = [
    GRUBTree.shim: ["/usr/lib/shim/shimx64.efi.signed"],
    GRUBTree.program: ["/usr/lib/grub/x86_64-efi-signed/grubnetx64.efi.signed"],
    GRUBTree.mokManager: ["/usr/lib/shim/mmx64.efi.signed", "/usr/lib/shim/mmx64.efi"],
  ]

  /// Returns the programs that this host has, by their names in the TFTP directory.
  package static func installedLoaders() throws(CommandFailure) -> [String: [UInt8]] {
    var loaders: [String: [UInt8]] = [:]
    for (name, candidates) in paths {
      for path in candidates where loaders[name] == nil {
        do throws(HostError) {
          let bytes = try HostFile.read(path, limit: 16 << 20)
          if path.hasSuffix(".signed") || isSigned(bytes) { loaders[name] = bytes }
        } catch {
          guard error.isAbsence else { throw .environment(error) }
        }
      }
    }
    return loaders
  }

  /// Returns the installed programs, among which must be shim and GRUB.
  static func loaders() throws(CommandFailure) -> [String: [UInt8]] {
    let loaders = try installedLoaders()
    let missing = paths.filter { $0.key != GRUBTree.mokManager && loaders[$0.key] == nil }.flatMap(\.value)
    guard missing.isEmpty else {
      throw CommandFailure(
        status: .environment, message: "signed boot programs are missing: \(missing.abridged())",
        help: "run `apt-get install shim-signed grub-efi-amd64-signed`")
    }
    return loaders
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

  /// Returns whether a UEFI program has a signature. Only the firmware can say whether it trusts that.
  package static func isSigned(_ program: [UInt8]) -> Bool { PortableExecutable(program).isSigned }
}
