public import Diagnostics
internal import Host

/// The way into the private network of a `serve --segment`. It is found by its dnsmasq, so no record can outlive it.
public struct SegmentEntrance: Sendable {
  /// Begins a variable of that dnsmasq, whose value is the root that it serves.
  static let sign: String = "IMAGEGEN_SEGMENT="

  private let process: String

  /// Finds a segment that this account serves.
  ///
  /// - Parameter root: `nil` for the only one.
  public init(serving root: String?) throws(CommandFailure) {
    let all: [(process: String, root: String)]
    do throws(HostError) { all = try Self.running() } catch { throw .environment(error) }
    let found: [(process: String, root: String)] = all.filter { server in
      root.map { HostFile.real($0) == HostFile.real(server.root) } ?? true
    }
    guard let first = found.first else {
      throw CommandFailure(
        status: .environment, message: "this account serves no segment" + (root.map { " from \($0)" } ?? ""),
        help:
          "run `\(imagegen: .serve, "--from", root ?? "DIR", "--segment", "230.0.0.1:1234")` in another terminal"
      )
    }
    guard found.count == 1 else {
      throw .usage(
        "\(found.count) segments are served, from " + found.map(\.root).sorted().joined(separator: ", "),
        help: root == nil ? "choose one with --from DIR" : "stop all but one of them")
    }
    process = first.process
  }

  /// Runs a command there in place of this program; returns only where that fails.
  public func enter(_ command: [String]) -> CommandFailure {
    guard HostProgram.find("nsenter") != nil else {
      return LabError.missing(program: "nsenter", package: "util-linux").failure
    }
    return .environment(
      HostProgram.replace(by: ["bash", "-c", Resource.enterSegment, "imagegen", process] + command))
  }

  private static func running() throws(HostError) -> [(process: String, root: String)] {
    let account: UInt32? = try HostFile.status("/proc/\(HostMachine.process)")?.owner
    // A process may end while it is read.
    return try HostFile.list("/proc").map(\.name).filter { Int($0) != nil }.compactMap { process in
      guard (try? HostFile.status("/proc/\(process)"))?.owner == account,
        words(of: process, "cmdline").contains("--interface=\(LabNetwork.card)"),
        let variable = words(of: process, "environ").first(where: { $0.hasPrefix(sign) })
      else { return nil }
      return (process, String(variable.dropFirst(sign.count)))
    }
  }

  private static func words(of process: String, _ file: String) -> [String] {
    let bytes: [UInt8] = (try? HostFile.read("/proc/\(process)/\(file)", limit: 4 << 20)) ?? []
    return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }
}
