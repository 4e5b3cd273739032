import Encodings
import Host
import Testing

/// What `deploy` and `run` decide before they contact a node. Tests/Rollout/Lab has the rest.
@Suite struct DeployArgumentTests {
  @Test func `contradicting and malformed options are refused`() throws {
    try Workplace.with { place in
      for options in [
        "--yes", "--confirm-within 3s", "--confirm-within soon", "--all",
        "--skip BOGUS", "--at-once 0", "--at-once 101%", "--at-once half", "--canary node03 --without node03",
        "--interrupt chainfire unibus",
      ] {
        let outcome = try place.run(
          ["deploy", "plasmacloud", "--offline"] + options.split(separator: " ").map(String.init))
        #expect(outcome.status == 2 && outcome.errors.contains(options.prefix { $0 != " " }), "\(outcome)")
      }
      #expect(try place.run("run", "plasmacloud/node01").status == 2)
    }
  }

  @Test func `the offered command keeps directories and decisions`() throws {
    try Workplace.with { place in
      try place.replaceExampleKey()
      try place.require("secrets", "plasmacloud")
      try place.require("build", "plasmacloud", "--out", "my out")
      let plan = try place.require(
        "deploy", "plasmacloud", "--offline", "--out", "my out", "--reboot", "needed"
      ).output
      #expect(plan.contains("3 nodes in 3 steps") && plan.contains("then: task chainfire.members on node01"))
      #expect(plan.contains("`imagegen deploy plasmacloud --reboot needed --out 'my out' --yes`"))
    }
  }

  @Test func `twelve web servers get the same steps for any number of jobs`() throws {
    try withWebServers(12) { place in
      for jobs in ["1", "2", "32"] { #expect(try steps(place, "--jobs", jobs) == [1, 4, 4, 3]) }
      #expect(try steps(place, "--at-once", "50%") == [1, 6, 5])
      #expect(try steps(place, "--without", "web01") == [1, 3, 3, 3, 1])
      let plan = try place.require("deploy", "shop", "--offline").output
      #expect(plan.contains("1. update; first node of web\n") && !plan.contains("majority"))
    }
  }

  @Test func `the option overrides how many nodes the fleet restarts at once`() throws {
    try withWebServers(6, "rollout: {at-once: 3}\n") { place throws in
      #expect(try steps(place) == [1, 3, 2])
      #expect(try steps(place, "--at-once", "1") == [1, 1, 1, 1, 1, 1])
    }
  }

  @Test func `the plan warns if a service is left with one node`() throws {
    try withWebServers(2) { place in
      let outcome = try place.require("deploy", "shop", "--offline", "--without", "web02")
      #expect(outcome.errors.contains("warning[RO016]: web01 restarts service web"), "\(outcome)")
      #expect(try !place.require("deploy", "shop", "--offline").errors.contains("RO016"))
    }
  }

  private func withWebServers(_ count: Int, _ keys: String = "", _ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      func write(_ text: String, to path: String) throws {
        let file = place.profiles + "/shop/" + path
        try HostFile.makeDirectories(WorkingFolder.parent(of: file), mode: 0o755)
        try HostFile.write(Array(text.utf8), to: file, mode: 0o644)
      }
      try write(
        """
        fleet: {schema: 1, name: shop, imagegen: 0.6.0}
        release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
        networks: {public: {}}
        defaults: {target: {distribution: debian, version: "12"}, services: [web]}
        \(keys)
        """, to: "fleet.yaml")
      try write(
        "service: web\nprogram: {main: {path: /bin/sleep}}\ncommand: [{program: main}, infinity]\n",
        to: "services/web.yaml")
      for number in 1...count {
        let name = number < 10 ? "web0\(number)" : "web\(number)"
        try write("node: \(name)\naddresses: {public: 10.0.0.\(number)}\n", to: "nodes/\(name).yaml")
      }
      try place.require("secrets", "shop")
      try place.require("build", "shop")
      try body(place)
    }
  }

  /// How many nodes each step has.
  private func steps(_ place: Workplace, _ options: String...) throws -> [Int] {
    let outcome = try place.run(["deploy", "shop", "--offline", "--format", "json"] + options)
    let waves = try JSONReader.parse(Array(outcome.output.utf8))["plans"]?.elements?.first?["waves"]?.elements
    return waves?.compactMap { $0["nodes"]?.elements?.count } ?? []
  }

  @Test func `an unknown or ambiguous task lists those that exist`() throws {
    try Workplace.with { place in
      for task in ["members", "membres"] {
        let outcome = try place.run("run", "plasmacloud/node01", task)
        #expect(outcome.status == 1 && outcome.errors.contains("flaredb.members"), "\(outcome)")
      }
    }
  }
}
