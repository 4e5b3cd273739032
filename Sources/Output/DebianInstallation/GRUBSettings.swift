internal import Encodings
package import FleetModel

/// GRUB on a node's consoles: the screen, and the serial line that its kernel uses.
package struct GRUBSettings {
  private let arguments: [String]

  package init(_ node: Node) { arguments = node.defaultConsoles + node.kernelArguments.map(\.value) }

  /// GRUB's command for the kernel's last `console=ttyS…`; `nil` without one.
  package var serialCommand: String? {
    let start: String = "console=ttyS"
    guard
      let words = arguments.last(where: { $0.hasPrefix(start) })?.dropFirst(start.count).split(
        separator: ","),
      let unit = words.first.flatMap({ Int($0) })
    else { return nil }
    // Without a speed, the kernel takes 9600.
    let speed: Int = words.dropFirst().first.flatMap { Int($0.prefix(while: \.isNumber)) } ?? 9600
    return "serial --unit=\(unit) --speed=\(speed)"
  }

  /// `/etc/default/grub`.
  var text: String {
    let settings: [(String, String?)] = [
      ("TIMEOUT", "2"), ("DISTRIBUTOR", "Debian"),
      ("TERMINAL", serialCommand == nil ? "console" : "console serial"),
      ("SERIAL_COMMAND", serialCommand),
      // Quoted for GRUB, and below again for the shell that reads the file.
      ("CMDLINE_LINUX", arguments.map(shellWord).joined(separator: " ")), ("CMDLINE_LINUX_DEFAULT", ""),
    ]
    return "# After a change here or in /etc/default/grub.d, run imagegen-update-boot.\n"
      + settings.compactMap { name, value in value.map { "GRUB_\(name)=\(shellWord($0))\n" } }.joined()
  }
}
