import Artifacts
import Bundles
import Diagnostics
import Digests
import FleetModel
import NodeUnits

/// The files with which a release takes part in its distribution: apt, logins, and the tasks before a rollout.
extension SystemFiles {
  /// The repositories. And nothing but a rollout may upgrade or restart a service: only that keeps its group's majority.
  var aptFiles: [File] {
    guard node.target.hasApt else { return [] }
    let services: [Service] = node.services.filter {
      !$0.isFilesOnly
        && (!$0.packages.isEmpty
          || $0.existingUnit.map { BundleManifest.HostChanges.awaitsUpgrade($0.value) } == true)
    }
    let origin: Origin = services.flatMap(\.packages).first?.origin ?? .standard("packages")
    let packages: [String] = Set(services.flatMap(\.packages).map(\.value)).sorted()
    let meaning: ChangeMeaning = ChangeMeaning(
      .content, "leaves the packages of services to `imagegen upgrade`")
    return node.repositories.map {
      File(
        path: $0.path, lines: $0.lines, origin: $0.url.origin,
        meaning: ChangeMeaning(.content, "changes where apt finds packages"))
    } + [
      File(
        path: "/etc/apt/apt.conf.d/52imagegen",
        lines: packages.map(BundleManifest.HostChanges.exemption),
        origin: origin, meaning: meaning),
      File(
        path: "/etc/needrestart/conf.d/imagegen.conf",
        lines: sparedUnits(beside: services).map {
          "$nrconf{override_rc}{'^' . quotemeta('\($0)') . '$'} = 0;"
        },
        origin: origin,
        meaning: ChangeMeaning(.content, "leaves restarts after a library's update to `imagegen upgrade`")),
    ]
  }

  /// What needrestart must not restart. A job would start its work again.
  private func sparedUnits(beside packaged: [Service]) -> [String] {
    let names: Set<Name> = votingServices.union(packaged.map(\.name.value))
    return node.services.flatMap { service -> [String] in
      let isSpared: Bool = names.contains(service.name.value) || service.existingUnit == nil
      let jobs: [ServiceTask] = service.tasks.filter { $0.schedule != nil }
      return (isSpared ? service.startedUnits : []) + jobs.map { service.unitName(of: $0) + ".service" }
    }
  }

  /// With all that they require, because systemd passes a restart on.
  private var votingServices: Set<Name> {
    let names: [Name] = node.memberships.filter(\.votes).map(\.group.service.value)
    return Set(names + names.flatMap(node.requirements(of:)))
  }

  /// The keys are root's files, so a rollback takes them back and no user can keep one.
  var loginFiles: [File] {
    let logins: [Admin] = node.logins
    let password: ConsolePassword? = node.target.isNixOS ? nil : node.access.consolePassword
    guard let origin = logins.first.map({ $0.keys.first?.origin ?? $0.name.origin }) ?? password?.origin
    else {
      return []
    }
    let (admins, keys): ([Sourced<AccountName>], String) = (
      node.access.admins.map(\.name), BundleManifest.HostChanges.keyDirectory
    )
    let keyLines: [String] = [
      "Match User " + logins.map(\.name.value.description).joined(separator: ","),
      "  AuthorizedKeysFile .ssh/authorized_keys .ssh/authorized_keys2 \(keys)/%u",
    ]
    // PermitRootLogin would replace a host's `no` as well.
    let passwordLines: [String] = [
      "Match User root", "  PasswordAuthentication no", "  KbdInteractiveAuthentication no",
    ]
    return logins.map {
      File(
        path: "\(keys)/\($0.name.value)", lines: $0.keys.map(\.value),
        origin: $0.keys.first?.origin ?? origin,
        meaning: ChangeMeaning(.port, "changes who can log in as \($0.name.value)"))
    } + [
      File(
        path: "/" + BundleManifest.HostChanges.sshSettings,
        lines: (logins.isEmpty ? [] : keyLines) + (password == nil ? [] : passwordLines),
        origin: origin,
        meaning: ChangeMeaning(.port, "changes who can log in").reloading(BundleManifest.HostChanges.sshUnit)),
      File(
        path: "/etc/imagegen/users",
        lines: node.access.users.map {
          "\($0.name.value):\($0.userID?.value.description ?? ""):\($0.groupNames.joined(separator: ","))"
        },
        origin: node.access.users.first?.name.origin ?? origin,
        meaning: ChangeMeaning(.port, "changes the accounts or groups of users")),
      File(
        path: "/etc/sysusers.d/imagegen-admins.conf",
        lines: admins.map { "u \($0.value) - \"\($0.value)\" /home/\($0.value) /bin/bash" },
        origin: admins.first?.origin ?? origin, meaning: ChangeMeaning(.content, "creates accounts")),
      File(
        path: "/" + BundleManifest.HostChanges.sudoSettings,
        lines: admins.map { "\($0.value) ALL=(ALL:ALL) NOPASSWD: ALL" },
        origin: admins.first?.origin ?? origin, meaning: ChangeMeaning(.port, "changes who can become root"),
        mode: 0o440),
    ]
  }

  /// A digest of each such task and of its service's programs. A rollout runs the task if no node has this file yet.
  /// A NixOS system gets its own from Nix, which also knows the programs of flake inputs.
  var stamps: [File] {
    guard !node.target.isNixOS else { return [] }
    return node.services.flatMap { service in
      service.tasks.filter { $0.trigger == .beforeRollout }.map { task in
        File(
          path: "/" + service.stamp(of: task), lines: [service.inputDigest(of: task).description],
          origin: task.span.map(Origin.profile) ?? service.name.origin,
          meaning: ChangeMeaning(
            .restart,
            "runs \(task.isOneWay ? "the one-way " : "")task \(service.name.value).\(task.name) before the rollout"
          ), mattersWhenRemoved: false)
      }
    }
  }
}
