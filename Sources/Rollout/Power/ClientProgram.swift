internal import Encodings
internal import FleetModel
internal import Host
private import Synchronization

/// curl or ipmitool, on this machine or on the host of `power.via`. Both get the password on standard input.
enum ClientProgram: String {
  case curl, ipmitool

  /// sshd drops connections when more than ten log in at once.
  private static let freeConnections: Mutex<Int> = Mutex(8)

  private var words: [String] {
    switch self {
    case .curl: [rawValue]
    case .ipmitool:
      [
        "sh", "-c", #"IFS= read -r IPMITOOL_PASSWORD && export IPMITOOL_PASSWORD && exec "$0" "$@""#,
        rawValue,
      ]
    }
  }

  func run(_ arguments: [String], input: [UInt8], for login: BMCLogin) throws(BMCFailure)
    -> HostProgram.Result
  {
    guard let relay = login.power.via else {
      guard HostProgram.find(rawValue) != nil else { throw Self.absence(of: rawValue, on: "this machine") }
      return try start(words + arguments, input: input)
    }
    guard HostProgram.find("ssh") != nil else { throw Self.absence(of: "openssh-client", on: "this machine") }
    var host: [String] = relay.address.port.map { ["-p", "\($0)"] } ?? []
    if let user = relay.user { host += ["-l", user] }
    host.append(relay.address.host)
    while !Self.takeConnection() { HostMachine.pause(milliseconds: 20) }
    defer { Self.freeConnections.withLock { $0 += 1 } }
    let ssh: [String] = ["ssh", "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=15"]
    let command: String = (words + arguments).map(shellWord).joined(separator: " ")
    let result: HostProgram.Result = try start(ssh + host + [command], input: input)
    if result.status == 127 { throw Self.absence(of: rawValue, on: relay.address.host) }
    guard result.status == 255 else { return result }
    throw BMCFailure(
      .silent, "is not reached by ssh: \(login.quoted(result.errors.lines.last ?? "it has failed"))",
      help: "check that `ssh \(host.joined(separator: " "))` logs in without a question")
  }

  private func start(_ argv: [String], input: [UInt8]) throws(BMCFailure) -> HostProgram.Result {
    do throws(HostError) {
      // Ctrl-C must not cut a request in two.
      return try HostProgram.run(["setsid"] + argv, input: input, limit: 1 << 20, seconds: 90)
    } catch {
      if error.isTimeout { throw .silent("\(rawValue) took longer than 90 s") }
      if error.isLackOfSpace { throw BMCFailure(.other, "answers with more than 1 MiB") }
      throw .local(error)
    }
  }

  private static func takeConnection() -> Bool {
    freeConnections.withLock { free in
      guard free > 0 else { return false }
      free -= 1
      return true
    }
  }

  private static func absence(of package: String, on host: String) -> BMCFailure {
    BMCFailure(
      .noClient, "is not asked: \(host) lacks \(package)", help: "run `apt-get install \(package)` on \(host)"
    )
  }
}

extension BMCFailure {
  static func local(_ error: HostError) -> BMCFailure {
    BMCFailure(.noClient, "is not asked: \(error.message)", help: "fix that, and run the command again")
  }
}

extension Collection<UInt8> {
  /// Without empty ones.
  var lines: [String] { split { $0 == 10 || $0 == 13 }.map { String(decoding: $0, as: UTF8.self) } }
}

extension String {
  var trimmed: String {
    String(drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
  }
}

extension [String] {
  /// The value of the first line `NAME: VALUE`.
  func value(of name: String) -> String? {
    for line in self {
      let parts: [String] = line.split(separator: ":", maxSplits: 1).map { String($0).trimmed }
      if parts.count == 2, parts[0].lowercased() == name.lowercased() { return parts[1] }
    }
    return nil
  }
}
