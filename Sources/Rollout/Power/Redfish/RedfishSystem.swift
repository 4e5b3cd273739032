internal import Diagnostics
internal import Encodings
internal import FleetModel

/// A ComputerSystem of Redfish.
struct RedfishSystem: ManagedSystem {
  let service: RedfishService
  let link: String

  func state() throws(BMCFailure) -> PowerState {
    let states: [String: PowerState] = [
      "On": .on, "Off": .off, "PoweringOn": .poweringOn, "PoweringOff": .poweringOff,
    ]
    let text: String = try service.get(link)["PowerState"]?.text ?? "none"
    guard let state = states[text] else {
      throw BMCFailure(.other, "reports an unknown power state: \(service.curl.login.quoted(text))")
    }
    return state
  }

  func send(_ signal: PowerSignal) throws(BMCFailure) {
    let types: [String] =
      switch signal {
      case .on: ["On", "ForceOn", "PushPowerButton"]
      case .shutDown: ["GracefulShutdown", "PushPowerButton"]
      case .cut: ["ForceOff"]
      case .reset: ["ForceRestart"]
      }
    guard let action = try service.get(link)["Actions"]?["#ComputerSystem.Reset"],
      let target = action["target"]?.text
    else { throw BMCFailure(.other, "has no action that switches the machine") }
    let allowed: [String] = try resetTypes(of: action)
    guard let type = types.first(where: { allowed.isEmpty || allowed.contains($0) }) else {
      var failure: BMCFailure = BMCFailure(.unsupported, "does not offer the reset type \(types[0])")
      if signal == .shutDown { failure.help = "shut the system down over ssh, or cut its power with --hard" }
      throw failure
    }
    try service.post(.object(["ResetType": .string(type)]), to: target)
  }

  /// Empty if the BMC does not say.
  private func resetTypes(of action: JSONValue) throws(BMCFailure) -> [String] {
    var values: JSONValue? = action["ResetType@Redfish.AllowableValues"]
    if values == nil, let info = action["@Redfish.ActionInfo"]?.text {
      let parameters: [JSONValue]
      do throws(BMCFailure) { parameters = try service.get(info)["Parameters"]?.elements ?? [] } catch {
        guard error.cause == .unsupported else { throw error }
        return []
      }
      values = parameters.first { $0["Name"]?.text == "ResetType" }?["AllowableValues"]
    }
    return (values?.elements ?? []).compactMap(\.text)
  }

  func bootOverride() throws(BMCFailure) -> BootOverride? {
    try RedfishBootSettings(of: self).currentOverride()
  }

  func checkBoot(from device: BootDevice) throws(BMCFailure) {
    try RedfishBootSettings(of: self).checkBoot(from: device)
  }

  func overrideBoot(_ device: BootDevice?) throws(BMCFailure) {
    try RedfishBootSettings(of: self).setOverride(to: device)
  }
}

extension RedfishSystem {
  /// The only system of the BMC that is the node's machine.
  init(proving service: RedfishService) throws(BMCFailure) {
    let login: BMCLogin = service.curl.login
    let all: [String] = try service.members(of: service.systems())
    let names: String = all.map { login.quoted(Self.name(of: $0)) }.abridged(to: 8)
    let wanted: String? = login.power.system?.value
    let candidates: [String] = all.filter { wanted == nil || Self.name(of: $0) == wanted }
    guard !all.isEmpty else { throw BMCFailure(.other, "has no systems") }
    if let wanted, candidates.isEmpty {
      throw BMCFailure(.identity, "has no system \(wanted)", help: "set `power.system` to one of: \(names)")
    }
    var own: [String] = []
    for link in candidates {
      let identity: MachineIdentity = try RedfishSystem(service: service, link: link).identity()
      if identity.verdict(on: login.node) == .same {
        own.append(link)
      } else if candidates.count == 1 {
        throw identity.objection(for: login)
      }
    }
    guard own.count == 1 else {
      throw BMCFailure(
        .identity, "has \(all.count) systems, and \(own.count) of them match the node",
        help: "check `power.address`, and set `power.system` to one of: \(names)")
    }
    self.init(service: service, link: own[0])
  }

  private static func name(of link: String) -> String { String(link.split(separator: "/").last ?? "") }

  private func identity() throws(BMCFailure) -> MachineIdentity {
    let system: RedfishAnswer = try service.get(link)
    var identity = MachineIdentity(
      uuid: system["UUID"]?.text.flatMap { SystemUUID($0) }, serials: serialNumbers(of: system))
    guard identity.verdict(on: service.curl.login.node) == .open,
      let cards = system["EthernetInterfaces"]?.link
    else { return identity }
    for member in try service.members(of: cards) {
      let card: RedfishAnswer = try service.get(member)
      for key in ["PermanentMACAddress", "MACAddress"] {
        guard let address = card[key]?.text.flatMap({ MACAddress($0) }), address.bits != 0 else { continue }
        if !identity.cards.contains(address) { identity.cards.append(address) }
      }
    }
    return identity
  }

  /// Dell has the serial number of SMBIOS in `SKU`. Others have a part number there, which must not contradict the profile.
  private func serialNumbers(of system: RedfishAnswer) -> [String] {
    let serials = [system["SerialNumber"]?.text].compactMap(\.self)
    guard let sku = system["SKU"]?.text else { return serials }
    let expected = service.curl.login.node.netboot.serial?.value
    let matchesProfile = expected.map { SerialNumber($0) == SerialNumber(sku) } ?? false
    return system.isDell || matchesProfile ? [sku] + serials : serials
  }
}

extension RedfishAnswer {
  /// Whether this system is Dell's. A rebranded one names no manufacturer.
  var isDell: Bool {
    self["Manufacturer"]?.text?.hasPrefix("Dell") == true || self["Id"]?.text == "System.Embedded.1"
  }

  /// Whether this system is managed by HPE's iLO.
  var isHPE: Bool { self["Oem"]?["Hpe"] != nil || self["Oem"]?["Hp"] != nil }
}
