internal import Diagnostics
internal import SystemdUnits
internal import UnitLint

/// What the files of networkd in one directory do to each other.
extension Findings {
  /// Each file is compared with so many others, which is more than a host has.
  private static let mostFiles: Int = 256

  /// - Parameter networks: In the order of their names.
  mutating func compare(networks: [NetworkFile]) {
    // A template gets its name when it is installed.
    let named: [NetworkFile] = networks.filter { !$0.file.isBuilt && !$0.file.isTemplate }
    var hidden: Set<SourceID> = []
    for format in NetworkFormat.allCases {
      let files: [(file: NetworkFile, match: Match)] = named.filter { $0.format == format }.prefix(
        Self.mostFiles
      )
      .map { ($0, Match($0)) }
      for (index, (whole, match)) in files.enumerated() {
        guard
          let first = files[..<index].first(where: {
            $0.file.file.name != whole.file.name && $0.match.covers(match)
          })
        else { continue }
        hidden.insert(whole.file.source)
        let (section, other) = (format == .netdev ? "NetDev" : "Match", first.file.file)
        add(
          NetworkRules.hiddenFile,
          "this file never applies: \(other.name) comes first, and "
            + (format == .netdev ? "creates an interface of the same name" : "matches the same interfaces"),
          at: whole.file.span(of: section),
          help: format == .netdev || match.covers(first.match)
            ? "merge the two files, or correct this one's [\(section)]"
            : "rename it so that it comes before \(other.name), as 00-\(whole.file.name.drop { $0.isNumber || $0 == "-" }) does",
          related: [Label("the other file starts here", at: other.span(of: section))])
      }
    }
    compareSubnets(of: named.filter { $0.format == .network && !hidden.contains($0.file.source) })
    // Without any .network file, the project leaves them to another.
    guard named.contains(where: { $0.format == .network }) else { return }
    for device in named where device.format == .netdev && !hidden.contains(device.file.source) {
      checkParent(of: device)
    }
  }

  /// A VLAN and its like exist only on the interface whose file names them.
  private mutating func checkParent(of device: NetworkFile) {
    let section: NetworkFile.Section = device.merged("NetDev")
    guard let name = section.last("Name"), let key = section.last("Kind")?.value.uppercased(),
      ["VLAN", "MACVLAN", "MACVTAP", "IPVLAN", "IPVTAP"].contains(key), !isOpen(name.value, in: name.file),
      // NW016 reports a name that no .netdev file has, and it may be meant for this one.
      !set.attached.contains(where: { $0 == name.value || set.netdevs?[$0] == nil }),
      !settings.isInOtherText("\(key)=\(name.value)")
    else { return }
    add(
      NetworkRules.hiddenFile,
      "this file never applies: no .network file attaches \(name.value) to an interface",
      at: name.valueSpan, help: "add \(key)=\(name.value) to [Network] in the file of that interface")
  }

  private mutating func compareSubnets(of networks: [NetworkFile]) {
    var first: [String: (setting: Setting, whole: NetworkFile)] = [:]
    for whole in networks {
      // Hardware addresses and host names tell the files of several machines apart.
      let match: [Setting] = whole.merged("Match").settings
      let steers: Set<String> = ["VRF", "RouteMetric", "AddPrefixRoute", "Table", "Peer"]
      guard !match.isEmpty, match.allSatisfy({ $0.key == "Name" }),
        !whole.sections.contains(where: { $0.settings.contains { steers.contains($0.key) } })
      else { continue }
      for address in whole.addresses {
        guard let subnet = Self.subnet(of: address.value) else { continue }
        guard let (other, owner) = first[subnet] else {
          first[subnet] = (address, whole)
          continue
        }
        guard owner.file.name != whole.file.name, other.value != address.value else { continue }
        add(
          NetworkRules.sharedSubnet, "the subnet \(subnet) is also on the interface of \(owner.file.name)",
          at: address.valueSpan,
          help: "give each interface a subnet of its own, or join them in a bridge or a bond",
          related: [Label("first used here", at: other.valueSpan)])
      }
    }
  }

  /// `nil` for what has no neighbours or is not routed: a single address, one of a pool, or a link-local one.
  private static func subnet(of address: String) -> String? {
    let parts: [Substring] = address.split(separator: "/")
    guard parts.count == 2, AddressText.bits(of: parts[0]) == 32, let length = Int(parts[1]),
      (1...30).contains(length),
      !address.hasPrefix("0."), !address.hasPrefix("169.254.")
    else { return nil }
    let whole: UInt32 = parts[0].split(separator: ".").reduce(0) { $0 << 8 | (UInt32($1) ?? 0) }
    let network: UInt32 = (whole >> (32 - length)) << (32 - length)
    return [24, 16, 8, 0].map { String(network >> UInt32($0) & 0xff) }.joined(separator: ".") + "/\(length)"
  }
}

/// What an interface must be like for a file to apply: by key, the patterns of which one must match.
private struct Match {
  private var conditions: [String: [String]] = [:]
  private let isForNothing: Bool

  init(_ whole: NetworkFile) {
    let section: NetworkFile.Section = whole.merged("Match")
    for key in Set(section.settings.map(\.key)) {
      let patterns: [String] = section.all(key).flatMap { UnitWords.plain($0.value) }
      if !patterns.isEmpty { conditions[key] = patterns }
    }
    let name: String? = whole.merged("NetDev").last("Name")?.value
    if whole.format == .netdev { conditions["NetDev"] = name.map { [$0] } }
    isForNothing = whole.format == .netdev ? name == nil : conditions.isEmpty
  }

  /// Whether everything that the other matches certainly matches this too.
  func covers(_ other: Match) -> Bool {
    !isForNothing && !other.isForNothing
      && conditions.allSatisfy { key, patterns in
        if patterns == other.conditions[key] || key.hasSuffix("Name") && patterns == ["*"] { return true }
        // systemd.net-naming-scheme(7)
        let names: [String] = other.conditions["Name"] ?? other.conditions["OriginalName"] ?? []
        if key == "Type", patterns.contains("ether"), other.conditions[key] == nil {
          return !names.isEmpty
            && names.allSatisfy { ($0.hasPrefix("en") || $0.hasPrefix("eth")) && !$0.contains(".") }
        }
        // The others must all hold, or are not patterns.
        guard
          ["Name", "OriginalName", "MACAddress", "PermanentMACAddress", "Path", "Driver", "Type", "Kind"]
            .contains(key),
          let own = other.conditions[key], !(patterns + own).contains(where: { $0.hasPrefix("!") })
        else { return false }
        return own.allSatisfy { name in patterns.contains { Self.pattern($0, covers: name) } }
      }
  }

  private static func pattern(_ pattern: String, covers other: String) -> Bool {
    pattern == other
      || pattern.hasSuffix("*") && !pattern.dropLast().contains(where: "*?[".contains)
        && other.hasPrefix(pattern.dropLast())
  }
}
