import FleetModel

/// What the operator needs before the first command, and what an example leaves to replace.
struct RunbookPreparation {
  let facts: RunbookFacts

  /// The file name of the programs that the example fleets have in place of their daemons.
  private static let standIn: Substring = "standin"

  func write(to page: inout Markdown) {
    page.heading(2, "Before you begin")
    page.paragraph("You need:")
    page.list(needs)
    guard !replacements.isEmpty else { return }
    page.paragraph("This fleet still has parts of an example. Replace:")
    page.list(replacements)
  }

  private var needs: [String] {
    var needs: [String] = [
      "ssh, with a key that the nodes accept. If the key has a passphrase, load it with `ssh-add`."
    ]
    if facts.nodes.contains(where: \.target.isNixOS) {
      needs.append("Nix, which builds the systems on your machine.")
    }
    let architectures = Set(facts.known.filter(\.getsNixOS).map(\.target.architecture.value.rawValue))
      .sorted()
    if !architectures.isEmpty { needs.append("To install NixOS: nixos-anywhere.") }
    for architecture in architectures {
      let file = "nixos-kexec-installer-noninteractive-\(architecture)-linux.tar.gz"
      needs.append(
        """
        For `imagegen install` on \(architecture): the kexec installer that `curl -fLo kexec.tar.gz \
        https://github.com/nix-community/nixos-images/releases/latest/download/\(file)` fetches.
        """)
    }
    if facts.bootsFromNetwork {
      needs.append(
        """
        For the boot server: the programs that `apt-get install busybox-static dropbear-bin kmod xz-utils zstd ipxe \
        dnsmasq-base nginx iproute2` brings on Debian. The manual's page "Network boot" describes it.
        """)
    }
    if let power = RunbookPower(facts: facts) {
      needs.append("For the BMCs: \(power.clients.joined(separator: " and ")).")
    }
    if RunbookRehearsal(facts: facts) != nil {
      needs.append("For virtual machines: QEMU for x86-64, `qemu-img`, and the UEFI firmware OVMF.")
    }
    return needs
  }

  private var replacements: [String] {
    var replacements: [String] = []
    let keys: [Sourced<String>] = facts.nodes.flatMap {
      $0.access.authorizedKeys + $0.access.admins.flatMap(\.keys)
    }
    if let key = keys.first(where: { $0.value.contains(Admin.exampleKey) }) {
      replacements.append("`\(key.value)` with your own public key. You do not have this key's private half.")
    }
    var services: [String: [String]] = [:]
    for (service, _) in facts.services {
      for path in Set(service.programs.compactMap(\.payload?.path.value))
      where path.split(separator: "/").last == Self.standIn {
        services[path, default: []].append(service.name.value.description)
      }
    }
    return replacements
      + services.sorted { $0.key < $1.key }.map { path, names in
        """
        `\(path)` with the real programs of \(RunbookFacts.names(names)). It is a stand-in with their ports and \
        endpoints, which is enough to try this runbook.
        """
      }
  }
}
