internal import Diagnostics
public import FleetModel
internal import RolloutPlanning
public import SecretStore

/// `NODE=sha256//…` of a command line.
public struct BMCPin: Sendable {
  /// `NODE` or `FLEET/NODE`.
  public let node: String
  public let key: BMCKey

  /// `nil` for any other word, such as the pin of an ssh host key.
  public init?(_ word: String) {
    let parts: [Substring] = word.split(separator: "=", maxSplits: 1)
    guard parts.count == 2, let key = BMCKey(String(parts[1])) else { return nil }
    (node, self.key) = (String(parts[0]), key)
  }

  func isFor(_ other: Node) -> Bool { node == other.identity || node == other.name.value.description }
}

/// Decides which keys of BMCs are trusted: those of the store, and those that the operator confirms.
public struct BMCPinning: Sendable {
  /// A key that a node's BMC has shown.
  struct Offer {
    let login: BMCLogin
    let key: BMCKey

    var option: String { "--pin \(login.node.identity)=\(key)" }
  }

  let given: [BMCPin]
  private let isStored: Bool
  private let again: String
  private let confirm: @Sendable (String) -> Bool

  /// - Parameters:
  ///   - isStored: Whether confirmed keys are kept for later runs.
  ///   - again: The command that runs, without the pins of BMCs.
  ///   - confirm: Shows a person all new keys, and asks.
  public init(
    given: [BMCPin], isStored: Bool, again: String, confirm: @escaping @Sendable (_ listing: String) -> Bool
  ) {
    (self.given, self.isStored, self.again, self.confirm) = (given, isStored, again, confirm)
  }

  public func hasPin(for node: Node) -> Bool { given.contains { $0.isFor(node) } }

  /// The offers that are trusted. The others get findings.
  func trusted(among offers: [Offer], secrets: SecretStores, _ report: inout Report) throws(SecretError)
    -> [Offer]
  {
    var stored: [Name: BMCKeys] = [:]
    for fleet in Set(offers.map(\.login.node.fleet)) {
      stored[fleet] = try BMCKeys(of: secrets.folder(of: fleet))
    }
    var stated: [PowerControl.Endpoint: [BMCKey]] = [:]
    for login in offers.map(\.login) {
      stated[login.power.endpoint, default: []] += given.filter { $0.isFor(login.node) }.map(\.key)
    }
    var (known, confirmed, new): ([Offer], [Offer], [Offer]) = ([], [], [])
    for offer in offers {
      let pinned: BMCKey? = stored[offer.login.node.fleet]?[offer.login.power.endpoint]
      let pins: [BMCKey] = stated[offer.login.power.endpoint] ?? []
      if let other = pins.isEmpty ? pinned : pins.first(where: { $0 != offer.key }), other != offer.key {
        report.add(mismatch(offer, expected: other))
      } else if pinned == offer.key {
        known.append(offer)
      } else if pins.isEmpty {
        new.append(offer)
      } else {
        confirmed.append(offer)
      }
    }
    if new.isEmpty || confirm(listing(of: new)) {
      confirmed += new
    } else {
      report.add(unpinned(new, beside: isStored ? [] : confirmed))
    }
    for (fleet, own) in Dictionary(grouping: confirmed, by: \.login.node.fleet) where isStored {
      let keys: [PowerControl.Endpoint: BMCKey] = own.reduce(into: [:]) {
        $0[$1.login.power.endpoint] = $1.key
      }
      try BMCKeys.pin(keys, in: secrets.folder(of: fleet))
      report.merge(UncommittedFiles(of: secrets.folder(of: fleet)).report)
    }
    return known + confirmed
  }

  private func listing(of offers: [Offer]) -> String {
    let rows: [String] = offers.map {
      "  \($0.login.node.name.value)  \($0.login.power.endpoint)  \($0.key)\n"
    }
    return
      "The keys of these BMCs are not pinned.\n\(rows.joined())Whoever has such a key gets that BMC's password."
  }

  private func unpinned(_ offers: [Offer], beside others: [Offer]) -> Diagnostic {
    let names: [String] = offers.map(\.login.node.name.value.description)
    let command: String = ([again] + (others + offers).map(\.option)).joined(separator: " ")
    return Diagnostic(
      PowerRules.key, "no key is pinned for the BMC\(names.count == 1 ? "" : "s") of \(names.abridged())",
      at: nil,
      help: "compare each key with that of the BMC's certificate, then run `\(command)`",
      node: names.count == 1 ? names[0] : nil)
  }

  private func mismatch(_ offer: Offer, expected: BMCKey) -> Diagnostic {
    BMCFailure(
      .key, "has the key \(offer.key), not \(expected)",
      help:
        "check `power.address`; if that is the key of the BMC's certificate, run `\(again) \(offer.option)`"
    ).finding(about: offer.login.node)
  }
}
