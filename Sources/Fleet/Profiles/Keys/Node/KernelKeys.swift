/// The keys of a node's `kernel`.
enum KernelKeys {
  static let schema: ObjectSchema = .init(
    "the kernel", keys: [modules, bootModules, arguments])

  static let modules: ListKey<String> = .init(
    "modules", of: moduleName, summary: "Modules to load at boot.",
    effect: .boot(
      instead: "after a change, run `systemctl restart systemd-modules-load` on the node, or reboot it"),
    example: "[br_netfilter]")

  static let bootModules: ListKey<String> = .init(
    "boot-modules", of: moduleName,
    summary: """
      Modules that the initrd needs to find the disks. Those of disk controllers in `modules` are added.
      """,
    effect: .installation(isInBootImage: true, instead: "add them to the node's initrd yourself"),
    example: "[megaraid_sas]")

  static let arguments: ListKey<String> = .init(
    "arguments", of: argument.asArgument, summary: "Kernel command line arguments.",
    effect: .installation(isInBootImage: true, instead: "set them in the node's boot loader"),
    example: "[console=ttyS0]")

  private static let moduleName: ScalarType = .init(
    "a kernel module such as br_netfilter", pattern: "^[A-Za-z0-9_-]+$", isUnique: true
  ) { text in Grammar.fileName.accepts(text) && !text.contains(".") && !text.contains("+") }

  private static let argument: ScalarType = .init("a kernel command line argument", pattern: "^[^ \"#]+$") {
    text in
    !text.isEmpty && text.utf8.count <= 256
      && text.utf8.allSatisfy { (33...126).contains($0) && $0 != 34 && $0 != 35 }
  }
}
