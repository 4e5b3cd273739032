import Requirements
import SecretGeneration
import Diagnostics
import FleetModel
import Host
import SecretStore
import Testing

@Suite struct RerunTests {
  @Test func aSecondRunChangesNoByte() throws {
    let workshop = try Workshop()
    let request = try Demo().request()
    try workshop.mint(request)
    let before = try workshop.snapshot()
    let result = try workshop.mint(request, now: Workshop.now + 100 * Workshop.day)
    #expect(result.value?.isEmpty == true)
    #expect(result.report.diagnostics.isEmpty)
    #expect(try workshop.snapshot() == before)
  }

  @Test func aLookMakesNothing() throws {
    let workshop = try Workshop()
    let plan = try #require(
      try SecretMint.plan(Demo().request(), in: workshop.folder, now: Workshop.now).value)
    #expect(try HostFile.status(workshop.folder.path) == nil)
    #expect(plan.mintable.count == 9)
    #expect(plan.lacks.diagnostics.map(\.code.description) == Array(repeating: "CE012", count: 9))
    #expect(
      plan.lacks.diagnostics.first?.message
        == "authorities/clients.key and authorities/clients.crt are missing")
    #expect(!plan.lacks.hasErrors)
  }

  /// Whichever files an interrupted run had written, in its order, the next one ends with the same
  /// set, and keeps every byte of the former.
  @Test(.requires(.openSSL)) func everyInterruptedRunIsGoneOnWith() throws {
    let whole = try Workshop()
    let request = try Demo().request()
    let made = try #require(try whole.mint(request).value)
    let files = made.flatMap(\.files)
    #expect(files.count == 15)
    for count in 0..<files.count {
      let workshop = try Workshop()
      for file in files.prefix(count) { try workshop.folder.add(try whole.folder.read(file), as: file) }
      let before = count == 0 ? [:] : try workshop.snapshot()
      let result = try workshop.mint(request)
      #expect(result.report.diagnostics.isEmpty, "after \(count) files")
      let after = try workshop.snapshot()
      #expect(after.count == 15)
      for (name, bytes) in before { #expect(after[name] == bytes, "\(name) after \(count) files") }
      #expect(try workshop.codes(request).isEmpty)
      #expect(try workshop.verifies("node01/node01-route.crt", under: "authorities/routes.crt"))
    }
  }

  @Test(.requires(.openSSL)) func anAuthoritysCertificateIsMadeAgainFromItsKey() throws {
    let workshop = try Workshop()
    let request = try Demo().request()
    try workshop.mint(request)
    try workshop.remove("authorities/routes.crt")
    let leaf = try workshop.bytes("node01/node01-route.crt")
    let result = try workshop.mint(request)
    #expect(result.value?.map(\.subject) == [.authority(try #require(Name("routes")))])
    #expect(try workshop.bytes("node01/node01-route.crt") == leaf)
    #expect(try workshop.codes(request).isEmpty)
    #expect(try workshop.verifies("node01/node01-route.crt", under: "authorities/routes.crt"))
  }

  @Test(.requires(.openSSL)) func newNodesGetTheirsAndOldOnesKeepTheirs() throws {
    let workshop = try Workshop()
    var request = try Demo().request()
    try workshop.mint(request)
    let before = try workshop.snapshot()
    var second = try Demo(names: ["node02"], addresses: ["10.0.0.2"]).node()
    second.node = sourced(try #require(Name("node02")))
    request.nodes.append(second)
    let result = try workshop.mint(request)
    #expect(result.value?.count == 5)
    let after = try workshop.snapshot()
    for (name, bytes) in before { #expect(after[name] == bytes) }
    #expect(
      try workshop.verifies(
        "node02/node01-route.crt", under: "authorities/routes.crt", "-verify_ip", "10.0.0.2"))
  }
}
