import Host
import Repository
import Requirements
import Testing

/// The examples of Debian's own services, as far as no node is asked. Tests/Rollout/Lab/shop.py has the rest.
@Suite(.requires(.git)) struct StackTests {
  /// Builds one of them, as the only fleet of a repository.
  private func withStack(_ name: String, _ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      try HostFile.removeTree(place.profiles)
      try HostFile.makeDirectories(place.profiles, mode: 0o755)
      try place.copy(Repository.root + "/profiles/examples/stacks/" + name, to: place.profiles + "/" + name)
      let track = ["sh", "-ec", "git init -q; git add profiles"]
      try #require(try HostProgram.run(track, directory: place.folder).status == 0)
      try place.require("secrets")
      try place.require("build", "--all")
      try body(place)
    }
  }

  @Test(arguments: ["galera", "patroni", "prometheus", "redis", "shop"])
  func `an example has no finding`(name: String) throws {
    try withStack(name) { place in
      let errors = try place.require("check").errors
      #expect(!errors.contains("warning["), "\(errors)")
    }
  }

  @Test func `a list repeats its line, and a value that looks like a marker stays`() throws {
    try withStack("shop") { place in
      let site = "out/shop/web1/files/etc/nginx/sites-available/default"
      let servers = try place.text(site).split(separator: "\n").filter { $0.contains(":8000") }
      #expect(servers.count == 2 && servers[0].contains("10.77.0.11:") && servers[1].contains("10.77.0.12:"))
      try place.edit("profiles/shop/services/nginx.yaml", "{port: http}", "\"@APP@ $1 \\\\1\"")
      try place.require("build", "--all")
      #expect(try place.text(site).contains("listen @APP@ $1 \\1"))
    }
  }

  @Test func `a secret in a file is in no output but the node's secrets`() throws {
    try withStack("redis") { place in
      let secret = try place.text("secrets/redis/keys/password").filter { !$0.isNewline }
      let holders = try HostProgram.run(
        ["grep", "-rlFf", "-", "out"], input: Array(secret.utf8), directory: place.folder)
      let paths = Outcome(holders).output.split(separator: "\n")
      #expect(!paths.isEmpty && paths.allSatisfy { $0.contains("/extra-files/") }, "\(paths)")
      let recipe = "files/etc/imagegen/recipes/etc/redis/redis.conf.json"
      #expect(try place.text("out/redis/redis2/" + recipe).contains("replicaof 10.77.0.21 6379"))
      #expect(try !place.text("out/redis/redis1/" + recipe).contains("replicaof 10"))
    }
  }

  @Test(arguments: [("8MB", "16MB", "reload"), ("'*'", "'0.0.0.0'", "restart")])
  func `diff tells a reload from a restart`(old: String, new: String, effect: String) throws {
    try withStack("shop") { place in
      try place.edit("profiles/shop/services/postgresql.yaml", old, new)
      #expect(try place.run("diff", "--fail-on", effect).status == 1)
      #expect(try place.run("diff", "--fail-on", effect == "reload" ? "restart" : "port").status == 0)
    }
  }

  @Test func `the database, its accounts and the migration come before the app`() throws {
    try withStack("shop") { place in
      let plan = try place.run(["deploy", "--offline"], environment: ["IMAGEGEN_LAB": place.out + "/.lab"])
      let places = ["db1  ->", "task postgresql.accounts", "task app.migrate", "web1  ->", "web2  ->"]
        .compactMap { plan.output.firstRange(of: $0)?.lowerBound }
      #expect(places.count == 5 && places == places.sorted(), "\(plan)")
    }
  }

  @Test func `the key of the examples is refused outside the lab`() throws {
    try withStack("shop") { place in
      let outcome = try place.run("deploy", "--offline")
      #expect(outcome.status == 1 && outcome.errors.contains("RO103"), "\(outcome)")
    }
  }

  @Test func `a scheduled task's plain variable replaces the service's secret one`() throws {
    try withStack("shop") { place in
      let service = "profiles/shop/services/app.yaml"
      try place.edit(service, "environment:\n", "environment:\n  TOKEN: {secret-value: db}\n")
      try place.edit(
        service, "tasks:\n",
        """
        tasks:
          same: {schedule: daily, script: "true"}
          plain: {schedule: daily, script: "true", environment: {TOKEN: none}}

        """)
      try place.require("build", "--all")
      let units = try #require(
        place.files("out/shop").first { $0.hasSuffix("/units/app-same.service") }?.split(separator: "/").first
      )
      let (same, plain) = try (
        place.text("out/shop/\(units)/units/app-same.service"),
        place.text("out/shop/\(units)/units/app-plain.service")
      )
      // systemd lets a file's variables win over those of Environment=.
      #expect(same.contains("EnvironmentFile=") && !plain.contains("EnvironmentFile="))
      #expect(plain.contains("TOKEN=none"))
    }
  }

  @Test func `a scheduled script reaches the shell as it was written`() throws {
    try withStack("shop") { place in
      let job = try place.text("out/shop/db1/units/postgresql-dump.service")
      #expect(
        job.contains(#"; pg_dump -Fc -f \"$$DUMPS/$$(date +%%a).dump\" shop""#)
          && job.contains("User=postgres\n"))
      #expect(try place.text("out/shop/db1/units/postgresql-dump.timer").contains("OnCalendar=03:00\n"))
    }
  }
}
