internal import Diagnostics

extension Node {
  private static let sshUnits: [String] = ["ssh.service", "ssh.socket", "sshd.service", "sshd.socket"]

  /// The TCP ports that a service declares for the system's sshd, and does not open to everyone.
  public var restrictedSSHPorts: [Port] {
    services.lazy.filter { $0.existingUnit.map { Self.sshUnits.contains($0.value) } ?? false }
      .flatMap(\.ports).filter { $0.transport == .tcp && (!$0.isForClients || $0.network != nil) }
  }

  /// The TCP ports that a closed firewall leaves open for ssh, unless a service declares them.
  public var sshPorts: [Int] { access.listeningPorts?.value ?? [22] }

  /// Whether the firewall also closes the ports that no service declares.
  public var closesOtherPorts: Bool { target.isNixOS ? hasFirewall.value : firewall?.value == .closed }

  /// Whether imagegen's rules decide who reaches sshd on NixOS, which otherwise opens its ports to everyone.
  public var restrictsSSHOnNixOS: Bool {
    hasFirewall.value && !restrictedSSHPorts.isEmpty
  }
}
