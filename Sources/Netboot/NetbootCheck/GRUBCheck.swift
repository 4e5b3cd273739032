internal import Diagnostics

/// Checks a script of GRUB's by itself.
struct GRUBCheck {
  /// Commands of the signed GRUB that scripts have a use for: it loads no modules besides those it has in itself.
  private static let commands: Set = [
    "[", "boot", "chainloader", "configfile", "echo", "exit", "initrd", "linux", "load_env", "probe",
    "reboot",
    "regexp", "search", "set", "sleep", "smbios", "test", "true",
  ]

  private(set) var report = Report()

  init(_ tree: PublishedTree, _ file: PublishedTree.Text) {
    let images = LoadedImages(tree: tree)
    let script = GRUBScript(file)
    if let (reason, span) = script.fault {
      report.add(
        Diagnostic(
          ChainRules.stuck, "not a GRUB script: \(reason)", at: span, help: "publish again"))
    }
    for command in script.commands {
      guard let name = command.plain(0) else { continue }
      if !Self.commands.contains(name) {
        report.add(
          Diagnostic(
            ChainRules.command, "Debian 12's signed GRUB has no command '\(name)'", at: command.span,
            help: "remove it"))
      }
      guard name == "linux" || name == "initrd" else { continue }
      let words = command.words.indices.dropFirst().compactMap(command.plain)
      for path in name == "linux" ? Array(words.prefix(1)) : words {
        if !path.hasPrefix("/store/") {
          report.add(
            Diagnostic(
              ChainRules.mutable, "by the time \(path) is fetched, it may belong to another generation",
              at: command.span,
              help: "use the file's path in the store"))
        }
        if let fault = images.fault(of: "current/tftp" + path, at: command.span) { report.add(fault) }
      }
      if name == "linux", let path = words.first {
        let prefix = "BOOT_IMAGE=\(path) "
        images.faults(ofLine: Array(words.dropFirst()), prefix: prefix, at: command.span)
          .forEach { report.add($0) }
      }
    }
  }
}
