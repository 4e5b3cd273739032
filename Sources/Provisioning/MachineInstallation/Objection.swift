package import Diagnostics
package import FleetModel

/// Why a node is not installed: the end of a sentence that begins with its name, and what to do.
package struct Objection: Error {
  package let text: String
  package let help: String

  package static let noKexec: Objection = Objection(
    "cannot download NixOS's installer: the boot image checks no TLS certificates",
    "download the kexec tarball of nix-community/nixos-images, and add --kexec FILE")

  package init(_ text: String, _ help: String) { (self.text, self.help) = (text, help) }

  package func finding(_ rule: Rule, about node: Name) -> Diagnostic {
    Diagnostic(rule, "\(node) \(text)", at: nil, help: help, node: "\(node)")
  }
}
