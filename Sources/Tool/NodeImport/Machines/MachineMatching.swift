internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import NetbootEmission
internal import Profiles

/// Says which node a reported machine is.
struct MachineMatching {
  /// What a machine is known by, in the form of its report.
  private enum Mark: Hashable {
    case card(MACAddress)
    case serial(SerialNumber)
    case uuid(SystemUUID)

    init?(serial: String?) {
      // The boot image reports a plus sign as an underscore.
      guard let number = serial.map({ SerialNumber($0.replacing("+", with: "_")) }), !number.isPlaceholder
      else { return nil }
      self = .serial(number)
    }

    init?(uuid: SystemUUID?) {
      guard let uuid, !Netboot.stockIdentities.contains(uuid.description) else { return nil }
      self = .uuid(min(uuid, uuid.swapped))
    }
  }

  private var nodes: [Mark: [NodeText]] = [:]
  private var machines: [Mark: [Sighting]] = [:]

  init(_ texts: [NodeText], _ sightings: [Sighting]) {
    for text in texts {
      for mark in Self.cards(of: text) + Self.numbers(of: text).compactMap({ $0 }) {
        nodes[mark, default: []].append(text)
      }
    }
    for seen in sightings {
      for mark in [.card(seen.mac)] + Self.numbers(of: seen).compactMap({ $0 }) {
        machines[mark, default: []].append(seen)
      }
    }
  }

  private static func cards(of text: NodeText) -> [Mark] {
    (text.words(at: NodeKey.mac.path)?.value ?? []).compactMap { MACAddress($0).map(Mark.card) }
  }

  private static func numbers(of text: NodeText) -> [Mark?] {
    [Mark(serial: text[.serial]), Mark(uuid: text[.uuid].flatMap { SystemUUID($0) })]
  }

  private static func numbers(of seen: Sighting) -> [Mark?] {
    [Mark(serial: seen.serial), Mark(uuid: seen.uuid)]
  }

  enum Match {
    case node(NodeText)
    /// It is a further card of a machine that has reported through its node's card too.
    case furtherCard
    case unknown
  }

  func match(_ seen: Sighting) throws(Diagnostic) -> Match {
    let marks: [Mark] = [.card(seen.mac)] + Self.numbers(of: seen).compactMap { $0 }
    let twins: [Sighting] = twins(of: seen)
    if nodes[marks[0]] == nil, twins.contains(where: { nodes[.card($0.mac)] != nil }) { return .furtherCard }
    guard let mark = marks.first(where: { nodes[$0] != nil }), let text = nodes[mark]?.first else {
      return .unknown
    }
    // A number that several machines have says nothing against the card.
    let owners: Set<Name> = Set(
      marks.filter { $0 == mark || machines[$0]?.count == 1 }.flatMap { nodes[$0] ?? [] }.map(\.name))
    guard owners.count == 1 else {
      throw text.unclearMachineFinding(
        for: seen,
        "its MAC address, serial number and UUID belong to several nodes: "
          + owners.sorted().map(\.description).abridged(), help: "correct `mac` or `netboot` in their files")
    }
    if let all = machines[mark], all.count > 1 {
      // The operator has chosen among them.
      if Self.cards(of: text).contains(where: { machines[$0] != nil }) { return .unknown }
      throw text.unclearMachineFinding(
        for: seen,
        "several MAC addresses have reported the serial number or UUID of \(text.name): "
          + all.lazy.map { "\($0.mac)" }.abridged(), help: "add the right one as `mac` to \(text.path)")
    }
    for (key, (own, reported)) in zip(
      [NodeKey.serial, .uuid], zip(Self.numbers(of: text), Self.numbers(of: seen)))
    where own != nil && reported != nil && own != reported {
      throw ValueSource.machine(seen.mac).finding(
        ImportRules.contradiction, "it matches \(text.name), but reports another \(key)",
        against: text.words(at: key.path)?.span,
        help: "compare the profile with the label on the machine, and correct it")
    }
    return .node(text)
  }

  /// The other reports of what seems to be the same machine. No machine has more than 64 cards.
  func twins(of seen: Sighting) -> [Sighting] {
    let numbers: [Mark?] = Self.numbers(of: seen)
    let similar: [Sighting] = numbers.compactMap { $0 }.first.flatMap { machines[$0] } ?? []
    return similar.prefix(64).filter {
      $0.mac != seen.mac && Self.numbers(of: $0) == numbers
        && Set($0.disks.map(\.serial)) == Set(seen.disks.map(\.serial))
    }
  }

  /// The serial number and the UUID for a new node, as far as only this machine has them.
  func identity(of seen: Sighting) -> [NodeValue] {
    let words: [(NodeKey, String?)] = [(.serial, seen.serial), (.uuid, seen.uuid?.description)]
    return zip(words, Self.numbers(of: seen)).compactMap { entry, mark in
      // An underscore may stand for any sign, and the machine would then not fit its profile.
      guard let word = entry.1, let mark, machines[mark]?.count == 1, entry.0.accepts(word),
        !word.contains("_")
      else { return nil }
      return NodeValue(key: entry.0, words: [word], source: .machine(seen.mac))
    }
  }
}

extension NodeText {
  subscript(key: NodeKey) -> String? { words(at: key.path)?.value.first }

  /// Returns an error about a machine's report, which points into the node's file if that exists.
  func unclearMachineFinding(for sighting: Sighting, _ message: String, help: String) -> Diagnostic {
    var finding = ValueSource.machine(sighting.mac).finding(ImportRules.unclearMachine, message, help: help)
    if former != nil { finding.span = words(at: ["node"])?.span }
    return finding
  }
}
