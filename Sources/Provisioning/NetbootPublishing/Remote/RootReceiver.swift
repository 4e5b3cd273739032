internal import BootRoots
public import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission

/// `imagegen boot receive`: passes the requests on standard input to a root. It trusts none of them, and neither locks
/// nor writes the root before a request has arrived whole.
public struct RootReceiver {
  private var root: LocalRoot
  /// Read, and not yet used.
  private var input: ArraySlice<UInt8> = []

  public init(_ root: LocalRoot, onlyPublishes: Bool, fleet: String?) throws(CommandFailure) {
    self.root = root
    self.root.rights = RootRights(onlyPublishes: onlyPublishes, fleet: fleet.flatMap(Name.init))
    if let fleet, self.root.rights.fleet == nil {
      throw .usage(
        "--fleet \(shellWord(fleet)) is not the name of a fleet", help: "use the `name` of its fleet.yaml")
    }
  }

  /// Answers until the input ends, or a request fails.
  public nonisolated(nonsending) mutating func run() async throws(CommandFailure) {
    do throws(CommandFailure) {
      try greet(line())
      while try hasInput() { try await answer(line()) }
    } catch {
      try? send(JSONValue.object(["failure": error.json]).asLine)
      throw error
    }
  }

  private mutating func greet(_ greeting: JSONValue) throws(CommandFailure) {
    guard greeting["protocol"]?.number == RootProtocol.version, let directory = greeting["directory"]?.text,
      let name = greeting["name"]?.text
    else { throw Self.malformed("it is not of protocol \(RootProtocol.version)") }
    // A forced command runs whatever the client has asked for.
    let places: Set<String> = Set([directory, root.path].map { HostFile.real(WorkingFolder().absolute($0)) })
    guard places.count == 1 else {
      throw CommandFailure(
        status: .findings,
        message: "this key is for the PXE directory \(root.path), and not for \(directory)",
        help: "name that directory in --to, or use another key")
    }
    root.name = shellWord(name)
    try send(JSONValue.object(["protocol": .integer(RootProtocol.version)]).asLine)
  }

  private nonisolated(nonsending) mutating func answer(_ request: JSONValue) async throws(CommandFailure) {
    if let scope = request["look"]?.text.flatMap(RootView.Scope.init) {
      try send(await root.look(scope).json.asLine)
    } else if let file = request["read"].flatMap(StoredFile.init(json:)) {
      let bytes: [UInt8] = try await root.read(file)
      try send(JSONValue.object(["size": .integer(bytes.count)]).asLine)
      try awaitEnd()
      try send(bytes)
    } else if let action = request["perform"]?.text.flatMap(RootAction.init),
      let nodes = request.list("nodes", \.text),
      action != .retire || !nodes.isEmpty
    {
      try send(await root.perform(action, on: nodes).json.asLine)
    } else if let generation = request["rollBackTo"]?.number, generation > 0 {
      try send(await root.rollBack(to: generation).json.asLine)
    } else if request["withdraw"] != nil, let nonces = request.list("withdraw", \.text) {
      try await root.withdraw(nonces)
      try send(JSONValue.object(["withdrawn": .bool(true)]).asLine)
    } else if var edition = request["publish"].flatMap(Edition.init(json:)),
      let prints = request.list("machines", \.text)
    {
      edition.machines = try await machines(prints)
      if let fault = edition.fault { throw Self.malformed(fault) }
      let files: [String: DigestedBytes] = try files(edition.isTrial ? [] : edition.files)
      try send(await root.publish(edition, files: files).json.asLine)
    } else {
      throw Self.malformed("it is of no known form")
    }
  }

  /// The machines of these fingerprints: the root's own, and those that the client is asked for.
  private nonisolated(nonsending) mutating func machines(_ prints: [String]) async throws(CommandFailure)
    -> [BootMachine]
  {
    guard prints.count <= RootProtocol.machineLimit else {
      throw Self.excess("\(RootProtocol.machineLimit) machines")
    }
    var known: [String: BootMachine] = Dictionary(
      try await root.look(.plan).plan.machines.map { ($0.fingerprint, $0.content) }
    ) { $1 }
    try send(JSONValue.object(["machines": .strings(prints.filter { known[$0] == nil })]).asLine)
    for json in try line().elements ?? [.null] {
      guard let machine = BootMachine(json: json), machine.json.sorted == json.sorted else {
        throw Self.malformed("a machine cannot be read")
      }
      known[machine.fingerprint] = machine
    }
    let machines: [BootMachine] = prints.compactMap { known[$0] }
    guard machines.count == prints.count else { throw Self.malformed("a machine is missing") }
    return machines
  }

  /// Asks the client for those that the store lacks.
  private mutating func files(_ named: Set<StoredFile>) throws(CommandFailure) -> [String: DigestedBytes] {
    var (lacking, room): ([StoredFile], Int) = ([], RootProtocol.fileLimit)
    for file in named.sorted(by: { ($0.digest, $0.name) < ($1.digest, $1.name) }) {
      do throws(HostError) { if try RootReading.has(file, in: root.path) { continue } } catch {
        throw .environment(error)
      }
      guard file.size <= room else { throw Self.excess("\(RootProtocol.fileLimit >> 30) GiB of new files") }
      room -= file.size
      lacking.append(file)
    }
    try send(JSONValue.object(["files": .strings(lacking.map(\.path))]).asLine)
    var files: [String: DigestedBytes] = [:]
    for file in lacking {
      var bytes: [UInt8] = []
      while bytes.count < file.size { bytes += try take { $0.prefix(file.size - bytes.count) } }
      files[file.path] = DigestedBytes(bytes)
      guard files[file.path]?.digest == file.digest else {
        throw Self.malformed("\(file.name) has another digest")
      }
    }
    try awaitEnd()
    return files
  }

  private mutating func awaitEnd() throws(CommandFailure) {
    guard try line() == .null else { throw Self.malformed("it has more than it announced") }
  }

  private mutating func line() throws(CommandFailure) -> JSONValue {
    var bytes: [UInt8] = []
    while bytes.last != 10 {
      bytes += try take { $0[...($0.firstIndex(of: 10) ?? $0.endIndex - 1)] }
      guard bytes.count <= RootProtocol.line.bytes else {
        throw Self.excess("\(RootProtocol.line.bytes >> 20) MiB in one line")
      }
    }
    do throws(JSONError) { return try JSONReader.parse(bytes, limits: RootProtocol.line) } catch {
      throw Self.malformed("\(error)")
    }
  }

  /// The beginning of the input, which must not have ended.
  private mutating func take(_ start: (ArraySlice<UInt8>) -> ArraySlice<UInt8>) throws(CommandFailure)
    -> ArraySlice<UInt8>
  {
    guard try hasInput() else { throw Self.malformed("it ends too early") }
    let piece: ArraySlice<UInt8> = start(input)
    input = input.dropFirst(piece.count)
    return piece
  }

  private mutating func hasInput() throws(CommandFailure) -> Bool {
    do throws(HostError) {
      if input.isEmpty { input = try HostStream.readStandardInput(atMost: 1 << 16)[...] }
    } catch {
      throw .environment(error)
    }
    return !input.isEmpty
  }

  private func send(_ bytes: [UInt8]) throws(CommandFailure) {
    do throws(HostError) { try HostStream.write(bytes, to: .standardOutput) } catch {
      throw .environment(error)
    }
  }

  private static func malformed(_ reason: String) -> CommandFailure {
    CommandFailure(
      status: .findings, message: "the request is refused: \(reason)",
      help:
        "send it with `imagegen publish --to HOST:DIR` of the boot server's version, \(ToolVersion.number)")
  }

  private static func excess(_ limit: String) -> CommandFailure {
    CommandFailure(
      status: .findings, message: "the request has more than \(limit)", help: "publish fewer nodes at a time")
  }
}
