import Testing

/// What `deploy` and `run` decide before they contact a node. Tests/Rollout/Lab has the rest.
@Suite struct DeployArgumentTests {
  @Test func `contradicting and malformed options are refused`() throws {
    try Workplace.with { place in
      for options in [
        "--yes", "--rollback", "--remove node01", "--confirm-within 3s", "--confirm-within soon", "--all",
        "--skip BOGUS", "--canary node03 --without node03", "--interrupt chainfire unibus",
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
      try place.require("secrets", "plasmacloud")
      try place.require("build", "plasmacloud", "--out", "my out")
      let plan = try place.require(
        "deploy", "plasmacloud", "--offline", "--out", "my out", "--reboot", "needed"
      ).output
      #expect(plan.contains("3 nodes in 3 steps") && plan.contains("then: task chainfire.members on node01"))
      #expect(plan.contains("`imagegen deploy plasmacloud --reboot needed --out 'my out' --yes`"))
    }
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
