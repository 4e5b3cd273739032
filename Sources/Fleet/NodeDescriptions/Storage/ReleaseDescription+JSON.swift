internal import Artifacts
internal import Encodings
internal import FleetModel

extension ReleaseDescription {
  /// The content of `release.json`.
  public var bytes: [UInt8] { DescriptionFormat.encode(json) }

  /// Reads the content of `release.json`.
  public init(bytes: [UInt8]) throws(DescriptionError) {
    self = try DescriptionFormat.decode(bytes, as: Self.init)
  }

  var json: JSONValue {
    .object([
      "services": .strings(services),
      "ports": .array(ports.entries.map(\.json)),
      "hostPorts": .array(ports.hostPorts.map(JSONValue.integer)),
      "closesOtherPorts": .bool(ports.closesOtherPorts),
      "logins": .array(
        logins.map {
          .object([
            "user": .string($0.user), "key": .string($0.key), "groups": $0.groups.map { .strings($0) },
          ])
        }),
    ])
  }

  init(_ json: JSONValue) throws(MissingJSONMember) {
    let ports = try PortTable(
      json.requiredList("ports", PortTable.Entry.init),
      hostPorts: json.required("hostPorts") {
        $0.elements { $0.number.flatMap(UInt16.init(exactly:)).map(Int.init) }
      },
      closesOtherPorts: json.required("closesOtherPorts", \.boolean))
    let logins = try json.requiredList("logins") { login throws(MissingJSONMember) in
      try Login(
        user: login.required("user", \.text), key: login.required("key", \.text),
        groups: login.optional("groups", \.texts))
    }
    self.init(ports: ports, logins: logins, services: try json.required("services", \.texts))
  }
}

extension PortTable.Entry {
  fileprivate var json: JSONValue {
    .object([
      "transport": .string(ports.transport), "numbers": .string(ports.text),
      "service": service.map(JSONValue.string),
      "callers": .strings(callers.admissions.map(\.storedText)), "modules": .flag(callers.areChosenByModules),
      "filtered": .flag(isFiltered), "lifetime": .string(lifetime.rawValue),
    ])
  }

  fileprivate init(_ json: JSONValue) throws(MissingJSONMember) {
    let transport = try json.required("transport", \.text)
    let callers = try Callers(
      json.required("callers") { $0.elements { $0.text.flatMap(Callers.Admission.init(storedText:)) } },
      areChosenByModules: json.optional("modules", \.boolean) ?? false)
    try self.init(
      json.required("numbers") { $0.text.flatMap { PortSet.Member(transport: transport, text: $0[...]) } },
      callers: callers, service: json.optional("service", \.text),
      isFiltered: json.optional("filtered", \.boolean) ?? false,
      lifetime: json.required("lifetime") { $0.text.flatMap(PortTable.Lifetime.init) })
  }
}

extension Callers.Admission {
  /// The source, and then the destination if there is one, as in `10.0.0.0/24 10.0.0.11`.
  fileprivate var storedText: String { source.description + (destination.map { " \($0)" } ?? "") }

  fileprivate init?(storedText: String) {
    let words = storedText.split(separator: " ").map(String.init)
    let destination = words.count == 2 ? IPAddress(words[1]) : nil
    guard words.count == 1 || destination != nil, let source = AddressBlock(words[0]) else { return nil }
    self.init(source: source, destination: destination)
  }
}
