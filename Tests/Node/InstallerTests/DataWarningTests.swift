import Bundles
import Host
import Requirements
import Testing

/// What the installer says by itself about data that a release would skip or leave behind.
@Suite(.requires(.openSSL)) struct DataWarningTests {
  @Test func `a restore refuses files that nothing accounts for`() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.host.restorable = [.init(directory: "/srv/data")]
      #expect(try run("check", draft, on: demo, "--restore").status == 0)
      try demo.put("", at: "srv/data/of-package")
      #expect(try run("check", draft, on: demo, "--restore").errors.contains("refused[ND066]: /srv/data"))
      #expect(try run("check", draft, on: demo, "--restore", "--skip", "ND066").status == 50)
      #expect(try run("check", draft, on: demo, "--restore", "--set-aside", "/srv/data").status == 0)
      #expect(try run("check", draft, on: demo, "--restore", "--set-aside", "/srv/other").status == 29)
      draft.manifest.host.keptMounts = ["/srv"]
      #expect(try run("check", draft, on: demo, "--restore").status == 0)
    }
  }

  @Test func `a restore keeps the directory of a release that was removed`() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.host.restorable = [.init(directory: "/srv/data")]
      try demo.put("", at: "srv/data/orders")
      try #require(try run("install", draft, on: demo, "--no-start").status == 0)
      try #require(demo.run("remove", "--no-start").status == 0)
      let keys = demo.folder + "/store/keys"
      #expect(try run("check", draft, on: demo, "--restore", "--keys", keys).status == 0)
      try #require(try HostProgram.run(["mv", demo.root + "/srv/data", demo.root + "/srv/old"]).status == 0)
      try demo.put("", at: "srv/data/of-package")
      #expect(try run("check", draft, on: demo, "--restore", "--keys", keys).errors.contains("ND066"))
    }
  }

  @Test func `data that loses its service is named in both directions`() throws {
    try Demo.with { demo in
      try #require(try run("install", draft(1, state: "notes empty"), on: demo, "--no-start").status == 0)
      try demo.put("", at: "var/lib/notes/record")
      #expect(try run("plan", draft(2, state: "notes"), on: demo).errors.isEmpty)
      let warning = "leaves the data in /var/lib/notes without a service"
      #expect(try run("plan", draft(2, state: "memo"), on: demo).errors.contains(warning))
      let installed = try run("install", draft(2, state: "memo"), on: demo, "--no-start")
      #expect(installed.status == 0 && installed.errors.contains(warning))
      try demo.put("", at: "var/lib/memo/record")
      #expect(demo.run("rollback", "--no-start").errors.contains("leaves the data in /var/lib/memo"))
    }
  }

  @Test func `a package whose account cannot write to its state gets a warning`() throws {
    try Demo.with { demo in
      var draft = Demo.draft(1)
      draft.manifest.host.states = [.init(path: "var/lib/package", unit: "ssh.service", user: "demo")]
      #expect(try run("check", draft, on: demo).errors.isEmpty)
      try demo.put("", at: "var/lib/package/file")
      let checked = try run("check", draft, on: demo)
      #expect(checked.status == 0 && checked.errors.contains("chown -R demo: /var/lib/package"))
    }
  }

  private func draft(_ version: Int, state: String) -> BundleDraft {
    var draft = Demo.draft(version)
    draft.manifest.units.append(
      .init(name: "x.service", isEnabled: false, instances: [], live: nil, ready: nil))
    draft.add("etc/systemd/system/x.service", "[Service]\nStateDirectory=\(state)\n", .unit)
    return draft
  }

  private func run(_ verb: String, _ draft: BundleDraft, on demo: Demo, _ options: String...) throws
    -> Demo.Outcome
  {
    demo.run([verb, try demo.write(draft.bytes(demo.signer), "data"), "--secrets", demo.secrets] + options)
  }
}
