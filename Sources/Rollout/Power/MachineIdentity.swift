internal import FleetModel

/// What a BMC reports of a machine, without the placeholders that many machines share.
struct MachineIdentity {
  enum Verdict {
    case same, other
    /// Nothing matches, and nothing contradicts.
    case open
  }

  /// The likeliest byte order first.
  private var uuids: [SystemUUID] = []
  private let serials: [String]
  var cards: [MACAddress] = []

  /// - Parameter serials: Each field that may have the serial number of SMBIOS.
  init(uuid: SystemUUID?, serials: [String]) {
    self.serials = serials.map(\.trimmed).filter { !SerialNumber($0).isPlaceholder }
    guard let uuid else { return }
    let orders: [SystemUUID] = [uuid, uuid.swapped]
    if orders.contains(where: { Netboot.stockIdentities.contains($0.description) }) { return }
    uuids = orders + orders.compactMap(\.reversed)
  }

  func verdict(on node: Node) -> Verdict {
    var matches: [Bool] = []
    if let uuid = node.netboot.uuid?.value, !uuids.isEmpty { matches.append(uuids.contains(uuid)) }
    if let serial = node.netboot.serial?.value, !serials.isEmpty {
      matches.append(serials.contains { SerialNumber($0) == SerialNumber(serial) })
    }
    if matches.contains(false) { return .other }
    // A BMC may know only the cards on the board, so other cards do not contradict.
    return !matches.isEmpty || node.macAddresses.contains { cards.contains($0.value) } ? .same : .open
  }

  /// Why it is not taken for the node's machine.
  func objection(for login: BMCLogin) -> BMCFailure {
    let node: Node = login.node
    let serial: String? = serials.first.map { login.quoted($0) }
    let reported: String = Self.text(uuids.first, serial, cards)
    let stated: String = Self.text(
      node.netboot.uuid?.value, node.netboot.serial?.value, node.macAddresses.map(\.value))
    let facts: String = "it reports \(reported), and the profile has \(stated)"
    guard verdict(on: node) == .open else {
      return BMCFailure(
        .identity, "has another machine: \(facts)",
        help: "correct `power.address`; if the machine or its board was replaced, correct `netboot`")
    }
    let line: String? =
      serial.flatMap { text in
        text.allSatisfy { $0.isLetter || $0.isNumber || " ._+-".contains($0) } ? "serial: \"\(text)\"" : nil
      } ?? uuids.first.map { "uuid: \($0)" }
    let addition: String? = line.map { "netboot: {\($0)}" } ?? cards.first.map { "mac: \"\($0)\"" }
    return BMCFailure(
      .identity, "does not prove to have that node's machine: \(facts)",
      help: addition.map { "check `power.address`; if that is the right machine, add `\($0)` to the node" }
        ?? "give the machine a serial number with its maker's tools, or try the other `power.protocol`")
  }

  private static func text(_ uuid: SystemUUID?, _ serial: String?, _ cards: [MACAddress]) -> String {
    var parts: [String] = []
    if let uuid { parts.append("UUID \(uuid)") }
    if let serial { parts.append("serial number \(serial)") }
    parts += cards.prefix(2).map { "MAC address \($0)" }
    return parts.isEmpty ? "no UUID, serial number or MAC address" : parts.joined(separator: ", ")
  }
}

extension SystemUUID {
  /// - Parameter bytes: Two hexadecimal digits each.
  init?(bytes: [String]) {
    let parts: [String] = bytes.enumerated().map { ([4, 6, 8, 10].contains($0) ? "-" : "") + $1 }
    self.init(parts.joined())
  }

  /// With its last byte first, as the IPMI specification has it.
  fileprivate var reversed: SystemUUID? {
    let digits: [Character] = Array(description.replacing("-", with: ""))
    return SystemUUID(bytes: stride(from: 30, through: 0, by: -2).map { String(digits[$0...($0 + 1)]) })
  }
}
