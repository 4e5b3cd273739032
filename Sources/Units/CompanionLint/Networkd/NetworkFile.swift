internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// A file of networkd with its drop-ins, all of whose settings are known.
struct NetworkFile {
  /// A header and the settings below it. Each `[Address]` or `[Route]` is a thing of its own.
  struct Section {
    let name: String
    let span: Span
    var settings: [Setting] = []

    /// The setting that counts of a key with one value.
    func last(_ key: String) -> Setting? {
      settings.last { $0.key == key }.flatMap { $0.value.isEmpty ? nil : $0 }
    }

    /// The settings of a list since the last empty one.
    func all(_ key: String) -> [Setting] {
      let own: [Setting] = settings.filter { $0.key == key }
      return Array(own[(own.lastIndex { $0.value.isEmpty }.map { $0 + 1 } ?? 0)...])
    }

    func isOn(_ key: String) -> Bool { last(key).flatMap { ValueReading.boolean($0.value) } == true }
  }

  /// By key of [Network]: the kinds of netdev that it may name.
  static let attachments: [String: [String]] = [
    "BatmanAdvanced": ["batadv"], "Bond": ["bond"], "Bridge": ["bridge"], "IPVLAN": ["ipvlan"],
    "IPVTAP": ["ipvtap"],
    "IPoIB": ["ipoib"], "MACVLAN": ["macvlan"], "MACVTAP": ["macvtap"], "MACsec": ["macsec"],
    "VLAN": ["vlan"],
    "VRF": ["vrf"], "VXLAN": ["vxlan"], "Xfrm": ["xfrm"],
    "Tunnel": NetworkCatalogue.standard.kinds.filter { $0.value.contains("Tunnel") }.keys.sorted(),
  ]

  let file: CompanionFile
  let format: NetworkFormat
  let sections: [Section]

  init?(_ file: CompanionFile, among set: CompanionSet) {
    let parts: [CompanionFile] = set.parts(of: file)
    guard case .networkd(let format) = file.kind, parts.allSatisfy(\.isComplete) else { return nil }
    (self.file, self.format) = (file, format)
    sections = parts.flatMap { part in
      var own: [Section] = part.text.sections.map { Section(name: $0.name, span: part.text.span($0.text)) }
      for setting in part.settings {
        if let index = setting.line.section { own[index].settings.append(setting) }
      }
      return own
    }
  }

  /// All sections of a name as one, as networkd reads `[Network]` or `[Match]`.
  func merged(_ name: String) -> Section {
    let own: [Section] = sections.filter { $0.name == name }
    return Section(
      name: name, span: own.first?.span ?? file.span(of: "NetDev"), settings: own.flatMap(\.settings))
  }

  /// The static addresses of a .network file.
  var addresses: [Setting] {
    merged("Network").all("Address")
      + sections.filter { $0.name == "Address" }.compactMap { $0.last("Address") }
  }
}

extension Setting {
  /// 32 or 128 for an address, with or without its prefix.
  var addressBits: Int? {
    ["_dhcp4": 32, "_dhcp": 32, "_ipv6ra": 128][value] ?? AddressText.bits(of: value.prefix { $0 != "/" })
  }
}
