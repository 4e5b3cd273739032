import Host
import InstallerCalls
import Testing

/// How the installer runs other programs. Tests/Node/FirstBoot has what depends on its environment.
struct ProgramRunTests {
  /// Longer than any test, so that a run which waits for it fails by its status.
  private static let long = 600_000

  private func run(_ script: String, input: [UInt8] = [], limit: Int = 100, milliseconds: Int = long)
    -> NodeRun
  {
    LinuxCalls().run(["sh", "-c", script], input: input, outputLimit: limit, milliseconds: milliseconds)
  }

  @Test func `a run has the output and the status of its program`() {
    #expect(run("cat; exit 3", input: [1, 2]) == NodeRun(status: 3, output: [1, 2]))
    #expect(run("kill -TERM $$").status == 128 + 15)
    #expect(run("exit 127").status == 127)
  }

  @Test func `more than a pipe holds goes both ways, and is cut at the limit`() {
    let input = [UInt8](repeating: 7, count: 1 << 20)
    #expect(run("cat", input: input, limit: 1 << 20).output.count == input.count)
    #expect(run("cat", input: input, limit: 2) == NodeRun(status: 0, output: [7, 7]))
  }

  @Test(arguments: [("no-such-program", -2), ("/dev/null", -13)] as [(String, Int32)])
  func `a program that cannot start says why`(name: String, status: Int32) {
    #expect(LinuxCalls().run([name], input: [], outputLimit: 0, milliseconds: Self.long).status == status)
  }

  @Test(arguments: [
    "exec sleep 600", "exec sleep 600 <&- >&-", "exec yes", "trap '' TERM; sleep 600", "kill -STOP $$",
  ])
  func `the time limit holds whatever a program does`(script: String) {
    #expect(run(script, milliseconds: 200).status == -NodeErrno.timedOut.number)
  }

  @Test func `a run ends with its program, although a child keeps the output open`() throws {
    let result = run("sleep 900 2>&- & printf $!")
    #expect(result.status == 0)
    let child = try #require(Int(String(decoding: result.output, as: UTF8.self)))
    #expect(run("kill \(child)").status == 0)
  }

  @Test func `what a program has started ends with it when time is up`() throws {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-run")
    defer { try? HostFile.removeTree(folder) }
    let lock = folder + "/lock"
    #expect(run("flock \(lock) sleep 900 & wait", milliseconds: 500).status == -NodeErrno.timedOut.number)
    #expect(run("flock --timeout 60 \(lock) true").status == 0)
  }
}
