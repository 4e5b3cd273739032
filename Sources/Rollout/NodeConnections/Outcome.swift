internal import Encodings
public import Host

extension NodeShell {
  /// What a command ended with.
  public struct Outcome: Hashable, Sendable {
    /// Its exit status.
    public let status: Int32
    /// What it said last, for people.
    public let message: String

    /// Describes a step that did not run on the node.
    public init(status: Int32 = 0, message: String = "") {
      self.status = status
      self.message = message
    }

    /// Reads the JSON lines of the installer, or what another program said.
    public init(_ result: HostProgram.Result) {
      status = result.status
      let lines = result.errors.split(separator: 10).map { Array($0) }
      let errors = lines.compactMap { line -> String? in
        guard let value = try? JSONReader.parse(line), value["level"]?.text == "ERROR" else { return nil }
        return ["rule", "subject", "message"].compactMap { value[$0]?.text }.joined(separator: ": ")
      }
      message =
        errors.isEmpty
        ? lines.last.map { String(decoding: $0, as: UTF8.self) } ?? "exit status \(result.status)"
        : errors.prefix(5).joined(separator: "; ")
    }

    /// Whether the command did what it should; 50 says that rules were waived.
    public var isDone: Bool { status == 0 || status == 50 }
    /// Whether another installer or another rollout has the node.
    public var isBusy: Bool { status == 32 }
  }

  func command(
    _ script: String, _ arguments: [String] = [], input: [UInt8] = [], on host: RemoteHost,
    route: Route = .shared, seconds: Int = 60
  ) async throws(ConnectionFailure) -> Outcome {
    Outcome(try await run(script, arguments, input: input, on: host, route: route, seconds: seconds))
  }
}
