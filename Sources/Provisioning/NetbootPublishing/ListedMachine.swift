internal import DiskGuard
public import Encodings
internal import FleetModel
internal import NetbootEmission

/// A machine of `boot list`: a published node, or one that booted without a profile.
public struct ListedMachine: Sendable {
  private let machine: BootMachine?
  private let seen: Sighting?
  /// Seconds since 1970.
  private let now: Int
  /// The lines for its node file, if it has none.
  private var profile: [String]?

  /// The published ones first.
  static func all(in plan: BootPlan, _ sightings: [MACAddress: Sighting], now: Int) -> [ListedMachine] {
    var unknown = sightings.filter { !$0.value.isRetired }
    let known = plan.machines.map { machine in
      let own = machine.cards.compactMap { unknown.removeValue(forKey: $0.mac) }
      return ListedMachine(machine: machine, seen: own.max { $0.time < $1.time }, now: now)
    }
    let uuids: [SystemUUID] =
      known.compactMap { $0.machine?.uuid ?? $0.seen?.uuid } + unknown.values.compactMap(\.uuid)
    var met: Set<SystemUUID> = []
    let shared: Set<SystemUUID> = Set(uuids.filter { !met.insert($0).inserted })
    return known
      + unknown.values.sorted { $0.mac < $1.mac }.map {
        ListedMachine(machine: nil, seen: $0, now: now, profile: $0.profile(without: shared))
      }
  }

  private var mac: String { (seen?.mac ?? machine?.cards.first?.mac).map { "\($0)" } ?? "-" }
  private var address: String? { seen?.address.map { "\($0)" } }
  private var state: String { machine?.state.rawValue ?? "unknown" }
  private var fits: Bool? { machine == nil ? nil : seen?.fits }
  private var lastSeen: String? { seen.map { Timestamp(secondsSince1970: $0.lastHeard).text } }
  private var armedSince: String? { machine?.order?.time.map { Timestamp(secondsSince1970: $0).text } }
  /// Of its order, in seconds.
  private var age: Int? { machine?.order?.time.map { max(now - $0, 0) } }
  private var expiry: Int? { machine?.order?.terms.validity?.upperBound }
  private var named: [String] { machine?.order?.terms.named.map(\.description) ?? [] }
  /// A stage from before the order is that of an earlier installation.
  private var stage: String? {
    machine?.order == nil || seen?.time ?? 0 < machine?.order?.time ?? 0 ? nil : seen?.stage
  }
  private var leftAt: String? {
    machine?.order == nil ? nil : seen?.leftAt.map { Timestamp(secondsSince1970: $0).text }
  }

  public static let columns = [
    "MACHINE", "MAC", "STATE", "LAST SEEN", "FITS", "ARMED SINCE", "AGE", "ADDRESS",
  ]

  public var row: [String] {
    [
      machine?.identity, mac, state, lastSeen, fits.map { $0 ? "yes" : "no" }, armedSince,
      age.map(Self.rounded), address,
    ].map { $0 ?? "-" }
  }

  /// In its largest whole unit.
  private static func rounded(_ seconds: Int) -> String {
    let (size, unit) = [(86400, "d"), (3600, "h"), (60, "min")].first { seconds >= $0.0 } ?? (1, "s")
    return "\(seconds / size)\(unit)"
  }

  /// What needs more than a cell.
  public var remarks: [String] {
    let name = machine?.identity ?? mac
    var lines = [seen?.reason, stage.map { "installation: \($0)" }].compactMap { $0.map { "\(name): \($0)" } }
    if !named.isEmpty {
      lines.append("\(name): its pending installation has --wipe for \(named.joined(separator: ", "))")
    }
    if machine?.history.isInstalled == true, machine?.state != .installed {
      lines.append(
        "\(name): it is installed; `boot \(machine?.order == nil ? "installed" : "disarm")` lets it boot from its disk again"
      )
    }
    if machine?.order?.isClaimed == true {
      lines.append("\(name): it has started its installation, and stays armed until that has ended")
    } else if let expiry {
      let time: String = Timestamp(secondsSince1970: expiry).text
      lines.append(
        "\(name): its pending installation "
          + (expiry < now
            ? "expired at \(time); arm it again with --expires, or disarm it" : "expires at \(time)"))
    } else if machine?.order?.lacksExpiry == true {
      lines.append(
        "\(name): its pending installation has no expiry; it gets one day when imagegen 0.7.0 or later next changes this PXE directory"
      )
    }
    if let leftAt {
      lines.append(
        "\(name): it restarted to install at \(leftAt) and has not returned; "
          + "if it has started from its disk, let it boot from the network again")
    }
    lines += (seen?.conflicts ?? []).map {
      "\(name): another host answers for \($0), so the boot image has not taken it; free or change that address, and restart the machine"
    }
    lines += (seen?.undriven(missedBy: machine) ?? []).map {
      "\(name): the image lacks a driver or file for \($0)"
    }
    if let profile {
      let label: String = seen?.serial.map { " with the serial number \($0)" } ?? ""
      lines.append(
        "\(name): no profile has this \(seen?.product ?? "machine")\(label); check these lines and add them to a node:"
      )
      lines += profile.map { "  " + $0 }
    }
    return lines
  }

  public var json: JSONValue {
    let disks = seen?.disks.map { disk in
      JSONValue.object([
        "device": .string(disk.device), "serial": disk.serial.map(JSONValue.string),
        "bytes": .integer(disk.bytes),
      ])
    }
    return .object([
      "name": machine.map { .string($0.identity) }, "mac": .string(mac), "state": .string(state),
      "address": address.map(JSONValue.string),
      "installed": machine.map { .bool($0.history.isInstalled) },
      "lastSeen": lastSeen.map(JSONValue.string), "fits": fits.map(JSONValue.bool),
      "reason": seen?.reason.map(JSONValue.string), "armedSince": armedSince.map(JSONValue.string),
      "armedSeconds": age.map(JSONValue.integer),
      "expires": expiry.map { .string(Timestamp(secondsSince1970: $0).text) },
      "wipe": named.isEmpty ? nil : .strings(named),
      "stage": stage.map(JSONValue.string), "product": seen?.product.map(JSONValue.string),
      "memory": seen?.memory.map(JSONValue.integer), "disks": disks.map(JSONValue.array),
      "undriven": seen.map { .strings($0.undriven) }, "hostKeyHint": seen?.hostKey.map(JSONValue.string),
      "serial": seen?.serial.map(JSONValue.string), "leftAt": leftAt.map(JSONValue.string),
      "profile": profile.map { .strings($0) },
    ])
  }
}
