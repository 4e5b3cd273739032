import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// Services that crash, wait for other nodes or were never started: what the installer makes of them and says.
@Suite(.requires(.openSSL)) struct ActivationTests {
  /// systemd as far as the installer asks it.
  final class Manager {
    /// What becomes of a unit that is started.
    enum Fate { case runs, crashes, starts, fails }

    /// By unit, and whether the active release is the second one.
    var fate: (_ unit: String, _ isSecond: Bool) -> Fate = { _, _ in .runs }
    /// What systemd says of the last run of a unit.
    var end = "ExecMainCode=1\nExecMainStatus=7"
    /// When a unit that is starting becomes active, in seconds after the first question about a unit.
    var durations: [String: Int] = [:]
    private var began: Int?
    private var running: [String: (fate: Fate, restarts: Int)] = [:]
    private let demo: Demo
    /// The name of the first release.
    var first: String

    init(_ demo: Demo) { (self.demo, first) = (demo, demo.digests[0]) }

    /// The laboratory's calls with this manager behind them.
    func calls() -> LabCalls {
      let calls = LabCalls()
      calls.answer = { [unowned calls] in self.answer($0, now: calls.seconds()) }
      return calls
    }

    func isRunning(_ unit: String) -> Bool { running[unit].map { $0.fate == .runs } ?? false }

    private func answer(_ words: [String], now: Int) -> NodeRun {
      let units = words.filter { $0.hasSuffix(".service") }
      let active = try? HostFile.target(of: demo.root + "/etc/imagegen/current")
      if words.contains("stop") { for unit in units { running[unit] = nil } }
      if words.contains("start") || words.contains("restart") {
        for unit in units { running[unit] = (fate(unit, active != "sets/" + first), 0) }
      }
      guard let unit = units.last else { return NodeRun(status: 0, output: []) }
      if words.contains("show") {
        let state = running[unit]
        let text = "NRestarts=\(state?.restarts ?? 0)\n\(end)\n"
        let phase = state?.fate == .crashes ? "auto-restart" : state?.fate == .fails ? "failed" : "start"
        return NodeRun(status: 0, output: Array((text + "SubState=\(phase)\n").utf8))
      }
      guard words.contains("is-active") else { return NodeRun(status: 0, output: []) }
      if running[unit]?.fate == .crashes { running[unit]?.restarts += 1 }
      began = began ?? now
      if let duration = durations[unit], now - (began ?? now) >= duration { running[unit]?.fate = .runs }
      let state =
        switch running[unit]?.fate {
        case nil: "inactive"
        case .runs: "active"
        case .crashes, .starts: "activating"
        case .fails: "failed"
        }
      return NodeRun(status: state == "active" ? 0 : 3, output: Array((state + "\n").utf8))
    }
  }

  /// The demo's releases with a unit that waits for the service, as the last step of a first boot does.
  private func releases(_ demo: Demo, formsQuorum: Bool = false) throws -> [String] {
    try (1...2).map { version in
      var draft = Demo.draft(version)
      draft.manifest.formsQuorum = formsQuorum
      draft.manifest.units.append(
        BundleManifest.Unit(name: "check.service", isEnabled: true, instances: [], live: nil, ready: nil))
      draft.add(
        "etc/systemd/system/check.service",
        "[Service]\nType=oneshot\nExecStart=/bin/sh\n[Install]\nWantedBy=multi-user.target\n", .unit)
      return try demo.write(draft.bytes(demo.signer), "release\(version)")
    }
  }

  @Test(arguments: [
    ("ExecMainCode=1\nExecMainStatus=7\nResult=exit-code", "exit status 7"),
    ("ExecMainCode=0\nExecMainStatus=0\nResult=resources", "result resources"),
    ("ExecMainCode=2\nExecMainStatus=15\nResult=timeout", "result timeout"),
  ])
  func `a service that keeps crashing is named at once, and not the unit that waits for it`(
    end: String, cause: String
  ) throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      manager.end = end
      let releases = try demo.releases()
      try #require(
        demo.run("install", releases[0], "--secrets", demo.secrets, calls: manager.calls()).status == 0)
      let second = try self.releases(demo)[1]
      manager.fate = { unit, isSecond in isSecond ? unit == "demo.service" ? .crashes : .starts : .runs }
      let calls = manager.calls()
      let began = calls.seconds()
      let outcome = demo.run("install", second, calls: calls)
      #expect(outcome.status == 40)
      #expect(
        outcome.errors.contains("demo.service fails with \(cause) (restarts: 5)"), "\(outcome.errors)")
      #expect(outcome.errors.contains("rolled back to magnus 0.1.0\n"), "\(outcome.errors)")
      #expect(calls.seconds() - began < 60)
      #expect(manager.isRunning("demo.service"))
    }
  }

  @Test func `a release is back when its service runs, whether or not other nodes are up`() throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      let releases = try demo.releases()
      try #require(
        demo.run("install", releases[0], "--secrets", demo.secrets, calls: manager.calls()).status == 0)
      manager.fate = { _, isSecond in isSecond ? .fails : .starts }
      let outcome = demo.run("install", releases[1], calls: manager.calls())
      #expect(outcome.status == 40, "\(outcome.errors)")
      #expect(outcome.errors.contains("demo.service is starting"), "\(outcome.errors)")
      // One that crashes again is not back.
      manager.fate = { _, isSecond in isSecond ? .fails : .crashes }
      let worse = demo.run("install", releases[1], calls: manager.calls())
      #expect(worse.status == 41)
      #expect(
        worse.errors.contains("magnus 0.1.0 is installed again, but its services do not run"),
        "\(worse.errors)")
    }
  }

  @Test func `a first release that does not live leaves none, and says so`() throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      manager.fate = { _, _ in .fails }
      let outcome = demo.run(
        "install", try demo.releases()[0], "--secrets", demo.secrets, calls: manager.calls())
      #expect(outcome.status == 40)
      #expect(outcome.errors.contains("no release was installed before"), "\(outcome.errors)")
      #expect(!outcome.errors.contains("rolled back to"), "\(outcome.errors)")
      #expect(demo.run("status").output.hasPrefix("no release is installed\n"))
    }
  }

  @Test(arguments: [("30s", 120), ("600s", 600), ("-1s", 120)])
  func `a service that is starting gets the time that its unit allows`(limit: String, seconds: Int) throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      manager.fate = { unit, _ in unit == "slow.service" ? .starts : .runs }
      var draft = Demo.draft(1)
      draft.manifest.units.append(
        BundleManifest.Unit(name: "slow.service", isEnabled: true, instances: [], live: nil, ready: nil))
      draft.add(
        "etc/systemd/system/slow.service",
        "[Service]\nExecStart=/bin/sh\nTimeoutStartSec=\(limit)\n[Install]\nWantedBy=multi-user.target\n",
        .unit)
      let release = try demo.write(draft.bytes(demo.signer), "slow")
      let outcome = demo.run("install", release, "--secrets", demo.secrets, calls: manager.calls())
      #expect(outcome.errors.contains("slow.service is not running after \(seconds) s"), "\(outcome.errors)")
    }
  }

  @Test(arguments: [([100, 200, 300], nil), ([100, 300, 400], "slow1.service")] as [([Int], String?)])
  func `services that start one after another each get their time`(ends: [Int], late: String?) throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      manager.fate = { unit, _ in unit.hasPrefix("slow") ? .starts : .runs }
      var draft = Demo.draft(1)
      for (index, end) in ends.enumerated() {
        let name = "slow\(index).service"
        manager.durations[name] = end
        draft.manifest.units.append(
          BundleManifest.Unit(name: name, isEnabled: true, instances: [], live: nil, ready: nil))
        draft.add(
          "etc/systemd/system/" + name,
          "[Service]\nExecStart=/bin/sh\nTimeoutStartSec=120s\n[Install]\nWantedBy=multi-user.target\n", .unit
        )
      }
      let release = try demo.write(draft.bytes(demo.signer), "chain")
      let outcome = demo.run("install", release, "--secrets", demo.secrets, calls: manager.calls())
      #expect(outcome.status == (late == nil ? 0 : 40), "\(outcome.errors)")
      if let late {
        #expect(outcome.errors.contains("\(late) is not running after 120 s"), "\(outcome.errors)")
      }
    }
  }

  @Test func `the first nodes of a cluster can be installed one after the other`() throws {
    try Demo.with { demo in
      let manager = Manager(demo)
      manager.fate = { _, _ in .starts }
      let release = try releases(demo, formsQuorum: true)[0]
      let outcome = demo.run("install", release, "--secrets", demo.secrets, calls: manager.calls())
      #expect(outcome.status == 0, "\(outcome.errors)")
      #expect(outcome.errors.contains("demo.service is starting; it may be waiting for other nodes"))
    }
  }

  /// A run that ends between the switch and the start leaves files of one release and processes of another.
  @Test func `after a run was cut off, services run what is active or are reported`() throws {
    try Demo.with { demo in
      try HostFile.makeDirectories(demo.root + "/run", mode: 0o755)
      let manager = Manager(demo)
      let releases = try demo.releases()
      try #require(
        demo.run("install", releases[0], "--secrets", demo.secrets, calls: manager.calls()).status == 0)
      for (verb, isBroken, status) in [
        (["recover"], false, 34), (["recover"], true, 42), (["install", releases[1]], false, 0),
        (["install", releases[1]], true, 42),
      ] as [([String], Bool, Int32)] {
        let cut = manager.calls()
        cut.before = { name, call in
          let isSwitched = cut.changes.contains {
            if case .rename(_, NodePaths.current) = $0 { true } else { false }
          }
          if name == "run", isSwitched, cut.killBefore == nil { cut.killBefore = call - 1 }
        }
        demo.run("install", releases[1], calls: cut)
        #expect(cut.isDead)
        #expect(demo.run("status").errors.contains("a run was interrupted"))
        manager.fate = { _, _ in isBroken ? .fails : .runs }
        let calls = manager.calls()
        let outcome = demo.run(verb, calls: calls)
        #expect(outcome.status == status, "\(verb): \(outcome.errors)")
        #expect(calls.programs.contains { $0.contains("restart") && $0.contains("demo.service") }, "\(verb)")
        #expect(outcome.errors.contains("but its services do not run") == isBroken, "\(outcome.errors)")
        manager.fate = { _, _ in .runs }
        #expect(demo.run(["install", releases[1]], calls: manager.calls()).status == 0)
        #expect(manager.isRunning("demo.service"))
        #expect(demo.run(["rollback"], calls: manager.calls()).status == 0)
        #expect(try HostFile.status(demo.root + "/run/imagegen/unsettled") == nil)
      }
    }
  }

  @Test func `status tells a run that is under way from one that was cut off`() throws {
    try Demo.with { demo in
      let releases = try demo.releases()
      try #require(demo.run("install", releases[0], "--secrets", demo.secrets, "--no-start").status == 0)
      let calls = LinuxCalls()
      let root = calls.openNamed(demo.root, isFolder: true)
      defer { _ = calls.close(root) }
      try TransactionLog(NodeTree(calls: calls, root: root)).begin([
        .begin(oldID: demo.digests[0], newID: demo.digests[1], stagesRelease: true)
      ])
      for isBusy in [true, false] {
        let calls = LabCalls()
        calls.isBusy = isBusy
        let status = demo.run("status", "--json", calls: calls)
        #expect(
          status.output.contains("\"interrupted\":\(!isBusy),\"running\":\(isBusy)"), "\(status.output)")
        #expect(status.errors.contains("recover") != isBusy, "\(status.errors)")
      }
    }
  }

  /// The voters of a group without a cluster-config.json are those that the release names.
  @Test(arguments: [(false, 1, "demo has 1 of 3 voters"), (true, 0, "healthy")])
  func `cluster-health counts the voters that the active release names`(
    arePeersUp: Bool, status: Int32, said: String
  ) throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.ports = [
        BundleManifest.Port(transport: "tcp", number: 8080, address: nil, unit: "demo.service")
      ]
      // On the other machines the group's port has another number here, so that one can be closed alone.
      draft.manifest.ports.append(
        BundleManifest.Port(transport: "tcp", number: 8081, address: nil, unit: "demo.service"))
      draft.manifest.peers = ["homer", "datardos"].map {
        BundleManifest.Peer(node: $0, host: $0, transport: "tcp", port: 8081)
      }
      draft.manifest.quorums = [
        BundleManifest.Quorum(group: "demo", unit: "demo.service", size: 3, need: 2, votes: true)
      ]
      draft.add(
        "etc/imagegen/first-boot.json",
        """
        {"version":1,"node":"magnus","state_directory":"/var/lib/first-boot","cluster_health_timeout_ms":0,
        "steps":{},"health":{"demo":{"live":{"tcp":8080}}}}
        """)
      let bundle = try demo.write(draft.bytes(demo.signer), "voters")
      let installed = demo.run("install", bundle, "--secrets", demo.secrets, "--no-start")
      try #require(installed.status == 0, "\(installed.errors)")
      try HostFile.write(
        Array("10.0.0.2 homer\n10.0.0.3 datardos\n".utf8), to: demo.root + "/etc/hosts", mode: 0o644)
      let calls = LabCalls()
      calls.closedPorts = arePeersUp ? [] : [8081]
      let outcome = demo.run("cluster-health", calls: calls)
      #expect(outcome.status == status, "\(outcome.errors)")
      #expect((outcome.output + outcome.errors).contains(said), "\(outcome.errors)")
    }
  }
}
