internal import Digests
internal import DiskGuard
internal import FleetModel
public import Encodings

/// The plan as JSON, both ways.
extension BootPlan {
  /// The plan.
  public var json: JSONValue {
    .object(
      shared + [
        JSONValue.Member("machines", .object(machines.map { JSONValue.Member($0.identity, $0.json) }))
      ])
  }

  /// Writes the members of `json` into the object that is open: of machines each on a line.
  public func write(to writer: inout JSONObjectWriter) {
    for member in shared { writer.add(member.key, member.value) }
    writer.beginObject("machines")
    for machine in machines { writer.addLine(machine.identity, machine.json) }
    writer.endObject()
  }

  /// What is not of a single machine.
  private var shared: [JSONValue.Member] {
    JSONValue.object([
      "subnets": .array(
        subnets.map { subnet in
          .object([
            "block": .string(subnet.block.description), "gateway": subnet.gateway.map { .string("\($0)") },
            "dns": .strings(subnet.dns.map { "\($0)" }),
          ])
        }),
      "loaders": .object(
        loaders.sorted { $0.key < $1.key }.map { JSONValue.Member($0.key, $0.value.json) }),
      "server": server.map { .string($0) }, "proxy": isProxy ? .bool(true) : nil,
      "discovery": discovery.isEmpty ? nil : .strings(discovery.map(\.description)),
    ]).members ?? []
  }

  /// Reads what `json` wrote; `nil` for anything else.
  public init?(json: JSONValue) {
    self.init()
    // Former versions wrote an array.
    guard let machines = json["machines"]?.members?.map(\.value) ?? json["machines"]?.elements,
      let subnets = json["subnets"]?.elements,
      let loaders = json["loaders"]?.members
    else { return nil }
    for value in machines {
      guard let machine = BootMachine(json: value) else { return nil }
      self.machines.append(machine)
    }
    for value in subnets {
      guard let block = value["block"]?.text.flatMap(AddressBlock.init) else { return nil }
      self.subnets.append(
        BootSubnet(
          block: block, gateway: value["gateway"]?.text.flatMap(IPAddress.init),
          dns: (value["dns"]?.elements ?? []).compactMap { $0.text.flatMap(IPAddress.init) }))
    }
    for member in loaders {
      guard let file = StoredFile(json: member.value) else { return nil }
      self.loaders[member.key] = file
    }
    server = json["server"]?.text
    discovery = (json["discovery"]?.elements ?? []).compactMap { $0.text.flatMap(DiscoveryRange.init) }
    set(isProxy: json["proxy"] == .bool(true))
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
  fileprivate var json: JSONValue {
    .object([
      "fleet": .string("\(fleet)"), "node": .string("\(node)"), "host": .string(host),
      "cards": .array(
        cards.map { card in
          .object(["mac": .string("\(card.mac)"), "address": card.address.map { .string("\($0)") }])
        }),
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
      "grub": bootsByGRUB ? .bool(true) : nil, "state": .string(state.word),
      "nonce": state.nonce.map { .string($0) }, "former": former.isEmpty ? nil : .strings(former),
      "installation": installation.map { .string($0) }, "reported": reported.map { .string($0.text) },
      "armedAt": armedAt.map { .integer($0) }, "kernelVersion": kernelVersion.map { .string($0) },
      "wipe": terms.named.isEmpty ? nil : .strings(terms.named.map(\.description)),
      "valid": terms.validity.map { .array([.integer($0.lowerBound), .integer($0.upperBound)]) },
      "probesDisks": probesDisks ? .bool(true) : nil,
      "drivers": drivers.map { .string($0) }, "system": system.isEmpty ? nil : .array(system.map(\.json)),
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

  fileprivate init?(json: JSONValue) {
    guard let fleet = json["fleet"]?.text.flatMap(Name.init),
      let node = json["node"]?.text.flatMap(Name.init),
      let host = json["host"]?.text, let kernel = json["kernel"].flatMap(StoredFile.init(json:)),
      let words = json["words"]?.elements?.compactMap(\.text), let cards = json["cards"]?.elements,
      let initrds = json["initrds"]?.elements, let state = BootState(json)
    else { return nil }
    self.init(
      fleet: fleet, node: node, host: host, cards: [], words: words, kernel: kernel, initrds: [], state: state
    )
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
    for value in json["system"]?.elements ?? [] {
      guard let file = StoredFile(json: value) else { return nil }
      system.append(file)
    }
    (armedAt, kernelVersion) = (json["armedAt"]?.number, json["kernelVersion"]?.text)
    drivers = json["drivers"]?.text
    probesDisks = json["probesDisks"] == .bool(true)
    terms.named = (json["wipe"]?.elements ?? []).compactMap { $0.text.flatMap(Name.init) }
    if let valid = json["valid"] {
      // An order whose end cannot be read must not pass for one without an end.
      guard let ends = valid.elements?.compactMap(\.number), ends.count == 2, ends[0] >= 0, ends[0] <= ends[1]
      else { return nil }
      terms.validity = ends[0]...ends[1]
    }
    bootsByGRUB = json["grub"] == .bool(true)
    uuid = json["uuid"]?.text.flatMap(SystemUUID.init)
    serial = json["serial"]?.text
    former = json["former"]?.elements?.compactMap(\.text) ?? []
    installation = json["installation"]?.text
    reported = json["reported"]?.text.flatMap(DiskMark.init)
    guard (former + [installation].compactMap(\.self)).allSatisfy(DiskMark.isOrder) else { return nil }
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

extension BootState {
  fileprivate init?(_ json: JSONValue) {
    let nonce = json["nonce"]?.text
    if let nonce, !Self.isNonce(nonce) { return nil }
    switch (json["state"]?.text, nonce) {
    case ("discover", nil): self = .discover
    case ("armed", .some(let nonce)): self = .armed(nonce: nonce)
    case ("installed", _): self = .installed(nonce: nonce)
    default: return nil
    }
  }

  /// Whether a text is a nonce: 32 hexadecimal digits, lower case.
  public static func isNonce(_ text: String) -> Bool {
    text.utf8.count == 32 && text.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
  }
}
