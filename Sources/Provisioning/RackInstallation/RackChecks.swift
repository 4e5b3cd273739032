internal import Building
internal import Deployment
internal import Diagnostics
internal import FleetAccess
internal import FleetModel
internal import Host
internal import MachineInstallation
internal import NetbootEmission
internal import NetbootPublishing
internal import Power

/// All that can be known to fail before a machine is switched.
extension Rack {
  /// Also builds the systems, so that arming takes seconds.
  func check(_ machines: [RackMachine]) async throws(CommandFailure) -> Report {
    let wiped: [RackMachine] = machines.filter(\.isWiped)
    var report: Report = Report()
    // Later voters are asked for in their turn, when those before them are ready.
    let later: [Name] = waves(of: machines).joined().filter(goesAlone).dropFirst().map(\.name)
    for machine in wiped {
      var found: Objection? = obstacle(for: machine) ?? objection(toVoter: machine, among: wiped)
      if found == nil, !later.contains(machine.name) { found = try await objection(toLosing: machine) }
      if let found { report.add(found.finding(NetbootRules.installRefused, about: machine.name)) }
    }
    report.merge(await wiped.compactMap(\.bmc).checkBoot(from: .network))
    if !report.hasErrors { report.merge(try await checkClusterRecovery(afterWiping: wiped)) }
    guard !report.hasErrors else { return report }
    report.merge(try await checkNixOS(machines.filter { $0.isWiped || $0.work == .follow }))
    guard !report.hasErrors, !wiped.isEmpty else { return report }
    request.tell("preparing the boot images and the systems")
    let rehearsal: Publication = try await publish(wiped) {
      ($0.isArming, $0.isTrial, $0.interrupted) = (
        true, request.isTrial, fleet.groups.keys.map(\.description)
      )
      $0.confirm = { _ in false }
    }
    report.merge(rehearsal.report)
    for note in rehearsal.notes { request.tell("note: " + note) }
    let manual: [String] = rehearsal.armed.filter { !$0.installsItself && !$0.isNixOS }.map(\.name)
    for name in wiped.filter({ manual.contains($0.node.identity) }).map(\.name) {
      let objection: Objection = Objection(
        "has a system that imagegen cannot install", "follow the warning about it, or add --without \(name)")
      report.add(objection.finding(NetbootRules.installRefused, about: name))
    }
    return report
  }

  private func obstacle(for machine: RackMachine) -> Objection? {
    let byHand: String =
      "add --without \(machine.name), and arm it with `\(imagegen: .bootArm, machine.name, "--to", root)`"
    guard !machine.node.machineDisks.isEmpty else {
      return Objection("has no disk in its profile", "add `disk`, or --without \(machine.name)")
    }
    guard machine.node.outputs.contains(.netboot) else {
      let edit = fleet.hasOwnFlake ? "add its `mac`" : "set `outputs+: [netboot]`"
      return Objection("does not boot from the network", "\(edit), or add --without \(machine.name)")
    }
    if case .nixos = machine.node.netboot.image?.value {
      return Objection("boots an image of Nix, which does not report whether the hardware matches", byHand)
    }
    guard machine.found.machine?.unified.isEmpty != false || request.publishing.usesGRUB else {
      return Objection("boots a unified image, which has to be signed for each installation", byHand)
    }
    do throws(Objection) { try shell.checkSecrets(of: machine.node) } catch { return error }
    return nil
  }

  private func objection(toVoter machine: RackMachine, among wiped: [RackMachine]) -> Objection? {
    for group in groups(of: machine.name).subtracting(request.interrupted).sorted() where machine.losesSystem
    {
      let others: Bool = wiped.contains {
        $0.name != machine.name && $0.losesSystem && groups(of: $0.name).contains(group)
      }
      if others, !fleet.formed.value {
        return Objection(
          "would be wiped with other installed voters of \(group), which would lose its data",
          "set `formed: true` in fleet.yaml to replace them one at a time; to discard the data, add --interrupt \(group)"
        )
      }
      let joins = fleet.groups[group].map(machine.hasJoinStep) ?? false
      if joins, fleet.formed.value, machine.condition?.isServing == true {
        return Objection(
          "is still a member of \(group), and could not join it again without its data",
          "run `\(imagegen: .remove, machine.node.identity)`, and then install this node alone")
      }
    }
    return nil
  }

  private func checkNixOS(_ machines: [RackMachine]) async throws(CommandFailure) -> Report {
    let systems: [Name] = machines.filter(\.node.target.isNixOS).map(\.name)
    guard let first = systems.first else { return Report() }
    guard request.kexec != nil else {
      var report: Report = Report()
      report.add(Objection.noKexec.finding(NetbootRules.installRefused, about: first))
      return report
    }
    guard HostProgram.find("nixos-anywhere") != nil else { throw ArmedInstallation.noNixosAnywhere }
    if let ownSystems = request.ownSystems {
      let report = await ownSystems.check(machines.map(\.node), tell: request.tell)
      return report.hasErrors || request.isTrial ? report : await ownSystems.build(tell: request.tell)
    }
    let flake: GeneratedFlake = GeneratedFlake(fleet, outputDirectory: request.settings.out)
    var report: Report = await flake.checkSystems(beforeInstalling: systems)
    if let warning = flake.unpinnedInputsWarning { report.add(warning) }
    return report
  }
}
