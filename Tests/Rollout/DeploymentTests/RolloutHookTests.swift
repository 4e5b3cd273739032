import FleetAccess
import Diagnostics
import Encodings
import FleetModel
import Host
import Testing

@testable import Deployment

struct RolloutHookTests {
  private func run(_ script: String, seconds: Int = 60, then check: (Report, String) throws -> Void)
    async throws
  {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-hook")
    defer { try? HostFile.removeTree(folder) }
    try HostFile.write(Array("#!/bin/sh\n\(script)\n".utf8), to: folder + "/a=b", mode: 0o755)
    var hook = RolloutHook(
      Sourced("a=b", .standard("hook")), arguments: ["$HOME *"], in: folder, of: try #require(Name("shop")))
    hook.timeoutSeconds = seconds
    #expect(hook.executableFindings.diagnostics == [])
    try check(
      await hook.run(with: .string("done"), progress: ProgressLog(isTerminal: false) { _ in }), folder)
  }

  @Test func `a hook runs in its directory, with its words and the result`() async throws {
    try await run(#"{ echo "$1"; cat; } >told"#) { report, folder throws in
      #expect(report.diagnostics == [])
      #expect(try HostFile.read(folder + "/told", limit: 100) == Array("$HOME *\n\"done\"\n".utf8))
    }
  }

  @Test func `a hook that fails is a warning with its output`() async throws {
    try await run("echo no network >&2; exit 7") { report, _ in
      #expect(report.diagnostics.map(\.message) == ["the hook `a=b` exited with 7"])
      #expect(report.diagnostics.first?.quotation == ["no network"] && !report.hasErrors)
    }
  }

  @Test func `a hook that hangs is ended with the programs that it has started`() async throws {
    try await run("flock held sleep 900", seconds: 1) { report, folder throws in
      #expect(report.diagnostics.map(\.message) == ["the hook `a=b` did not end within 1 s"])
      #expect(!report.hasErrors)
      #expect(try HostProgram.run(["flock", "--wait", "60", folder + "/held", "true"]).status == 0)
    }
  }
}
