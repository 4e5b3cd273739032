internal import Encodings
internal import FleetModel
internal import Host

/// What the clients of a fleet's services have met during a drill.
struct ClientFigures: Sendable {
  private(set) var requests: Int = 0
  private(set) var failures: Int = 0
  /// The longest time that a service went without an answer, in milliseconds.
  private(set) var longestGap: Int = 0

  var text: String {
    "clients: longest gap \(secondsText(milliseconds: longestGap)), \(failures) of \(requests) requests failed"
  }

  var value: JSONValue {
    .object([
      "requests": .integer(requests), "failed": .integer(failures),
      "longestGapMilliseconds": .integer(longestGap),
    ])
  }

  fileprivate mutating func add(isAnswered: Bool, gap: Int) {
    (requests, failures, longestGap) = (requests + 1, failures + (isAnswered ? 0 : 1), max(longestGap, gap))
  }

  fileprivate mutating func add(_ other: ClientFigures) {
    (requests, failures) = (requests + other.requests, failures + other.failures)
    longestGap = max(longestGap, other.longestGap)
  }
}

/// A client for each service that has a TCP port for clients. It makes one request after the other, each on a new
/// connection to all nodes of the service, and is content with one answer, as a proxy would be.
struct Clients: Sendable {
  private struct Request: Sendable {
    let place: HostTCP.Place
    /// Empty if a connection is all that can be asked for.
    var bytes: [UInt8] = []
    var statuses: [Int] = []

    func isAnswered() async -> Bool {
      guard let answer = await HostTCP.exchange(bytes, with: place, limits: (connection: 1000, all: 10_000))
      else {
        return false
      }
      let status: Int? = Int(String(decoding: answer.drop { $0 != 32 }.dropFirst().prefix(3), as: UTF8.self))
      return bytes.isEmpty || status.map(statuses.contains) == true
    }
  }

  private let work: [Task<ClientFigures, Never>]
  private let end: Task<Void, Never>

  /// Begins to ask.
  init(of fleet: DrilledFleet) {
    let end: Task<Void, Never> = Task { try? await Task.sleep(for: .seconds(86_400)) }
    self.end = end
    work = fleet.placements.map { placement in
      placement.nodes.compactMap { Self.request(to: placement.name, on: $0, in: fleet.lab) }
    }.filter { !$0.isEmpty }.map { requests in Task { await Self.ask(requests) { end.isCancelled } } }
  }

  /// Waits for the requests that are under way; `nil` for a fleet without clients.
  func finish() async -> ClientFigures? {
    end.cancel()
    var all: ClientFigures = ClientFigures()
    for client in work { all.add(await client.value) }
    return work.isEmpty ? nil : all
  }

  private static func ask(_ requests: [Request], until isOver: () -> Bool) async -> ClientFigures {
    var (figures, due): (ClientFigures, Int) = (ClientFigures(), HostClock.milliseconds)
    repeat {
      let isAnswered: Bool = await withTaskGroup(of: Bool.self) { group in
        for request in requests { group.addTask { await request.isAnswered() } }
        defer { group.cancelAll() }
        return await group.contains(true)
      }
      figures.add(isAnswered: isAnswered, gap: HostClock.milliseconds - due)
      try? await Task.sleep(for: .milliseconds(50))
      if isAnswered { due = HostClock.milliseconds }
    } while !isOver()
    return figures
  }

  /// That of the service's own health check, if clients can make it without TLS.
  private static func request(to name: Name, on node: Node, in lab: Lab) -> Request? {
    guard let service = node.service(name) else { return nil }
    let ports: [Port] = service.ports.filter {
      $0.transport == .tcp && $0.isForClients && !$0.isRange && !node.isInUnmanagedNetwork($0)
    }
    let place = { (port: Port) -> HostTCP.Place in
      let own: LinkAddress? = node.addresses.first {
        port.network == nil || $0.network.name.value == port.network?.value
      }
      return HostTCP.Place(
        address: own?.address.value.description ?? lab.address(of: node.name.value),
        port: UInt16(port.number.value.value))
    }
    guard let probe = service.health.ready ?? service.health.live, let target = probe.plainRequest,
      let port = ports.first(where: { $0.number.value == target.port })
    else { return ports.first.map { Request(place: place($0)) } }
    let hasHost: Bool = probe.headers.contains { $0.name.lowercased() == "host" }
    let lines: [String] =
      ["GET \(target.path) HTTP/1.1", "Connection: close"]
      + (hasHost ? [] : ["Host: \(target.host):\(target.port)"])
      + probe.headers.map { "\($0.name): \($0.value.value)" } + ["", ""]
    let statuses = probe.statuses.isEmpty ? [200] : probe.statuses.map(\.value)
    return Request(
      place: place(port), bytes: Array(lines.joined(separator: "\r\n").utf8),
      statuses: statuses + (probe.followsRedirects ? Health.Probe.redirectStatuses : []))
  }
}
