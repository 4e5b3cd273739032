internal import Diagnostics
internal import FleetAccess
package import FleetModel
internal import Host
internal import NodeConnections
internal import PortableInstaller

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

  private let facts: MachineFacts

  var system: System { facts["system"].first.flatMap(System.init) ?? .running }
  /// Whether its disk has a finished installation.
  var wasInstalled: Bool { facts["IMAGEGEN-STATE"] == ["installed"] }

  /// The disks that its order names.
  var ordered: [Name] { facts["ordered"].compactMap(Name.init) }

  /// Whether the boot image came from a boot server.
  var hasServer: Bool { facts["source"].isEmpty }
  /// Of its first disk, in any other installer.
  var serial: String? { facts["serial"].first }
  /// Whether a Debian node would have to bring its own installer. One that ssh has brought is started anew, for what the
  /// profile says now.
  var needsInstaller: Bool {
    system == .running || system == .installer || facts["source"] == [InstallOrder.Source.ssh.rawValue]
  }

  /// - Parameter named: The devices that `--wipe` names, each on a line.
  init(_ node: Node, named: String, on host: RemoteHost, _ shell: NodeShell) async throws(ConnectionFailure) {
    let device = node.machineDisks.first?.device.value.description ?? ""
    let result = try await shell.run(
      Resource.waitingMachine, [device, named], on: host, route: .fresh, seconds: 180)
    facts = MachineFacts(result.output)
  }

  /// Why the node must not be installed on this machine.
  ///
  /// - Parameter wiped: Serial numbers that the operator typed.
  func objection(to node: Node, wiped: [String], hasKexec: Bool) -> Objection? {
    let arm: String =
      hasServer
      ? "run `\(imagegen: .bootArm, node.name.value, "--to", "DIR")`, and let the machine boot from the network"
      : "run `\(imagegen: .image, node.name.value, "--format", "iso")`, and let the machine boot the new image"
    switch system {
    case .running: return Objection("runs an installed system", arm)
    case .carried: return nil
    case .installer:
      guard let serial else {
        return Objection(
          "does not have the profile's disk, or the disk has no serial number", "correct `disk`, or " + arm)
      }
      if let wanted = node.machineDisks.first?.serial?.value, wanted != serial {
        return Objection(
          "has a disk with the serial number \(serial), not \(wanted)", "check that it is the right machine")
      }
      guard wiped.contains(serial) else {
        return Objection(
          "runs an installer that is not armed",
          "add --wipe with the serial number of its first disk")
      }
    case .image:
      guard facts["node"] == ["\(node.fleet)/\(node.name.value)"],
        facts["disk"] == node.machineDisks.map(\.device.value.description)
      else { return Objection("booted as another node, or with other disks than its profile has now", arm) }
      if case let reasons = facts["refusal"], !reasons.isEmpty {
        return Objection(
          "refuses the wipe: " + reasons.joined(separator: "; "),
          "correct that, " + (hasServer ? "run `\(imagegen: .bootDisarm)` if the node is armed, " : "") + arm)
      }
      guard facts["order"] == ["same"] else {
        return Objection("has a pending installation that its boot server does not confirm", arm)
      }
      guard node.installMethod == (facts["debian"].isEmpty ? .nixosAnywhere : .ownInstaller) else {
        return Objection("was not armed for the system in its profile", arm)
      }
      guard hasKexec || node.installMethod != .nixosAnywhere else {
        return .noKexec
      }
    }
    return node.objection(toFirmware: facts["firmware"])
  }
}

extension HostProgram.Result {
  /// The end of what a program has said on its standard error, in one line.
  var lastErrors: String {
    String(decoding: errors.suffix(4096), as: UTF8.self).split(whereSeparator: \.isNewline).suffix(4)
      .joined(separator: "; ")
  }
}

extension Node {
  /// - Parameter booted: What a machine says that it has booted with.
  package func objection(toFirmware booted: [String]) -> Objection? {
    guard let firmware, [.uefi, .bios].contains(firmware), booted != [firmware.rawValue] else { return nil }
    return Objection(
      "did not boot with \(firmware.rawValue), which its layout is for",
      "change `firmware`, or the machine's setup")
  }

  /// Installers have no account but root, and do not know the profile's port.
  var installer: RemoteHost {
    var host = RemoteHost(installing: self)
    host.user = "root"
    host.triesStandardPort = true
    return host
  }
}
