internal import Encodings
internal import FleetModel

/// What an operator adds to the site's own DHCP server for `--dhcp external`.
///
/// The lines match only the published cards, so every other machine keeps the site's boot file.
public struct SiteDHCPLines: Equatable, Sendable {
  /// Where a generation has the lines for each server.
  public static let dnsmasqPath: String = "dhcp/site-dnsmasq.conf"
  public static let keaPath: String = "dhcp/site-kea.json"

  /// The machines that get one boot file from their firmware's request.
  private struct Offer: Equatable {
    let name: String
    /// The architecture codes of option 93.
    let codes: [Int]
    let file: String
    /// Whether it is only for the machines that boot GRUB, or only for the others. With `nil`, it is for both.
    var usesGRUB: Bool?
  }

  private let server: IPAddress
  private let cards: [MACAddress]
  private let grubCards: [MACAddress]
  private let offers: [Offer]

  /// Returns `nil` for a plan with another DHCP mode.
  public init?(for plan: BootPlan) {
    guard plan.dhcp == .external, let server = plan.serverAddress else { return nil }
    let grubCards = plan.machines.filter(\.bootsByGRUB).flatMap(\.cards).map(\.mac).sorted()
    self.server = server
    self.grubCards = grubCards
    cards = plan.machines.flatMap(\.cards).map(\.mac).sorted()
    offers = DHCPFiles.kinds.filter { !$0.isHTTP && plan.loaders[$0.loader] != nil }.flatMap { kind in
      guard kind.tag == "x64", !grubCards.isEmpty else {
        return [Offer(name: kind.tag, codes: kind.codes, file: kind.loader)]
      }
      return [
        Offer(name: kind.tag, codes: kind.codes, file: kind.loader, usesGRUB: false),
        Offer(name: "shim", codes: kind.codes, file: GRUBTree.shim, usesGRUB: true),
      ]
    }
  }

  /// Lines for the end of dnsmasq's configuration, which uses the last `dhcp-boot` that matches.
  public var dnsmasq: String {
    var lines = cards.map { "dhcp-mac=set:imagegen,\($0)" }
    lines += grubCards.map { "dhcp-mac=set:imagegen-grub,\($0)" }
    lines += [
      "dhcp-userclass=set:imagegen-ipxe,iPXE", "dhcp-match=set:imagegen-ipxe,175",
      "dhcp-boot=tag:imagegen,tag:imagegen-ipxe,\(BootTree.firstScript),,\(server)",
    ]
    for offer in offers {
      let loaderTag = offer.usesGRUB.map { $0 ? "tag:imagegen-grub," : "tag:!imagegen-grub," } ?? ""
      lines += offer.codes.map { "dhcp-match=set:imagegen-\(offer.name),option:client-arch,\($0)" }
      lines.append(
        "dhcp-boot=tag:imagegen,tag:!imagegen-ipxe,\(loaderTag)tag:imagegen-\(offer.name),\(offer.file),,\(server)"
      )
    }
    return lines.map { $0 + "\n" }.joined()
  }

  /// Entries for the beginning of Kea's `client-classes`, which uses the first class that names a boot file.
  public var kea: String {
    var classes = [Self.keaClass("imagegen", matching: cards)]
    if !grubCards.isEmpty { classes.append(Self.keaClass("imagegen-grub", matching: grubCards)) }
    let isIPXE = "(substring(option[77].hex,0,4) == 'iPXE' or option[175].exists)"
    classes.append(keaClass("imagegen-ipxe", tests: [isIPXE], file: BootTree.firstScript))
    for offer in offers {
      let architectures = offer.codes.map { "substring(option[93].hex,0,2) == 0x000" + String($0, radix: 16) }
      var tests = ["not member('imagegen-ipxe')", "(\(architectures.joined(separator: " or ")))"]
      if let usesGRUB = offer.usesGRUB { tests.append((usesGRUB ? "" : "not ") + "member('imagegen-grub')") }
      classes.append(keaClass("imagegen-" + offer.name, tests: tests, file: offer.file))
    }
    let entries = classes.map { "  " + String(decoding: $0.compact, as: UTF8.self) }
    return "[\n" + entries.joined(separator: ",\n") + "\n]\n"
  }

  private static func keaClass(_ name: String, matching cards: [MACAddress]) -> JSONValue {
    let tests = cards.map { "pkt4.mac == 0x" + $0.description.filter { $0 != ":" } }
    // A class without a test has no members.
    let test = tests.isEmpty ? nil : tests.joined(separator: " or ")
    return .object(["name": .string(name), "test": test.map(JSONValue.string)])
  }

  /// Firmware prefers option 67 to the field of the same meaning, so the class overrides a global option too.
  private func keaClass(_ name: String, tests: [String], file: String) -> JSONValue {
    .object([
      "name": .string(name), "test": .string((["member('imagegen')"] + tests).joined(separator: " and ")),
      "next-server": .string("\(server)"), "boot-file-name": .string(file),
      "option-data": .array([.object(["name": .string("boot-file-name"), "data": .string(file)])]),
    ])
  }
}
