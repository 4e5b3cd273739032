internal import Digests
public import Encodings
internal import FleetModel

/// The plan as JSON, both ways.
extension BootPlan {
  /// The plan.
  public var json: JSONValue {
    .object(
      shared(subnetsAs: "subnets") + [
        JSONValue.Member("machines", .object(machines.map { JSONValue.Member($0.identity, $0.json) }))
      ])
  }

  /// Writes the members of `json` into the object that is open: of machines each on a line.
  public func write(to writer: inout JSONObjectWriter) {
    // Earlier programs do not read a manifest's version, but they refuse a plan without `subnets`.
    for member in shared(subnetsAs: "networks") { writer.add(member.key, member.value) }
    writer.beginObject("machines")
    for machine in machines { writer.addLine(machine.identity, machine.json) }
    writer.endObject()
  }

  /// What is not of a single machine.
  private func shared(subnetsAs key: String) -> [JSONValue.Member] {
    JSONValue.object([
      key: .array(subnets.map(\.json)),
      "loaders": .object(
        loaders.sorted { $0.key < $1.key }.map { JSONValue.Member($0.key, $0.value.json) }),
      "server": server.map { .string($0) }, "dhcp": dhcp == .own ? nil : .string(dhcp.rawValue),
      "departed": departed.isEmpty ? nil : .array(departed.map(\.json)),
      "discovery": discovery.isEmpty ? nil : .strings(discovery.map(\.description)),
      "discoveryImage": discoveryImage?.json,
      "httpPort": httpPort == Self.defaultHTTPPort ? nil : .integer(httpPort),
      "formerPorts": formerPorts.isEmpty ? nil : .array(formerPorts.map(\.json)),
      "interfaces": .strings(ifAny: interfaces.map { "\($0)" }),
    ]).members ?? []
  }

  /// Reads what `json` wrote; `nil` for anything else.
  public init?(json: JSONValue) {
    self.init()
    // Former versions wrote an array.
    guard let machines = json["machines"]?.members?.map(\.value) ?? json["machines"]?.elements,
      let subnets = (json["networks"] ?? json["subnets"])?.elements,
      let departed = json.list("departed", BootMachine.init(json:)),
      let dhcp = DHCPMode(rawValue: json["dhcp"]?.text ?? (json["proxy"] == .bool(true) ? "proxy" : "own")),
      let loaders = json["loaders"]?.members,
      let formerPorts = json.list("formerPorts", FormerPort.init(json:)),
      let interfaces = json.words("interfaces", IPAddress.init)
    else { return nil }
    for value in machines {
      guard let machine = BootMachine(json: value) else { return nil }
      self.machines.append(machine)
    }
    for value in subnets {
      guard let subnet = BootSubnet(json: value) else { return nil }
      self.subnets.append(subnet)
    }
    for member in loaders {
      guard let file = StoredFile(json: member.value) else { return nil }
      self.loaders[member.key] = file
    }
    server = json["server"]?.text
    discovery = (json["discovery"]?.elements ?? []).compactMap { $0.text.flatMap(DiscoveryRange.init) }
    discoveryImage = json["discoveryImage"].flatMap(DiscoveryImage.init(json:))
    self.departed = departed
    self.formerPorts = formerPorts
    self.interfaces = interfaces
    httpPort = json["httpPort"]?.number ?? Self.defaultHTTPPort
    set(dhcp: dhcp)
  }
}

extension BootSubnet {
  public var json: JSONValue {
    .object([
      "block": .string(block.description), "gateway": gateway.map { .string("\($0)") },
      "dns": .strings(dns.map { "\($0)" }), "fleet": fleet.map { .string("\($0)") },
    ])
  }

  public init?(json: JSONValue) {
    guard let block = json["block"]?.text.flatMap(AddressBlock.init),
      let dns = json.words("dns", IPAddress.init)
    else { return nil }
    self.init(
      block: block, gateway: json["gateway"]?.text.flatMap(IPAddress.init), dns: dns,
      fleet: json["fleet"]?.text.flatMap(Name.init))
  }
}

extension StoredFile {
  /// Name, digest and size.
  public var json: JSONValue {
    .object(["name": .string(name), "sha256": .string(digest.description), "size": .integer(size)])
  }

  /// Reads what `json` wrote; `nil` for anything else.
  public init?(json: JSONValue) {
    guard let name = json["name"]?.text, let digest = json["sha256"]?.text.flatMap(SHA256Digest.init),
      let size = json["size"]?.number, size >= 0, !name.isEmpty, !name.utf8.contains(UInt8(ascii: "/")),
      name != ".", name != ".."
    else { return nil }
    self.init(name: name, digest: digest, size: size)
  }
}

extension BootMachine {
  public var json: JSONValue {
    .object([
      "fleet": .string("\(fleet)"), "node": .string("\(node)"), "host": .string(host),
      "cards": .array(
        cards.map { card in
          .object(["mac": .string("\(card.mac)"), "address": card.address.map { .string("\($0)") }])
        }),
      "wiring": wiring?.json,
      "uuid": uuid.map { .string("\($0)") }, "serial": serial.map { .string($0) },
      "words": .strings(words), "cmdline": .string(commandLine), "kernel": kernel.json,
      "initrds": .array(
        initrds.map { .object(["as": .string($0.name), "file": $0.file.json]) }),
      "unified": unified.isEmpty
        ? nil
        : .array(
          unified.map {
            .object([
              "nonce": $0.nonce.map { .string($0) }, "source": .string($0.source.description),
              "file": $0.file.json,
            ])
          }),
      "grub": bootsByGRUB ? .bool(true) : nil, "state": .string(state.rawValue),
      "disk": history == DiskHistory() ? nil : history.json, "order": order?.json,
      "kernelVersion": kernelVersion.map { .string($0) }, "drivers": drivers.map { .string($0) },
      "probesDisks": .flag(diskGuard == .signatures), "readsDisks": .flag(diskGuard == .contents),
      "groups": .strings(ifAny: groups.map(\.description)), "guardsGroups": .flag(!groups.isEmpty),
      "disks": disks.isEmpty
        ? nil
        : .array(
          disks.map {
            .object([
              "device": .string($0.device), "serial": $0.serial.map { .string($0) },
              "bytes": .integer($0.bytes), "keep": $0.isKept ? .bool(true) : nil,
            ])
          }),
    ])
  }

  public init?(json: JSONValue) {
    guard let fleet = json["fleet"]?.text.flatMap(Name.init),
      let node = json["node"]?.text.flatMap(Name.init),
      let host = json["host"]?.text, let kernel = json["kernel"].flatMap(StoredFile.init(json:)),
      let words = json["words"]?.elements?.compactMap(\.text), let cards = json["cards"]?.elements,
      let initrds = json["initrds"]?.elements, let groups = json.words("groups", Name.init)
    else { return nil }
    self.init(
      fleet: fleet, node: node, host: host, cards: [], words: words, kernel: kernel, initrds: [])
    guard readHistory(json) else { return nil }
    for value in cards {
      guard let mac = value["mac"]?.text.flatMap(MACAddress.init) else { return nil }
      self.cards.append(Card(mac: mac, address: value["address"]?.text.flatMap(IPAddress.init)))
    }
    for value in json["unified"]?.elements ?? [] {
      guard let source = value["source"]?.text.flatMap(SHA256Digest.init),
        let file = value["file"].flatMap(StoredFile.init(json:))
      else { return nil }
      unified.append(Unified(nonce: value["nonce"]?.text, source: source, file: file))
    }
    (kernelVersion, drivers) = (json["kernelVersion"]?.text, json["drivers"]?.text)
    diskGuard =
      json["readsDisks"] == .bool(true)
      ? .contents : json["probesDisks"] == .bool(true) ? .signatures : .unknown
    self.groups = groups
    bootsByGRUB = json["grub"] == .bool(true)
    wiring = json["wiring"].flatMap(MachineWiring.init(json:))
    guard wiring != nil || json["wiring"] == nil else { return nil }
    uuid = json["uuid"]?.text.flatMap(SystemUUID.init)
    serial = json["serial"]?.text
    for value in json["disks"]?.elements ?? [] {
      guard let device = value["device"]?.text, let bytes = value["bytes"]?.number else { return nil }
      disks.append(
        Disk(
          device: device, serial: value["serial"]?.text, bytes: bytes, isKept: value["keep"] == .bool(true)))
    }
    for value in initrds {
      guard let name = value["as"]?.text, let file = value["file"].flatMap(StoredFile.init(json:)) else {
        return nil
      }
      self.initrds.append((name, file))
    }
  }
}
