import Artifacts
import Bundles
import Diagnostics
import FleetModel
import NodeUnits
import SystemdUnits

/// Files of the system rather than of a service: names, accounts, directories, the kernel.
struct SystemFiles {
  /// A file with its lines.
  struct File {
    let path: String
    let lines: [String]
    let origin: Origin
    /// What another content means for the running node.
    let meaning: ChangeMeaning
    var mode: UInt16 = 0o644
    /// The first line of a script.
    var interpreter: String = ""
    /// Whether the node notices the same when the file is removed.
    var mattersWhenRemoved: Bool = true
  }

  let node: Node

  /// The files that have lines, in order of path.
  func files(_ report: inout Report) -> [File] {
    all(&report).filter { !$0.lines.isEmpty }.sorted { $0.path < $1.path }
  }

  private func all(_ report: inout Report) -> [File] {
    [
      hosts, modules, sysctl(&report), accounts, directories, fileCommands, firewall(&report),
      firewallGenerator,
    ] + networks
      + aptFiles
      + loginFiles + stamps
  }

  /// hosts(5), with the two lines that every system needs.
  private var hosts: File {
    var lines: [String] = []
    if !node.hosts.isEmpty {
      lines = ["127.0.0.1 localhost", "::1 localhost ip6-localhost ip6-loopback"]
      lines += node.hosts.map { ([$0.address.value.description] + $0.names).joined(separator: " ") }
    }
    return File(
      path: "/etc/hosts", lines: lines, origin: node.hosts.first?.address.origin ?? .standard("hosts-file"),
      meaning: ChangeMeaning(.content, "changes the names of other hosts"))
  }

  /// systemd-networkd's, where the host leaves its network to the profile.
  private var networks: [File] {
    guard !node.target.isNixOS, node.hasNetworkFiles.value else { return [] }
    return NodeUnits.networkFiles(for: node).map { file in
      File(path: file.path, lines: file.lines, origin: file.origin, meaning: Self.network)
    }
  }

  private static let network = ChangeMeaning(
    .port, "reconfigures the network at the next boot, or when you run `networkctl reload`")

  private func firewall(_ report: inout Report) -> File {
    let firewall = NodeFirewall(node)
    if let firewall { report.merge(firewall.access.report) }
    return File(
      path: NodeFirewall.path, lines: firewall?.lines ?? [], origin: node.hasFirewall.origin,
      meaning: ChangeMeaning(.port, "reconfigures the firewall"))
  }

  private var firewallGenerator: File {
    File(
      path: NodeFirewall.generatorPath, lines: NodeFirewall(node)?.generatorLines ?? [],
      origin: node.hasFirewall.origin,
      meaning: ChangeMeaning(.content, "changes how nftables.service treats the firewall"), mode: 0o755,
      interpreter: "#!/bin/sh\n")
  }

  /// A list of the `after-change` commands, for operators and for `diff`. The installer takes them from the manifest.
  private var fileCommands: File {
    let files = node.services.flatMap(\.files).filter { !$0.afterChange.isEmpty }
    return File(
      path: "/etc/imagegen/after-change",
      lines: files.map { "\($0.path.value): " + UnitQuoting.execLine($0.afterChange) },
      origin: files.first?.path.origin ?? .standard("after-change"),
      meaning: ChangeMeaning(.content, "runs the new `after-change` commands"), mattersWhenRemoved: false)
  }

  /// modules-load.d(5).
  private var modules: File {
    File(
      path: "/etc/modules-load.d/imagegen.conf", lines: node.kernelModules.map(\.value),
      origin: node.kernelModules.first?.origin ?? .standard("kernel-modules"),
      meaning: ChangeMeaning(.reboot, "takes effect at the next boot"))
  }

  /// sysctl.d(5).
  private func sysctl(_ report: inout Report) -> File {
    let lines = node.sysctl.compactMap { setting -> String? in
      guard !setting.value.value.utf8.contains(where: { $0 < 0x20 || $0 == 0x7f }) else {
        report.add(
          Diagnostic(
            NodeFileRules.unwritableText, "the value of `\(setting.key)` must fit on one line",
            at: setting.value.span, help: "remove line breaks and control characters"))
        return nil
      }
      return "\(setting.key) = \(setting.value.value)"
    }
    return File(
      path: "/" + BundleManifest.HostChanges.kernelSettings, lines: lines,
      origin: node.sysctl.first?.value.origin ?? .standard("sysctl"),
      meaning: node.target.isNixOS
        ? ChangeMeaning(.restart, "restarts systemd-sysctl.service")
        : ChangeMeaning(.content, "sets the kernel's settings").reloading(
          BundleManifest.HostChanges.kernelUnit))
  }

  /// sysusers.d(5): an account and its group, without a login shell.
  private var accounts: File {
    let accounts = node.accounts.filter { $0.name.value != .root }
    return File(
      path: "/etc/sysusers.d/imagegen.conf",
      lines: accounts.map { account in
        let name = account.name.value
        let home = account.home.flatMap { UnitQuoting.listWord($0.description) } ?? "-"
        return "u \(name) - \"\(name)\" \(home)"
      },
      origin: accounts.first?.name.origin ?? .standard("accounts"),
      meaning: ChangeMeaning(.content, "creates accounts"))
  }

  /// tmpfiles.d(5).
  private var directories: File {
    let lines = NodeUnits.temporaryFiles(for: node)
    return File(
      path: "/etc/tmpfiles.d/imagegen.conf", lines: lines.map(\.text),
      origin: lines.first?.origin ?? .standard("directories"),
      meaning: ChangeMeaning(.content, "creates directories and sets their permissions"))
  }
}
