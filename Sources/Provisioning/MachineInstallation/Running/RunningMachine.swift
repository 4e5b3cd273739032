internal import Diagnostics
internal import DiskGuard
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import NodeConnections
internal import PortableInstaller

/// A machine that runs any Linux, beside the profile of the node that it is to become. Asking changes nothing on it.
struct RunningMachine: Sendable {
  /// Where the machine has the private half of its host key.
  struct KeyFile: Sendable {
    let path: String
    /// Where the boot image looks for a key of that format.
    let member: String
  }

  @Indirect private(set) var node: Node
  private let facts: MachineFacts

  init(_ node: Node, answer: [UInt8]) { (self.node, facts) = (node, MachineFacts(answer)) }

  init(_ node: Node, on host: RemoteHost, _ shell: NodeShell) async throws(ConnectionFailure) {
    // sudo would hide the variable.
    let login = try await shell.run("echo \"connection $SSH_CONNECTION\"", on: host, asRoot: false)
    let result = try await shell.run(
      Resource.runningMachine, Self.arguments(for: node), on: host, seconds: 300)
    self.init(node, answer: login.output + result.output)
  }

  static func arguments(for node: Node) -> [String] {
    ["facts", BuiltInImage.factText(of: node, adding: [InstallOrder.Source.ssh.fact])]
      + DiskGuard.programs.flatMap { [$0.name, $0.text] }
  }

  /// Differs after every restart.
  var boot: String? { facts["boot"].first }
  var memory: Int { facts["memory"].first.flatMap { Int($0) } ?? 0 }
  /// The order that has installed its first disk.
  var nonce: String? { facts["IMAGEGEN-NONCE"].first }
  /// Whether imagegen has installed it, or brought it a release.
  var wasInstalled: Bool { facts["IMAGEGEN-STATE"] == ["installed"] || !facts["release"].isEmpty }
  /// By their names in the profile.
  var matched: [String: FoundDisk] { FoundDisk.matched(in: facts) }
  /// Those that would be wiped, in the profile's order and with their names there.
  var disks: [(name: Name, found: FoundDisk)] {
    node.machineDisks.filter { $0.keep == nil }.compactMap { disk in
      matched["\(disk.name.value)"].map { (disk.name.value, $0) }
    }
  }
  /// Of those disks and of its network cards, as modules are called.
  var drivers: [String] { Set(facts["driver"].map { $0.replacing("-", with: "_") }).sorted() }

  /// - Parameter key: `ssh-ed25519 AAAA…`.
  func file(ofHostKey key: String) -> KeyFile? {
    let members: [String: String] = [
      "openssh": "etc/ssh/ssh_host_ed25519_key", "dropbear": "etc/dropbear/dropbear_ed25519_host_key",
    ]
    guard let words = facts.words("key").first(where: { $0.prefix(2).joined(separator: " ") == key }),
      words.count >= 4, words[0] == "ssh-ed25519", let member = members[words[2]]
    else { return nil }
    return KeyFile(path: words.dropFirst(3).joined(separator: " "), member: member)
  }

  /// What, the machine's, the profile's.
  var rows: [[String]] {
    let wanted: [[String]] = node.machineDisks.map { disk in
      let serial: String = disk.serial.map { ", serial \($0.value)" } ?? ""
      let device: String = disk.statedDevice.map { "\($0), " } ?? ""
      return [
        "disk", matched["\(disk.name.value)"]?.text ?? "-",
        "\(device)\(disk.size.value)\(serial)\(disk.keep == nil ? "" : ", kept")",
      ]
    }
    let others: [FoundDisk] = FoundDisk.all(in: facts).filter { disk in
      !matched.values.contains { $0.name == disk.name }
    }
    return wanted + others.map { ["disk", $0.text, "-"] }
      + [["firmware", facts["firmware"].first ?? "-", node.firmware?.rawValue ?? "-"]]
      + NetworkComparison(node, MachineNetwork(facts)).rows
  }

  /// Why the node must not be installed on it, whatever `--wipe` says.
  func objections(hostKey: String) -> [Objection] {
    if let obstacle { return [obstacle] }
    var found: [Objection] = NetworkComparison(node, MachineNetwork(facts)).objections
    found += facts["unfit"].map {
      Objection(
        "is not the machine of its profile: \($0)",
        "check that it is the right machine, then correct the profile")
    }
    found += facts["refusal"].map {
      Objection("refuses the wipe: \($0)", "do that, then run the same command again")
    }
    if let objection = node.objection(toFirmware: facts["firmware"]) { found.append(objection) }
    if file(ofHostKey: hostKey) == nil {
      found.append(
        Objection(
          "has no file with the pinned host key, or that key is not of the type ed25519",
          "run `ssh-keygen -A` on the machine and restart its sshd, then pin its ed25519 key"))
    }
    return found
  }

  /// What keeps it from starting another kernel.
  private var obstacle: Objection? {
    let medium: String = "install it from `\(imagegen: .image, node.name.value, "--format", "iso")`"
    if facts["guest"] == ["container"] {
      return Objection(
        "runs an installed system in a container, which has no kernel of its own to replace",
        "update it with `\(imagegen: .deploy)`")
    }
    if facts["guest"] == ["xen"] { return Objection("runs under Xen, where kexec does not work", medium) }
    if facts["complete"].isEmpty || facts["address"].isEmpty {
      return Objection(
        "cannot describe its disks and addresses", "install iproute2 and coreutils on it, or " + medium)
    }
    guard let processor = facts["processor"].first, processor != node.target.architecture.value.rawValue
    else {
      return nil
    }
    return Objection(
      "has an \(processor) processor, and its profile says \(node.target.architecture.value.rawValue)",
      "check that it is the right machine")
  }
}
