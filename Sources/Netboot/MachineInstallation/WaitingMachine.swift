internal import Deployment
internal import FleetModel
internal import Host
internal import NodeConnections

/// What a machine that is about to be installed says of itself. Asking changes nothing on it.
struct WaitingMachine: Sendable {
  enum System: String {
    /// imagegen's boot image.
    case image
    /// NixOS's installer, started from that image after the disk was claimed.
    case carried
    /// Any other installer.
    case installer
    /// An installed system.
    case running
  }

  private let facts: [Substring: [String]]

  var system: System { facts["system"]?.first.flatMap(System.init) ?? .running }
  /// Whether its disk has a finished installation.
  var wasInstalled: Bool { facts["IMAGEGEN-STATE"] == ["installed"] }

  init(answer: String) {
    let pairs = answer.split(separator: "\n").map { $0.split(separator: " ", maxSplits: 1) }.filter {
      $0.count == 2
    }
    facts = Dictionary(pairs.map { ($0[0], [String($0[1])]) }, uniquingKeysWith: +)
  }

  init(_ node: Node, _ shell: NodeShell) async throws(ConnectionFailure) {
    let device = node.machineDisks.first?.device.value.description ?? ""
    let result = try await shell.run(
      Resource.waitingMachine, [device], on: node.installer, route: .fresh, seconds: 180)
    self.init(answer: String(decoding: result.output, as: UTF8.self))
  }

  /// Why the node must not be installed on this machine.
  ///
  /// - Parameter wiped: Serial numbers that the operator typed.
  func objection(to node: Node, wiped: [String], hasKexec: Bool) -> Objection? {
    let arm =
      "run `imagegen boot arm \(node.name.value) --to DIR`, and let the machine boot from the network"
    switch system {
    case .running: return Objection("runs an installed system", arm)
    case .carried: return nil
    case .installer:
      guard node.target.isNixOS else { return Objection("does not run imagegen's boot image", arm) }
      guard let serial = facts["serial"]?.first else {
        return Objection(
          "does not have the profile's disk, or the disk has no serial number", "correct `disk`, or " + arm)
      }
      if let wanted = node.machineDisks.first?.serial?.value, wanted != serial {
        return Objection(
          "has a disk with the serial number \(serial), not \(wanted)", "check that it is the right machine")
      }
      guard wiped.contains(serial) else {
        return Objection(
          "runs an installer that knows no order to wipe",
          "add --wipe with the serial number of its first disk")
      }
    case .image:
      guard facts["node"] == ["\(node.fleet)/\(node.name.value)"],
        facts["disk"] == node.machineDisks.map(\.device.value.description)
      else { return Objection("booted as another node, or with other disks than its profile has now", arm) }
      if let reasons = facts["refusal"] {
        return Objection(
          "refuses the wipe: " + reasons.joined(separator: "; "),
          "correct that, run `imagegen boot disarm` if the node is armed, " + arm)
      }
      guard facts["order"] == ["same"] else {
        return Objection("has an order that its boot server does not confirm", arm)
      }
      guard node.target.isNixOS == (facts["debian"] == nil) else {
        return Objection("was not armed for the system in its profile", arm)
      }
      guard hasKexec || !node.target.isNixOS else {
        return Objection(
          "cannot download NixOS's installer: the boot image checks no TLS certificates",
          "download the kexec tarball of nix-community/nixos-images, and add --kexec FILE")
      }
    }
    if let wanted = node.firmware, [.uefi, .bios].contains(wanted), facts["firmware"] != [wanted.rawValue] {
      return Objection(
        "did not boot with \(wanted.rawValue), which its layout is for",
        "change `firmware`, or the machine's setup")
    }
    return nil
  }
}

/// Why a node is not installed: the end of a sentence that begins with its name, and what to do.
struct Objection: Error {
  let text: String
  let help: String

  init(_ text: String, _ help: String) { (self.text, self.help) = (text, help) }
}

extension Node {
  /// Installers have no account but root, and do not know the profile's port.
  var installer: RemoteHost {
    var host = RemoteHost(self)
    host.user = "root"
    host.triesStandardPort = true
    return host
  }
}
