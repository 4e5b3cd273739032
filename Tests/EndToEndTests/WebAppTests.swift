import Host
import Repository
import Testing

/// A project with one fleet of web servers, as far as no node is asked. Tests/Rollout/Lab/asking.py has the rest.
@Suite struct WebAppTests {
  private func withShop(_ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      try HostFile.removeTree(place.profiles)
      try HostFile.makeDirectories(place.profiles, mode: 0o755)
      try place.copy(Repository.root + "/Tests/Rollout/Lab/shop", to: place.profiles + "/shop")
      try body(place)
    }
  }

  private static let implying = ["secrets", "build", "diff", "bringup", "deploy --offline"]

  private func words(_ line: String) -> [String] { line.split(separator: " ").map(String.init) }

  @Test func `the name of the only fleet can be left out`() throws {
    try withShop { place in
      try place.require("secrets")
      try place.require("build")
      for line in Self.implying {
        let (short, long) = (try place.run(words(line)), try place.run(words(line) + ["shop"]))
        #expect(short.status == 0 && short.output == long.output && short.errors == long.errors, "\(short)")
      }
      // A fleet with errors counts: the others are not the only one.
      try HostFile.makeDirectories(place.profiles + "/next", mode: 0o755)
      try HostFile.write(Array("[".utf8), to: place.profiles + "/next/fleet.yaml", mode: 0o644)
      for verb in ["build", "bringup", "pin", "deploy", "rollback", "status", "history"] {
        let outcome = try place.run(verb)
        #expect(outcome.status == 2 && outcome.errors.contains("name one of: next, shop"), "\(outcome)")
      }
    }
  }

  @Test func `an unset or empty variable in place of the name does no harm`() throws {
    try withShop { place in
      for line in [
        "deploy --yes", "rollback --last -y", "remove --yes", "install", "rollback --yes",
        "rollback 0.1.0 --yes", "secrets --start-anew", "run -c true", "deploy shop --dry-run --yes",
      ] {
        #expect(try place.run(words(line)).status == 2, "\(line)")
      }
      for line in Self.implying + ["pin", "status", "history", "rollback", "deploy --yes"] {
        let outcome = try place.run(words(line) + [""])
        #expect(outcome.status != 0 && outcome.errors.hasPrefix("imagegen: "), "\(line): \(outcome)")
      }
      #expect(try place.names("") == ["profiles"])
    }
  }

  @Test func `commands that are offered in the lab stay in the lab`() throws {
    try withShop { place in
      let lab = ["IMAGEGEN_LAB": place.out + "/.lab"]
      for line in [
        "build", "build --format json", "deploy --yes", "deploy --resume", "deploy --offline",
      ] {
        // Only a signed release gets a plan.
        if line == "deploy --offline" {
          for verb in ["secrets", "build"] { #expect(try place.run([verb], environment: lab).status == 0) }
        }
        let outcome = try place.run(words(line), environment: lab)
        let offered = (outcome.output + outcome.errors).split(
          separator: "`imagegen ", omittingEmptySubsequences: false
        ).dropFirst()
        #expect(!offered.isEmpty && offered.allSatisfy { $0.hasPrefix("lab ") }, "\(line): \(outcome)")
        #expect(!offered.contains { $0.hasPrefix("lab lab") || $0.contains("--out") }, "\(line): \(outcome)")
      }
      try place.require("secrets")
      try place.require("build")
      #expect(try place.run("deploy", "--offline").output.contains("`imagegen deploy shop --yes`"))
      // What the user has typed stays as it is.
      let odd = try place.run("status", "`imagegen deploy`", environment: lab)
      #expect(odd.errors.contains("no fleet or node named `imagegen deploy`"))
    }
  }

  @Test func `a hook that cannot run stops deploy before it builds`() throws {
    try withShop { place in
      try place.edit("profiles/shop/fleet.yaml", "networks:", "rollout: {after: [notify, ops]}\nnetworks:")
      for cause in ["is not a file", "is not executable"] {
        for line in ["deploy --offline", "rollback --dry-run"] {
          let outcome = try place.run(words(line))
          #expect(
            outcome.status == 1 && outcome.errors.contains("[RO090]: the hook `notify` \(cause)"),
            "\(outcome)")
        }
        try HostFile.write([], to: place.profiles + "/shop/notify", mode: 0o644)
      }
      #expect(try place.names("") == ["profiles"])
    }
  }

  @Test func `nothing speaks of a cluster, and no unit is drawn as missing`() throws {
    try withShop { place in
      try place.edit(
        "profiles/shop/services/web.yaml", "start:",
        "unit: {Unit: {Wants: redis.service, After: redis.service}}\nstart:")
      // A unit of that name is on by default, and the pages show the units that a node has.
      try place.edit(
        "profiles/shop/fleet.yaml", "  firewall:", "  first-boot: {cluster-health: false}\n  firewall:")
      try place.require("secrets")
      try place.require("build")
      let pages = try ["index.html", "RUNBOOK.md", "web1/report/index.html"].map {
        try place.text("out/shop/" + $0)
      }
      let plans = try ["deploy --offline", "bringup"].map { try place.run(words($0)).output }
      for text in pages + plans {
        let said = Set(text.lowercased().split { !$0.isLetter }.map(String.init))
        let foreign = [
          "cluster", "clusters", "quorum", "majority", "join", "joins", "joining", "bootstrap", "voters",
        ]
        #expect(said.contains("web") && said.intersection(foreign) == [], "\(text.prefix(60))")
      }
      let graph = try place.text("out/shop/web1/report/graph.svg")
      for unit in ["nftables.service", "redis.service"] {
        #expect(graph.contains("<g class=\"unit optional\"><title>\(unit), which is optional"))
      }
      #expect(!graph.contains("unit missing") && !graph.contains("does not exist"))
    }
  }

  @Test func `a plan fits 80 columns, and its command stays whole`() throws {
    try Workplace.with { place in
      let out = "the results of the last build of all fleets"
      try place.replaceExampleKey()
      try place.require("secrets", "plasmacloud")
      try place.require("build", "plasmacloud", "--out", out)
      let plan = try place.require("deploy", "plasmacloud", "--offline", "--out", out, "--reboot", "needed")
        .output
      #expect(
        plan.split(separator: "\n").filter { $0.count > 80 } == [
          "  `imagegen deploy plasmacloud --reboot needed --out '\(out)' --yes`"
        ])
    }
  }
}
