internal import DiskGuard
public import Encodings
internal import FleetModel

extension DiskHistory {
  var json: JSONValue {
    .object([
      "content": .string(content.rawValue), "installation": installation.map(JSONValue.string),
      "installationNonce": installationNonce.map(JSONValue.string),
      "bootsImage": .flag(bootsImage), "former": .strings(ifAny: former),
      "reported": reported.map { .string($0.text) },
      "formerCards": .strings(ifAny: formerCards.map { "\($0)" }),
      "orderCards": cardsByOrder.isEmpty ? nil : cardsByOrderJSON,
    ])
  }

  private var cardsByOrderJSON: JSONValue {
    JSONValue.object(cardsByOrder.map { JSONValue.Member($0.key, .strings($0.value.map(\.description))) })
      .sorted
  }

  init?(json: JSONValue) {
    guard let content = Content(rawValue: json["content"]?.text ?? Content.unknown.rawValue),
      let former = json.list("former", \.text), let cards = json.words("formerCards", MACAddress.init)
    else { return nil }
    self.init(
      content: content, installation: json["installation"]?.text,
      installationNonce: json["installationNonce"]?.text, bootsImage: json["bootsImage"] == .bool(true),
      former: former, reported: json["reported"]?.text.flatMap(DiskMark.init), formerCards: cards)
    let orders = former + [installation, installationNonce].compactMap(\.self)
    guard orders.allSatisfy(DiskMark.isOrder) else { return nil }
    for member in json["orderCards"]?.members ?? [] {
      guard let orderCards = json["orderCards"]?.words(member.key, MACAddress.init) else { return nil }
      cardsByOrder[member.key] = orderCards
    }
  }
}

extension BootOrder {
  public var json: JSONValue {
    .object([
      "nonce": .string(nonce), "armedAt": time.map(JSONValue.integer), "former": .strings(ifAny: known),
      "wipe": .strings(ifAny: terms.named.map(\.description)),
      "valid": terms.validity.map { .array([.integer($0.lowerBound), .integer($0.upperBound)]) },
      "lapses": .flag(hasChosenLifetime), "claimed": .flag(isClaimed),
      "system": system.isEmpty ? nil : .array(system.map(\.json)),
    ])
  }

  public init?(json: JSONValue) {
    let times: Range<Int> = 0..<1 << 37
    guard let nonce = json["nonce"]?.text, Self.isNonce(nonce), times.contains(json["armedAt"]?.number ?? 0),
      let known = json.list("former", \.text), known.allSatisfy(DiskMark.isOrder),
      let named = json.words("wipe", Name.init), let system = json.list("system", StoredFile.init(json:)),
      // An order whose end cannot be read must not pass for one without an end.
      let ends = json.list("valid", \.number), ends.allSatisfy(times.contains),
      json["valid"] == nil || ends.count == 2 && ends[0] <= ends[1]
    else { return nil }
    self.init(
      nonce: nonce, time: json["armedAt"]?.number, known: known.filter { !$0.hasPrefix(nonce.prefix(16)) },
      terms: WipeTerms(named: named, validity: ends.isEmpty ? nil : ends[0]...ends[1]),
      hasChosenLifetime: json["lapses"] == .bool(true), isClaimed: json["claimed"] == .bool(true),
      system: system)
  }
}

extension BootMachine {
  /// Reads history and order from a machine's members; whether they are whole, and lead to the state that it names.
  mutating func readHistory(_ json: JSONValue) -> Bool {
    guard let said = json["state"]?.text.flatMap(BootState.init) else { return false }
    guard json["disk"] != nil || json["order"] != nil else { return readFirstFormat(json, said) }
    guard let read = DiskHistory(json: json["disk"] ?? .object([:])) else { return false }
    (history, order) = (read, json["order"].flatMap(BootOrder.init(json:)))
    return state == said
  }

  /// The first format has the same members in the machine itself, and one state for both the disk and the order.
  private mutating func readFirstFormat(_ json: JSONValue, _ said: BootState) -> Bool {
    let nonce: String? = json["nonce"]?.text
    guard let read = DiskHistory(json: json),
      nonce.map({ BootOrder.isNonce($0) && said != .discover }) ?? true
    else { return false }
    (history, order) = (read, said == .armed ? BootOrder(json: json) : nil)
    if said == .installed {
      (history.content, history.installation) = (
        .installed, read.installation ?? nonce.map { String($0.prefix(16)) }
      )
    } else if let order, read.reported?.nonce == order.nonce {
      history.content = .unfinished
      self.order?.isClaimed = true
    } else if read.former.contains(where: { !$0.hasSuffix("-") }) {
      recallInstallation()
    }
    return state == said
  }

  /// For a machine of the first format that was installed before its present state. It boots what it did.
  public mutating func recallInstallation() {
    (history.content, history.bootsImage) = (.installed, order == nil)
  }
}
