import Host
import Testing

@testable import NodeConnections

/// With this machine's shell in place of a node's.
struct ScriptServerTests {
  private func server(after login: String = "echo welcome") throws -> ScriptServer {
    try ScriptServer { call in
      let (words, input) = call.login(
        to: RemoteHost(node: "node01", destination: "node01", user: "root"), options: [])
      return (["sh", "-c", "\(login); export SERVER=$$; exec \(words.last ?? "")"], input)
    }
  }

  @Test func `each script has its own input, output and status`() async throws {
    let server = try server()
    let bytes = (0..<300_000).map { UInt8(truncatingIfNeeded: $0) }
    let cases: [(ScriptCall, HostProgram.Result)] = [
      (ScriptCall(script: "cat; printf a >&2", input: bytes), .init(status: 0, output: bytes, errors: [97])),
      // It leaves its input, its directory and a variable behind.
      (ScriptCall(script: "cd /; a=1; exit 255", input: bytes), .init(status: 255, output: [], errors: [])),
      (ScriptCall(script: "printf '%s\\n\\n' \"$a\"; cat"), .init(status: 0, output: [10, 10], errors: [])),
    ]
    for (call, result) in cases { #expect(try await server.run(call) == result) }
    #expect(try await server.run(ScriptCall(script: "if")).status == 2)
    #expect(server.isRunning)
  }

  @Test func `a server that ends or hangs is a lost connection`() async throws {
    for call in [ScriptCall(script: "kill -9 $SERVER"), ScriptCall(script: "sleep 3", seconds: 0)] {
      let server = try server()
      #expect(try await server.run(ScriptCall(script: "true")).status == 0)
      let failure = await #expect(throws: ConnectionFailure.self) { try await server.run(call) }
      #expect(failure?.isSilence == true && !server.isRunning)
    }
  }

  @Test func `a login that does not start the server says why`() async throws {
    let server = try server(after: "echo sudo: a password is required >&2; exit 1")
    await #expect(throws: ConnectionFailure.needsPassword) {
      try await server.run(ScriptCall(script: "true"))
    }
  }

  @Test(arguments: 0...7)
  func `a copy goes on after the bytes that the node has`(sent: Int) throws {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-copy")
    defer { try? HostFile.removeTree(folder) }
    try HostFile.write(Array("0123456789".utf8), to: folder + "/bundle", mode: 0o644)
    let copy = BundleCopy(of: folder + "/bundle", digest: "ab", ranges: [0..<3, 4..<5, 7..<10])
    let result = try HostProgram.run(["cat"], source: .file(copy.path, copy.ranges(after: sent)))
    #expect(result.output == Array("0124789".utf8.dropFirst(sent)))
    #expect(copy.cached != BundleCopy(of: copy.path, digest: "ab", ranges: [0..<7]).cached)
  }
}
