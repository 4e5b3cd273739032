import Bundles
import Encodings
import Testing

/// What the installer writes is what a rollout reads.
@Suite struct AnswerTests {
  @Test func `a status with every member is read as it was written`() {
    var status = InstallerStatus()
    status.active = .init(
      id: "ab.2", fleet: "shop", node: "web1", version: "1.2.3", sequence: 7, builder: "0.2.0")
    (status.waived, status.previous, status.floor, status.staged) = (["ND035"], "cd", 7, "ef")
    (status.isInterrupted, status.isRunning, status.idle, status.bootID) = (
      true, false, ["a.service"], "boot"
    )
    status.unconfirmed = .init(release: "ab.2", seconds: 9)
    status.lease = .init(run: "ci/1", since: "then", seconds: 8)
    status.clock = .init(time: "now", isSynchronised: true)
    status.services = [.init(unit: "b.service", isLive: true, isReady: true, reason: "why", since: "then")]
    status.certificates = [.init(path: "/a.crt", notAfter: "later")]
    status.groups = [.init(name: "store", voters: 3, unit: "b.service", votes: true)]
    status.lostSettings = [.init(key: "vm.swappiness", wanted: "1", found: "60", file: "/etc/sysctl.conf")]
    status.undeclaredListeners = [.init(transport: "tcp", port: 111, unit: "rpcbind.service")]
    status.directories = ["/var/lib/b"]
    status.keys = .init(trusted: ["01"], revoked: ["02"], threshold: 2, problem: "what")
    status.lastRun = .init(
      operation: "install", release: "ab.2", status: 40, time: "then", run: "ci/1", message: "failed",
      unit: "a.service")
    for (field, empty) in zip(
      Mirror(reflecting: status).children, Mirror(reflecting: InstallerStatus()).children)
    {
      #expect("\(field.value)" != "\(empty.value)", "set \(field.label ?? "") above")
    }
    #expect(InstallerStatus(status.json) == status)
    #expect(InstallerStatus(InstallerStatus().json) == InstallerStatus())
  }

  @Test func `a plan is read as it was written`() {
    var plan = ReleasePlan()
    (plan.isChanged, plan.added, plan.changed, plan.removed, plan.bytes) = (true, ["a"], ["b"], ["c"], 4)
    (plan.restarts, plan.reloads, plan.stops) = (["d.service"], ["e.service"], ["f.service"])
    (plan.removedPackages, plan.aptObstacle) = (["g"], "no lists")
    (plan.returningSettings, plan.overriddenSettings) = (["h = 1"], ["i in /etc/sysctl.conf"])
    plan.commands = ["/usr/sbin/postmap /etc/postfix/transport"]
    #expect(ReleasePlan(plan.json) == plan)
  }

  @Test func `a log line and a statement of drift are read as they were written`() {
    var line = LogLine(level: "ERROR", message: "is taken", subject: "tcp 80")
    (line.code, line.rule, line.help, line.answer) = (.port, .port, "stop it", "GET /: 400")
    let json = line.json(time: "now", service: "imagegen-install", operation: "check", more: [])
    #expect(LogLine(json) == line)
    #expect(ReleasePlan(json) == nil)
    let drift = DriftStatement(differences: [.init(path: "/etc/a", what: "was edited")])
    #expect(DriftStatement(drift.json(node: "web1", digest: "ab", date: "now")) == drift)
  }
}
