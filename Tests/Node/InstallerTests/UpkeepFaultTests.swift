import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// The verbs that bring no release, killed before each of their calls.
@Suite(.requires(.openSSL)) struct UpkeepFaultTests {
  /// A node that runs release 1, and has apt.
  private func withNode(_ body: (Demo, _ calls: () -> LabCalls, ActivationTests.Manager) throws -> Void)
    throws
  {
    try Demo.with { demo in
      let manager = ActivationTests.Manager(demo)
      let first = try demo.releases()[0]
      try #require(demo.run("install", first, "--secrets", demo.secrets, calls: manager.calls()).status == 0)
      try HostFile.makeDirectories(demo.root + "/usr/bin", mode: 0o755)
      try HostFile.write([], to: demo.root + "/usr/bin/apt-get", mode: 0o755)
      try body(
        demo,
        {
          let calls = manager.calls()
          calls.running = demo.root
          return calls
        }, manager)
    }
  }

  /// Kills a command before each call that starts a program or follows a change to the disk.
  private func sweep(
    _ words: [String], _ demo: Demo, _ calls: () -> LabCalls, then check: (String) throws -> Void
  ) throws {
    let whole = calls()
    let outcome = demo.run(words, calls: whole, root: "/")
    try #require(outcome.status == 0, "\(outcome.errors)")
    let programs = whole.names.indices.filter { whole.names[$0] == "run" }
    try #require(!programs.isEmpty)
    for point in Set(whole.alike.map { $0.lowerBound - 1 } + programs + programs.map { $0 + 1 }).sorted() {
      let killed = calls()
      killed.killBefore = point
      demo.run(words, calls: killed, root: "/")
      try check("\(words[0]) killed after call \(point)")
    }
  }

  @Test(arguments: [["restart", "demo.service"], ["upgrade"]])
  func `after a kill the release is whole, and the next run has its service running`(words: [String]) throws {
    try withNode { demo, calls, manager in
      let release = try Demo.snapshot(demo.root + "/etc")
      try sweep(words, demo, calls) { label throws in
        #expect(try Demo.snapshot(demo.root + "/etc") == release, "\(label)")
        let next = demo.run(words, calls: calls(), root: "/")
        #expect(next.status == 0 && manager.isRunning("demo.service"), "\(label): \(next.errors)")
        #expect(try HostFile.status(demo.root + "/" + NodePaths.unsettledUnits) == nil, "\(label)")
        #expect(demo.run("attest").status == 0, "\(label)")
      }
    }
  }
}
