internal import Diagnostics
internal import FleetAccess
internal import FleetModel

/// Finds the reasons not to install a configuration of the user's flake, before the machine is touched.
struct OwnConfigurationCheck {
  let node: Node
  let configuration: OwnConfiguration
  /// The paths on the installer for which the operator has given keys.
  let suppliedKeyFiles: [String]

  /// All reasons. There is at least one if the configuration has no details.
  var objections: [Objection] {
    guard let details = configuration.details else { return basicObjections }
    return [platformObjection(details), firmwareObjection(details)].compactMap(\.self)
      + keyObjections(details)
      + details.problems.map {
        Objection("would not start: " + terminalSafe($0), "correct that in your flake")
      }
  }

  private var basicObjections: [Objection] {
    var objections = diskObjections
    if !configuration.hasSSHD {
      objections.append(
        Objection(
          "has no sshd in its configuration, so nobody could reach the installed system",
          "set `services.openssh.enable = true;` in your flake"))
    }
    if configuration.hasGuard {
      objections.append(
        Objection(
          "imports the disks of a node that imagegen has generated",
          "install it with nixos-anywhere, because its disko script has the disk guard already"))
    }
    return objections
  }

  private var diskObjections: [Objection] {
    let wiped = configuration.wipedDisks
    guard !wiped.isEmpty else {
      return [
        Objection(
          "has no disko layout in its configuration",
          "import `disko.nixosModules.disko` in your flake, and set `disko.devices.disk`")
      ]
    }
    let listed = node.machineDisks.map(\.device.value.description)
    guard wiped.map(\.device).sorted() != listed.sorted() else { return [] }
    let unlisted = wiped.filter { !listed.contains($0.device) }
    let unused = listed.filter { device in !wiped.contains { $0.device == device } }
    let help =
      if unlisted.count == 1, unused.count == 1, unused[0].hasPrefix("/dev/disk/") {
        "if that is the same disk, change the `device` of disko's disk \(terminalSafe(unlisted[0].name)) to \"\(unused[0])\""
      } else {
        "list each of disko's devices once under `wipes`, and no other; a disk to keep belongs in neither"
      }
    let devices = wiped.map { terminalSafe($0.device) }.joined(separator: ", ")
    return [
      Objection(
        "has a disko layout that wipes \(devices), but its profile allows \(listed.joined(separator: ", "))",
        help)
    ]
  }

  private func platformObjection(_ details: OwnConfiguration.Details) -> Objection? {
    let architecture = node.target.architecture.value.rawValue
    guard details.platform != architecture + "-linux" else { return nil }
    return Objection(
      "is built for \(details.platform), but its profile describes an \(architecture) machine",
      "correct `target: {architecture: …}` in its profile, or `nixpkgs.hostPlatform` in your flake")
  }

  /// The machine is compared with the profile's firmware later, so the boot loader must start from that.
  private func firmwareObjection(_ details: OwnConfiguration.Details) -> Objection? {
    guard let firmware = node.firmware, let supported = details.firmware.first, details.firmware.count == 1,
      firmware.rawValue != supported
    else { return nil }
    return Objection(
      "has a boot loader that starts only from \(supported), but the firmware in its profile is \(firmware.rawValue)",
      "write `firmware: \(supported)` under `disk`, or change the boot loader in your flake")
  }

  private func keyObjections(_ details: OwnConfiguration.Details) -> [Objection] {
    let missing = details.keyFiles.filter { !suppliedKeyFiles.contains($0) }.map { path in
      Objection("has a disko layout that reads a key from \(path)", "add --disk-key \(path)=FILE")
    }
    guard details.needsTerminal else { return missing }
    return missing + [
      Objection(
        "has a disko layout that asks for a passphrase, which `install` cannot type",
        "let disko read it, as with `passwordFile = \"/tmp/disk.key\";`, and add --disk-key /tmp/disk.key=FILE"
      )
    ]
  }
}
