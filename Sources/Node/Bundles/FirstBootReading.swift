internal import Encodings

extension FirstBootPlan {
  /// A day, in milliseconds: no step waits for longer.
  private static let longest = 86_400_000

  /// Reads the file. Members that it does not know are a later version's, and are passed over.
  public init(reading bytes: [UInt8]) throws(ConfigurationFault) {
    let row = try ConfigurationRow(parsing: bytes, "first-boot.json")
    _ = try row.number("version", 1...1)
    let folder = try row.text("state_directory")
    guard folder.hasPrefix("/var/lib/"), Self.isPlain(String(folder.dropFirst())) else {
      throw ConfigurationFault("first-boot.json: state_directory must be inside /var/lib")
    }
    self.init(
      node: try row.text("node"), mode: row.value["mode"]?.text, state: String(folder.dropFirst()),
      patience: try row.number("cluster_health_timeout_ms", 0...Self.longest))
    clusterConfig = try row.optionalText("cluster_config")
    if row.value["authorities"] != nil { authorities = try row.texts("authorities") }
    if row.value["secrets"] != nil { secretPaths = try row.texts("secrets") }
    for element in row.value["certificates"]?.elements ?? [] {
      let row = ConfigurationRow(element, "first-boot.json.certificates")
      certificates.append(
        Certificates(
          authority: try row.text("authority"), certificate: try row.text("certificate"),
          key: try row.text("key")))
    }
    for element in row.value["groups"]?.elements ?? [] {
      let row = ConfigurationRow(element, "first-boot.json.groups")
      let voters = (row.value["voters"]?.elements ?? []).map { ($0.elements ?? []).compactMap { $0.text } }
      groups.append(Group(name: try row.text("group"), service: try row.text("service"), voters: voters))
    }
    services = try Self.services(row)
  }

  private static func services(_ row: ConfigurationRow) throws(ConfigurationFault) -> [Service] {
    var services: [Service] = []
    for member in try row.object("health") {
      let probes = ConfigurationRow(member.value, "health.\(member.key)")
      services.append(
        Service(name: member.key, live: try probe(probes, "live"), ready: try probe(probes, "ready")))
    }
    for member in try row.object("steps") {
      let index = services.firstIndex { $0.name == member.key } ?? services.count
      if index == services.count { services.append(Service(name: member.key)) }
      let steps = ConfigurationRow(member.value, "steps.\(member.key)")
      if let row = steps.row("join") { services[index].join = try join(row) }
      if let row = steps.row("setup") {
        services[index].setup = Setup(
          request: try request(row, already: "done"), port: try row.number("port", 1...65535),
          server: try row.optionalText("server"))
      }
    }
    guard services.allSatisfy({ isName($0.name) }) else {
      throw ConfigurationFault("first-boot.json: a service's name")
    }
    return services
  }

  private static func join(_ row: ConfigurationRow) throws(ConfigurationFault) -> Join {
    guard let moment = Moment(rawValue: try row.text("when")) else {
      throw ConfigurationFault("\(row.name): when must be before-start, after-live or after-ready")
    }
    return Join(
      request: try request(row, already: "member"), moment: moment,
      leader: try row.optionalText("leader_url"),
      leaderRecords: try row.optionalText("leader_srv"))
  }

  private static func request(
    _ row: ConfigurationRow, already: String
  ) throws(ConfigurationFault) -> Request {
    guard let retry = row.row("retry") else { throw ConfigurationFault("\(row.name): retry is missing") }
    guard let body = row.value["json"], body.compact.count <= 1 << 15 else {
      throw ConfigurationFault("\(row.name): json is missing or longer than 32 KiB")
    }
    let path = try row.text("post")
    guard path.hasPrefix("/") else { throw ConfigurationFault("\(row.name): post is not a path") }
    return Request(
      method: try row.optionalText("method"), path: path, headers: try headers(row), body: body,
      accepted: try row.statuses("ok"), already: try row.statuses(already),
      retry: Retry(
        attempts: try retry.number("attempts", 1...1000),
        first: try retry.number("first_delay_ms", 0...longest),
        longest: try retry.number("longest_delay_ms", 0...longest)),
      patience: try row.number("health_timeout_ms", 0...longest))
  }

  private static func headers(_ row: ConfigurationRow) throws(ConfigurationFault) -> Headers {
    guard row.value["headers"] != nil else { return [] }
    var headers: Headers = []
    for member in try row.object("headers") {
      guard let text = member.value.text, (member.key + text).utf8.allSatisfy({ $0 >= 32 && $0 != 127 })
      else {
        throw ConfigurationFault("\(row.name): header \(member.key) is not a line of text")
      }
      headers.append((name: member.key, value: text))
    }
    return headers
  }

  private static func probe(
    _ row: ConfigurationRow, _ key: String
  ) throws(ConfigurationFault) -> BundleManifest.Probe? {
    guard let row = row.row(key) else { return nil }
    var probe = BundleManifest.Probe(try kind(of: row), quorum: try row.optionalText("quorum"))
    probe.address = try row.optionalText("address")
    probe.headers = try headers(row)
    probe.followsRedirects = row.value["follow_redirects"] == .bool(true)
    if row.value["status"] != nil { probe.statuses = try row.statuses("status") }
    return probe
  }

  private static func kind(of row: ConfigurationRow) throws(ConfigurationFault) -> BundleManifest.Probe.Kind {
    if row.value["tcp"] != nil { return .tcp(port: try row.number("tcp", 1...65535)) }
    if let url = try row.optionalText("http") {
      var fields: [(key: String, value: String)] = []
      for member in row.value["json"]?.members ?? [] {
        guard let text = member.value.text else {
          throw ConfigurationFault("\(row.name): json may contain only strings")
        }
        fields.append((member.key, text))
      }
      return .http(url: url, fields: fields, body: try row.optionalText("body"))
    }
    if row.value["dns"] != nil {
      return .dns(
        port: try row.number("dns", 1...65535), name: try row.text("name"),
        answer: try row.optionalText("answer"))
    }
    let words = try row.texts("command")
    guard !words.isEmpty else { throw ConfigurationFault("\(row.name): command is empty") }
    return .command(words)
  }

  /// A path of which no part is empty or leads upwards.
  private static func isPlain(_ path: String) -> Bool {
    path.utf8.split(separator: 47, omittingEmptySubsequences: false).allSatisfy { part in
      !part.isEmpty && !part.elementsEqual([46]) && !part.elementsEqual([46, 46])
    }
  }

  private static func isName(_ name: String) -> Bool {
    (1...64).contains(name.utf8.count)
      && name.utf8.allSatisfy { (97...122).contains($0) || (48...57).contains($0) || $0 == 45 }
  }
}
