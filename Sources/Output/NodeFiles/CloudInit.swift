public import Artifacts
public import Diagnostics
public import FleetModel

/// `cloud-init/user-data`: what makes a machine that a cloud creates ready for `deploy`, which brings everything else.
///
/// Every program on the machine can read it, so it has no secret and no host key.
public struct CloudInit {
  /// The least that a large cloud takes: AWS.
  private static let sizeLimit = 16 << 10
  private static let path = "cloud-init/user-data"

  private let node: Node
  private var user: Sourced<AccountName> { node.access.user }

  /// The file of a node.
  public static func artifacts(for node: Node) -> Checked<[Artifact]> {
    let data = CloudInit(node: node)
    let bytes = Array(data.lines.map { $0 + "\n" }.joined().utf8)
    let report = data.report(size: bytes.count)
    guard !report.hasErrors, let path = ArtifactPath(path) else { return Checked(nil, report) }
    return Checked(
      [Artifact(path, kind: .configuration, content: .bytes(bytes), origin: node.name.origin)], report)
  }

  /// What a change to the user-data means.
  public static let meaning: ChangeMeaning = .init(
    .content, "only a machine that a cloud creates anew reads it")

  /// Those of the account that `deploy` logs in to. Releases create the other admins, and can revoke them.
  private var keys: [Sourced<String>] {
    var seen: Set<String> = []
    let own = node.access.admins.filter { $0.name.value == user.value }.flatMap(\.keys)
    return (node.access.authorizedKeys + own).filter { seen.insert($0.value).inserted }
  }

  private var lines: [String] {
    var lines = ["#cloud-config", "# Prepares \(node.identity) for `imagegen deploy`. Written by imagegen."]
    lines += ["hostname: " + Self.quoted("\(node.hostName.value)"), "fqdn: " + Self.quoted(node.fullName)]
    // Some images have cloud-init write this file at every boot, over that of the release.
    if !node.hosts.isEmpty { lines.append("manage_etc_hosts: false") }
    lines += account
    // With its name, the machine is refused where another node's profile leads to it.
    lines += ["write_files:"] + Self.file("/etc/imagegen/node", lines: [node.identity])
    if let ports = node.access.listeningPorts?.value {
      lines += Self.file("/etc/ssh/sshd_config.d/imagegen-ports.conf", lines: ports.map { "Port \($0)" })
      // Ubuntu generates a socket unit from sshd's ports, and has done that before the file is written.
      let script =
        "! systemctl is-active --quiet ssh.socket || (systemctl daemon-reload && systemctl restart ssh.socket)"
      lines += ["runcmd:", "  - " + Self.quoted(script)]
    }
    return lines
  }

  private var account: [String] {
    let name = Self.quoted("\(user.value)")
    let entry: [String] =
      if user.value == .root {
        // Otherwise cloud-init forbids root's login with a key that the provider has too.
        ["disable_root: false", "users:", "  - name: \(name)"]
      } else {
        // Debian has groups such as operator and staff, and useradd refuses to make one of their name.
        [
          "groups: [\(name)]", "users:", "  - name: \(name)", "    primary_group: \(name)",
          "    shell: /bin/bash",
          "    sudo: \"ALL=(root) NOPASSWD: ALL\"",
        ]
      }
    // cloud-init splits authorized_keys at Unicode's line breaks too, so a comment could become another key.
    let breaks: Set<Unicode.Scalar> = ["\u{85}", "\u{2028}", "\u{2029}"]
    return entry + ["    ssh_authorized_keys:"]
      + keys.map { key in
        let line = String.UnicodeScalarView(key.value.unicodeScalars.map { breaks.contains($0) ? " " : $0 })
        return "      - " + Self.quoted(String(line))
      }
  }

  private func report(size: Int) -> Report {
    var report = Report()
    func add(_ rule: Rule, _ message: String, at span: Span?, _ help: String) {
      report.add(
        Diagnostic(rule, message, at: span ?? node.name.span, help: help, node: "\(node.name.value)"))
    }
    if keys.isEmpty {
      add(
        NodeFileRules.noCloudLogin, "\(node.name.value) has no ssh key that may log in as \(user.value)",
        at: nil,
        "add an operator's public key to `authorized-keys` under `access`")
    }
    if user.value.description == "default" {
      add(
        NodeFileRules.noCloudLogin, "cloud-init takes the user default for the image's own account",
        at: user.span,
        "choose another name")
    }
    for key in keys where key.value.split(separator: " ").contains(Substring(Admin.exampleKey)) {
      add(
        NodeFileRules.exampleCloudKey, "the user-data lets the key of the examples log in", at: key.span,
        "replace it with your own public key before you create the machine")
    }
    if size > Self.sizeLimit {
      add(
        NodeFileRules.largeUserData,
        "the user-data of \(node.name.value) has \(size) bytes, and AWS takes at most \(Self.sizeLimit)",
        at: keys.last?.span, "move people's keys to `admins`, which deploy brings")
    }
    return report
  }

  private static func file(_ path: String, lines: [String]) -> [String] {
    ["  - path: \(path)", "    content: " + quoted(lines.map { $0 + "\n" }.joined())]
  }

  /// A YAML string in ASCII. Braces are escaped too, so that it stays text where a template takes the file in.
  private static func quoted(_ text: String) -> String {
    let parts = text.unicodeScalars.map { scalar -> String in
      switch scalar {
      case "\n": return "\\n"
      case "\"", "\\": return "\\\(scalar)"
      case " "..."z", "|", "~": return String(scalar)
      default:
        let (escape, width) = scalar.value > 0xffff ? ("\\U", 8) : ("\\u", 4)
        let digits = String(scalar.value, radix: 16)
        return escape + String(repeating: "0", count: width - digits.count) + digits
      }
    }
    return "\"" + parts.joined() + "\""
  }
}
