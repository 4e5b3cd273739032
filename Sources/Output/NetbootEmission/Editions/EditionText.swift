internal import Digests
public import Encodings
internal import FleetModel

/// An edition as it travels to a root on another host. Its machines travel apart, as the root has most of them.
extension Edition {
  public var json: JSONValue {
    let names: ([Name]) -> JSONValue = { .strings($0.map(\.description)) }
    return .object([
      "subnets": .array(subnets.map(\.json)),
      "loaders": .array(loaders.sorted { $0.key < $1.key }.map(\.value.json)),
      "server": server.map(JSONValue.string), "dhcp": dhcp.map { .string($0.rawValue) },
      "httpPort": httpPort.map(JSONValue.integer),
      "interfaces": interfaces.map { .strings($0.map { "\($0)" }) },
      "discovery": discovery.map { .strings($0.map(\.description)) },
      "discoveryImage": discoveryImage?.json,
      "taken": .strings(taken.map { "\($0)" }),
      "wholeFleets": names(wholeFleets), "everything": .flag(isEverything),
      "orders": .object(
        orders.map {
          .init($0.key, .object(["order": $0.value.order.json, "shown": .string($0.value.shown)]))
        }),
      "groups": .array(
        groups.map {
          .object([
            "fleet": .string("\($0.fleet)"), "group": .string("\($0.group)"), "nodes": names($0.nodes),
          ])
        }),
      "interrupted": names(interrupted),
      "installers": .object(installers.map { .init($0.key, .array($0.value.map(\.json))) }),
      "proofs": .strings(proofs), "trial": .flag(isTrial), "resetsLoaders": .flag(resetsLoaders),
    ]).sorted
  }

  /// `nil` for anything but what `json` writes.
  public init?(json: JSONValue) {
    self.init()
    subnets = json.list("subnets", BootSubnet.init(json:)) ?? []
    for file in json.list("loaders", StoredFile.init(json:)) ?? [] { loaders[file.name] = file }
    (server, dhcp) = (json["server"]?.text, json["dhcp"]?.text.flatMap(DHCPMode.init))
    httpPort = json["httpPort"]?.number
    if json["interfaces"] != nil { interfaces = json.words("interfaces", IPAddress.init) }
    if json["discovery"] != nil { discovery = json.words("discovery", DiscoveryRange.init) }
    discoveryImage = json["discoveryImage"].flatMap(DiscoveryImage.init(json:))
    taken = json.words("taken", IPAddress.init) ?? []
    wholeFleets = json.words("wholeFleets", Name.init) ?? []
    interrupted = json.words("interrupted", Name.init) ?? []
    for member in json["orders"]?.members ?? [] {
      orders[member.key] = member.value["order"].flatMap(BootOrder.init(json:)).map {
        Arming(order: $0, shown: member.value["shown"]?.text ?? "")
      }
    }
    for value in json["groups"]?.elements ?? [] {
      guard let fleet = value["fleet"]?.text.flatMap(Name.init),
        let group = value["group"]?.text.flatMap(Name.init)
      else { return nil }
      groups.append(Voters(fleet: fleet, group: group, nodes: value.words("nodes", Name.init) ?? []))
    }
    for member in json["installers"]?.members ?? [] {
      installers[member.key] = member.value.elements?.compactMap(StoredFile.init(json:))
    }
    proofs = json.list("proofs", \.text) ?? []
    (isEverything, isTrial) = (json["everything"] != nil, json["trial"] != nil)
    resetsLoaders = json["resetsLoaders"] != nil
    // Whatever was passed over above is missing here.
    guard self.json == json.sorted else { return nil }
  }
}

extension BootMachine {
  /// Stands for its content in a request: half of a SHA-256.
  public var fingerprint: String { String(SHA256.digest(of: content.json.compact).description.prefix(32)) }
}
