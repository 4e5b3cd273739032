internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// What networkd verifies once it has read a whole file.
extension Findings {
  /// By kind of netdev: a section, and the keys that it needs. Any one of those between `|` is enough.
  private static let needsOfKinds: [String: (section: String, keys: [String])] = [
    "bareudp": ("BareUDP", ["DestinationPort", "EtherType"]), "erspan": ("Tunnel", ["Remote|External"]),
    "geneve": ("GENEVE", ["Id"]), "gretap": ("Tunnel", ["Remote|External"]),
    "ip6gretap": ("Tunnel", ["Remote|External"]),
    "ip6tnl": ("Tunnel", ["Mode", "Local|Remote|External"]),
    "l2tp": ("L2TP", ["TunnelId", "PeerTunnelId", "Remote"]),
    "veth": ("Peer", ["Name"]), "vlan": ("VLAN", ["Id"]), "vti6": ("Tunnel", ["Local|Remote|External"]),
    "vxcan": ("VXCAN", ["Peer"]), "vxlan": ("VXLAN", ["VNI|Id|External"]),
    "wireguard": ("WireGuard", ["PrivateKey|PrivateKeyFile"]), "wlan": ("WLAN", ["PhysicalDevice", "Type"]),
    "xfrm": ("Xfrm", ["InterfaceId"]),
  ]

  /// The sections that describe one thing each, with the keys that they need.
  private static let needsOfSections: [String: [String]] = [
    "Address": ["Address"], "BridgeFDB": ["MACAddress"], "BridgeMDB": ["MulticastGroupAddress"],
    "DHCPServerStaticLease": ["Address", "MACAddress"], "IPv6AddressLabel": ["Label", "Prefix"],
    "IPv6Prefix": ["Prefix"], "IPv6RoutePrefix": ["Route"],
    "L2TPSession": ["Name", "SessionId", "PeerSessionId"],
    "Neighbor": ["Address", "LinkLayerAddress|MACAddress"], "NextHop": [],
    "Route": ["Destination|Gateway|Source|PreferredSource|MultiPathRoute|NextHop"], "RoutingPolicyRule": [],
    "WireGuardPeer": ["PublicKey|PublicKeyFile"],
  ]

  /// The keys of a section that must be of one address family.
  private static let ofOneFamily: [String: [String]] = [
    "Address": ["Address", "Peer"], "Route": ["Destination", "Source", "PreferredSource", "Gateway"],
    "RoutingPolicyRule": ["From", "To"], "Tunnel": ["Local", "Remote"],
    "VXLAN": ["Local", "Remote", "Group"],
  ]

  mutating func checkSections(of whole: NetworkFile) {
    let known: [String] = NetworkCatalogue.standard.sections(of: whole.format)
    // A header alone describes nothing.
    for section in whole.sections where known.contains(section.name) && !section.settings.isEmpty {
      let isSound: Bool = checkFamilies(in: section)
      guard let needs = Self.needsOfSections[section.name] else { continue }
      checkNeeds(needs, of: section, whole, subject: "this section")
      if isSound { checkRepeats(in: section, whole.format) }
      if section.name == "Route" { checkDestination(of: section) }
    }
    if whole.format == .network { checkNetwork(of: whole) }
    // Earlier versions leave this to the kernel.
    if settings.systemdVersion >= 257, let peer = whole.merged("Peer").last("Name"),
      peer.value == whole.merged("NetDev").last("Name")?.value
    {
      add(
        NetworkRules.contradiction, "both ends of the pair have this name", at: peer.valueSpan,
        help: "give the peer a name of its own")
    }
    // What a misspelt header hides is not missing.
    guard whole.format == .netdev, let kind = whole.merged("NetDev").last("Kind"),
      let (name, keys) = Self.needsOfKinds[kind.value],
      !whole.sections.contains(where: {
        $0.name != name && Suggestion.nearest(to: $0.name, in: [name]) != nil
      })
    else { return }
    checkNeeds(keys, of: whole.merged(name), whole, subject: "a netdev of Kind=\(kind.value)")
  }

  private mutating func checkNeeds(
    _ needs: [String], of section: NetworkFile.Section, _ whole: NetworkFile, subject: String
  ) {
    let known: [String: SampledKey] =
      NetworkCatalogue.standard.keys(in: section.name, of: whole.format) ?? [:]
    // An unknown key, and a value that must not be empty, have findings of their own. An empty MAC address withdraws a lease.
    let isReported: (Setting) -> Bool = { setting in
      known[setting.key]?.grammar(in: .max).map {
        setting.value.isEmpty && (!$0.shapes.contains(.empty) || setting.key == "MACAddress")
      } ?? !setting.key.hasPrefix("X-")
    }
    guard !section.settings.contains(where: isReported) else { return }
    for keys in needs.map({ $0.split(separator: "|").map(String.init) })
    where keys.allSatisfy({ section.last($0) == nil }) {
      let wanted: String = section.name == "Route" ? "Destination= or Gateway=" : keys[0] + "="
      add(
        NetworkRules.incompleteSection, "systemd-networkd ignores \(subject) without \(wanted)",
        at: section.span,
        help: "add \(wanted) to [\(section.name)]")
    }
  }

  /// Whether all addresses are of one family.
  private mutating func checkFamilies(in section: NetworkFile.Section) -> Bool {
    let keys: [String] = Self.ofOneFamily[section.name] ?? []
    var given: [Setting] = section.settings.filter { keys.contains($0.key) && $0.addressBits != nil }
    // An IPv4 route may have an IPv6 gateway (RFC 8950), and a later gateway replaces an earlier one.
    if section.name == "Route" {
      given.removeAll { $0.key == "Gateway" }
      if let gateway = section.last("Gateway"), gateway.addressBits == 32 { given.append(gateway) }
    }
    guard let first = given.first, let other = given.first(where: { $0.addressBits != first.addressBits })
    else { return true }
    let family: (Setting) -> String = { $0.addressBits == 32 ? "IPv4" : "IPv6" }
    add(
      NetworkRules.contradiction,
      "\(other.key)= is for \(family(other)), but this section is for \(family(first))",
      at: other.valueSpan,
      help: Self.needsOfSections[section.name] == nil
        ? "use addresses of one family" : "write a section [\(section.name)] for each family",
      related: [Label("\(family(first)) is used here", at: first.valueSpan)])
    return false
  }

  private mutating func checkRepeats(in section: NetworkFile.Section, _ format: NetworkFormat) {
    let known: [String: SampledKey] = NetworkCatalogue.standard.keys(in: section.name, of: format) ?? [:]
    var former: [String: Setting] = [:]
    for setting in section.settings {
      guard let first = former.updateValue(setting, forKey: setting.key), first.value != setting.value,
        !first.value.isEmpty, !setting.value.isEmpty, known[setting.key] != nil,
        !["AllowedIPs", "MultiPathRoute", "NFTSet", "Token", "Group"].contains(setting.key)
      else { continue }
      add(
        NetworkRules.repeatedKey, "this \(setting.key)= replaces the one before it in [\(section.name)]",
        at: setting.keySpan,
        help: "start another section [\(section.name)] for it, or remove one of the two lines",
        related: [Label("first set here", at: first.keySpan)])
    }
  }

  private mutating func checkDestination(of route: NetworkFile.Section) {
    guard let place = route.last("Destination"), let bits = AddressText.bits(of: place.value[...]),
      place.value.hasSuffix(bits == 32 ? ".0" : "::")
    else { return }
    let isDefault: Bool = ["0.0.0.0", "::"].contains(place.value)
    add(
      NetworkRules.hostRoute, "without a prefix, this route only leads to the address \(place.value)",
      at: place.valueSpan,
      help: "add the length of the prefix, as in \(place.value)/\(isDefault ? 0 : bits == 32 ? 24 : 64)")
  }

  private mutating func checkNetwork(of whole: NetworkFile) {
    let network: NetworkFile.Section = whole.merged("Network")
    let addresses: [Setting] = whole.addresses
    if let bond = network.last("Bond"), let address = addresses.first {
      add(
        NetworkRules.contradiction, "systemd-networkd ignores the addresses of a member of a bond",
        at: address.keySpan,
        help: "move it to the .network file of \(bond.value)",
        related: [Label("made a member here", at: bond.keySpan)])
    }
    var first: [String: Setting] = [:]
    for address in addresses
    where address.addressBits != nil && !address.value.hasPrefix("0.0.0.0") && !address.value.hasPrefix("::/")
    {
      // With a peer or another prefix it is another address.
      guard let other = first.updateValue(address, forKey: address.value),
        !whole.sections.contains(where: { $0.last("Peer") != nil })
      else { continue }
      add(
        NetworkRules.contradiction, "systemd-networkd drops this address, because it is given again",
        at: other.valueSpan,
        help: "remove one of the two", related: [Label("given again here", at: address.valueSpan)])
    }
    if network.isOn("DHCPServer"), let server = network.last("DHCPServer"),
      addresses.allSatisfy({ $0.addressBits == 128 }),
      whole.merged("DHCPServer").last("ServerAddress") == nil
    {
      add(
        NetworkRules.incompleteSection,
        "systemd-networkd does not start a DHCP server without a static IPv4 address",
        at: server.keySpan, help: "add Address= to [Network], or ServerAddress= to [DHCPServer]")
    }
    // Without any .netdev file, the project leaves them to another.
    guard let devices = set.netdevs, !devices.isEmpty else { return }
    for (key, kinds) in NetworkFile.attachments {
      let isSingle: Bool = ["BatmanAdvanced", "Bond", "Bridge", "VRF"].contains(key)
      for setting in network.all(key).suffix(isSingle ? 1 : .max)
      where !isOpen(setting.value, in: setting.file) {
        checkDevice(setting, kinds: kinds, among: devices)
      }
    }
  }

  private mutating func checkDevice(
    _ setting: Setting, kinds: [String], among devices: [String: [(kind: String, file: CompanionFile)]]
  ) {
    let isOfKind: (String) -> Bool = { kinds.contains($0) || NetworkCatalogue.standard.kinds[$0] == nil }
    let grammar: SampledGrammar? = NetworkCatalogue.standard.keys(in: "Network", of: .network)?[setting.key]?
      .grammar(in: settings.systemdVersion)
    for name in setting.value.split(separator: " ").map(String.init)
    where grammar?.flaw(in: setting.value) == nil
      && devices[name]?.contains(where: { isOfKind($0.kind) }) != true
    {
      guard let other = devices[name]?.first else {
        if settings.isInOtherText("Name=" + name) { continue }
        let others: [String] = devices.filter { $0.value.contains { isOfKind($0.kind) } }.keys.sorted()
        let meant: String? =
          name == setting.value ? Suggestion.nearest(to: name, in: others.prefix(4096)) : nil
        add(
          NetworkRules.missingDevice, "no .netdev file creates \(name.quoted)", at: setting.valueSpan,
          help: "create one with Name=\(name) and Kind=\(kinds[0])", meant: meant)
        continue
      }
      add(
        NetworkRules.missingDevice, "\(name) is of Kind=\(other.kind), which \(setting.key)= does not take",
        at: setting.valueSpan,
        help: NetworkFile.attachments.first { $0.value.contains(other.kind) }.map {
          "write \($0.key)=\(name)"
        }
          ?? "remove the line: such a netdev is not attached to an interface")
    }
  }
}
