internal import Diagnostics
import FleetModel

/// From nothing to a cluster: secrets, installation, and a start that forms a quorum.
struct RunbookBringUp {
  let facts: RunbookFacts
  private var fleet: Name { facts.fleet.name.value }

  func write(to page: inout Markdown) {
    page.heading(2, "Bring up")
    // Installing wipes disks: the page of a living cluster has no such command for its initial members.
    guard !facts.fleet.formed.value else {
      page.paragraph(
        facts.hasCluster
          ? "The cluster exists (`formed: true`). New and reinstalled nodes join it: see Growth."
          : "The fleet is running (`formed: true`). For a new node, see Growth.")
      return passphrases(&page)
    }
    pinInputs(&page)
    givenSecrets(&page)
    page.paragraph("Create the keys, certificates and passwords:")
    page.commands(
      ["imagegen secrets \(fleet)"]
        + (facts.hasCluster ? ["imagegen bringup \(fleet)    # show the order of the start"] : []))
    order(&page)
    tryFlake(&page)
    let rehearsal: RunbookRehearsal? = RunbookRehearsal(facts: facts)
    if let plainInstallation = RunbookNixOSAnywhere(facts: facts) {
      plainInstallation.write(to: &page)
      page.heading(3, "With imagegen instead")
    } else if rehearsal != nil {
      page.heading(3, "On real machines")
    }
    startBootServer(&page)
    let power: RunbookPower? = facts.bootsFromNetwork ? RunbookPower(facts: facts) : nil
    if let power {
      power.writeInstallation(to: &page)
    } else {
      bootByHand(&page)
      if facts.nodes.contains(where: \.getsNixOS) { install(&page) }
      installDebian(&page)
    }
    rehearsal?.write(to: &page)
    startWithoutBootServer(&page)
    if facts.nodes.contains(where: { !$0.getsNixOS && (power == nil || !$0.installsFromNetwork) }) {
      page.paragraph(
        """
        For new hosts, `deploy` first prints their SSH host keys and the command that pins them. Compare the keys \
        with the machines' consoles before you run it.
        """)
      page.commands([
        "imagegen deploy \(fleet) --dry-run    # show the plan", "imagegen deploy \(fleet) --yes",
      ])
    }
    passphrases(&page)
    if facts.services.contains(where: { $0.service.join != nil }) {
      if rehearsal != nil { page.heading(3, "When the cluster runs") }
      page.paragraph(
        "Once `status` finds the cluster healthy, set `formed: true` in fleet.yaml and \(facts.fleet.release.commit != nil ? "commit that" : "increase `release.sequence`"), so that no node can start a second cluster."
      )
    }
  }

  private func pinInputs(_ page: inout Markdown) {
    let floating: [FlakeInput] = facts.fleet.flakeInputs.filter { $0.pin == nil }
    guard facts.fleet.lock == nil, !floating.isEmpty, facts.nodes.contains(where: \.isInGeneratedFlake)
    else { return }
    let names: String = RunbookFacts.names(floating.map(\.name.value.description))
    page.paragraph(
      "Pin \(names), so that all nodes get the same commit. Keep the new `flake.lock` with the profiles.")
    page.commands(["imagegen pin \(fleet) --missing"])
  }

  private func givenSecrets(_ page: inout Markdown) {
    var commands: [String] = facts.nodes.prefix(RunbookFacts.listLimit).flatMap { node in
      node.deliveries.map(\.reference)
        .filter { facts.fleet.givenSecret(behind: $0) != nil }
        .map { facts.fleet.command(supplying: $0, on: node.name.value).anywhere }
    }
    commands += RunbookPower(facts: facts)?.passwordCommands ?? []
    guard !commands.isEmpty else { return }
    page.paragraph("Supply the secrets that imagegen does not generate:")
    page.list(Set(commands).sorted().map { "`\($0)`" })
  }

  private func tryFlake(_ page: inout Markdown) {
    guard facts.known.contains(where: \.isInGeneratedFlake) else { return }
    let flake: String = "path:out/\(fleet)/flake"
    page.paragraph(
      "With KVM, you can first try the NixOS nodes in virtual machines. After `imagegen build \(fleet)`:")
    page.list([
      "`nix flake show \(flake)` lists the tests that can work for this fleet, among its packages.",
      "`nix build -L '\(flake)#vm_fleet'` boots the nodes with throw-away secrets, and waits until they are healthy.",
      "`nix build -L '\(flake)#vm_install_NODE'` formats virtual disks with that node's layout, and boots from them.",
      "`nix build '\(flake)#checks.SYSTEM.NODE'` only builds a node's system, and does not need KVM.",
    ])
  }

  private func startBootServer(_ page: inout Markdown) {
    guard facts.bootsFromNetwork else { return }
    page.paragraph(
      "Start the boot server. It has to be in the nodes' network, so run this and the `boot` commands on such a machine, with a copy of this directory, or give them `--to HOST:/srv/pxe`:"
    )
    page.commands([
      "imagegen publish \(fleet) --to /srv/pxe", "sudo sh /srv/pxe/state/systemd/boot-server enable",
    ])
    page.paragraph(
      """
      If machines use UEFI HTTP boot, add `--server ADDRESS` with the boot server's address to `publish`. At any time, \
      `imagegen boot list --to /srv/pxe` shows which machines are armed or installed.
      """)
  }

  private func bootByHand(_ page: inout Markdown) {
    guard facts.bootsFromNetwork else { return }
    page.paragraph(
      """
      To boot a machine from the network once, use its BMC, with IPMI or with Redfish. Both ask for its password. \
      For a BIOS, leave out `options=efiboot`; `/redfish/v1/Systems` lists the name that stands in place of `1`.
      """)
    let (curl, system) = (
      "curl --user USER --header 'Content-Type: application/json'", "https://BMC/redfish/v1/Systems/1"
    )
    page.list([
      "`ipmitool -I lanplus -H BMC -U USER -a chassis bootdev pxe options=efiboot`",
      "`ipmitool -I lanplus -H BMC -U USER -a chassis power reset`, or `power on` if it is off",
      "`\(curl) --request PATCH --data '{\"Boot\": {\"BootSourceOverrideTarget\": \"Pxe\", \"BootSourceOverrideEnabled\": \"Once\"}}' \(system)`",
      "`\(curl) --data '{\"ResetType\": \"ForceRestart\"}' \(system)/Actions/ComputerSystem.Reset`, or `\"On\"`",
    ])
  }

  private func install(_ page: inout Markdown) {
    page.paragraph(
      """
      **Installing NixOS wipes the disks.** Arm the machines, and then boot them from the network.
      """)
    // Without a cluster, a node's mode means nothing.
    let first: [Node] = facts.hasCluster ? facts.founders : Array(facts.nodes.prefix(RunbookFacts.listLimit))
    let nodes =
      facts.nodes.allSatisfy(\.getsNixOS) && (facts.joining.isEmpty || !facts.hasCluster)
      ? fleet.description : first.filter(\.getsNixOS).map(\.operand).joined(separator: " ")
    guard !nodes.isEmpty else { return }
    page.commands(["imagegen boot arm \(nodes) --to /srv/pxe"])
    page.paragraph(
      """
      When all consoles say `IMAGEGEN-READY`, install. The first run changes nothing, and prints a `--pin` option for each \
      machine. Compare these with the lines `IMAGEGEN-HOSTKEY` on the consoles, and run the command again with them.
      """)
    page.commands(["imagegen install \(nodes) --kexec kexec.tar.gz"])
  }

  private func installDebian(_ page: inout Markdown) {
    let nodes = facts.known.filter { !$0.target.isNixOS && $0.disk != nil && $0.outputs.contains(.netboot) }
    guard !nodes.isEmpty else { return }
    page.paragraph(
      "**Installing Debian wipes the disks.** Armed machines install themselves when they boot from the network."
    )
    page.commands([
      "imagegen boot arm \(nodes.prefix(RunbookFacts.listLimit).map(\.operand).joined(separator: " ")) --to /srv/pxe",
      "imagegen boot reports /var/log/nginx/access.log --follow --to /srv/pxe    # only with an nginx of your own",
    ])
  }

  private func startWithoutBootServer(_ page: inout Markdown) {
    let nodes: [Node] = facts.nodes.filter { !$0.outputs.contains(.netboot) }
    if nodes.contains(where: { $0.outputs.contains(.cloudInit) }) {
      page.paragraph("Give a cloud `out/\(fleet)/NODE/cloud-init/user-data` when it creates a machine.")
    }
    guard nodes.contains(where: { $0.disk != nil && $0.target.isInstallable }) else { return }
    page.paragraph(
      "**Installing Debian wipes the disks.** A machine that still lacks it gets it in one of these ways:")
    page.list([
      "`imagegen image NODE` writes the disk of a virtual machine.",
      "`imagegen image NODE --format iso` writes an installer for a CD or a USB stick.",
      "`imagegen install NODE` compares a running Linux with the profile, and prints the command that replaces it.",
    ])
  }

  /// Which secret the console of an encrypted machine asks for.
  private func passphrases(_ page: inout Markdown) {
    let encrypted = facts.nodes.prefix(RunbookFacts.listLimit).flatMap { node in
      node.diskSecrets.compactMap { passphrase -> String? in
        guard let scope = passphrase.scope, passphrase.kind != .key32 else { return nil }
        let option = scope == .node ? " --node \(node.name.value)" : ""
        return "\(node.name.value): `imagegen secrets show \(fleet)/\(passphrase.secret.value)\(option)`"
      }
    }
    // Of the other nodes, the page knows only names and addresses.
    let mayBeOthers: Bool =
      facts.nodes.count < facts.fleet.roster.count && facts.nodes.contains(where: \.hasDiskLayout)
    guard mayBeOthers || !encrypted.isEmpty else { return }
    page.paragraph(
      """
      A machine with an encrypted disk waits for its passphrase when it boots. `imagegen secrets show` prints that, and the \
      manual's page "Disks" describes how to unlock it by ssh or with a TPM.
      """)
    guard !encrypted.isEmpty else { return }
    page.paragraph("Passphrases of encrypted disks: " + encrypted.joined(separator: ", ") + ".")
  }

  /// Why the order matters.
  private func order(_ page: inout Markdown) {
    let groups = facts.groups.filter { $0.majority > 1 }
    guard !groups.isEmpty else { return }
    page.paragraph(
      "**A lone node never becomes healthy**, so `deploy` starts at least a majority of each group together:")
    page.list(
      groups.map { group in
        let entry = facts.services.first { $0.service.name.value == group.service.value }
        let replicas = entry?.service.posture.first { $0.key == "replicas" }
        return "**\(group.name.value)**: \(group.majority) of \(group.voters.count) voters"
          + (replicas.map { ", \(Markdown.escaped($0.value.value)) replicas from the start" } ?? "")
      })
  }
}
