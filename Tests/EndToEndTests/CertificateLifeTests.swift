import Host
import Requirements
import Testing

/// Renewal, client certificates and the rotation of a CA, as openssl sees them.
@Suite struct CertificateLifeTests {
  private let store = "secrets/unibus/"
  private let leaf = "secrets/unibus/homer/homer-routes.crt"
  private let authority = "secrets/unibus/authorities/routes.crt"

  private func verifies(_ place: Workplace, _ certificate: String, under file: String, _ options: String...)
    throws -> Bool
  {
    try HostProgram.run(
      ["openssl", "verify", "-x509_strict", "-CAfile", file] + options + [certificate],
      directory: place.folder
    ).status == 0
  }

  private func secrets(_ place: Workplace, days: Int, _ options: String...) throws -> Outcome {
    Outcome(
      try HostProgram.run(
        ["faketime", "\(days) days", place.program, "secrets", "unibus"] + options, directory: place.folder))
  }

  private func rotate(_ place: Workplace, _ step: String) throws {
    try place.require("secrets", "unibus", "--rotate", "routes", "--step", step)
  }

  @Test(.requires(.faketime, .openSSL), arguments: [810, 900])
  func `certificates that expire soon or have expired are renewed with their keys`(days: Int) throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus", "--client", "alice", "--ca", "clients")
      let kept = [store + "homer/homer-routes.key", authority]
      let (before, certificate) = (try kept.map(place.text), try place.text(leaf))
      #expect(try secrets(place, days: 700).errors.contains("no secrets missing"))
      #expect(try secrets(place, days: days, "--check").errors.contains("run `imagegen secrets` to renew it"))
      #expect(try place.text(leaf) == certificate)
      let renewal = try secrets(place, days: days)
      #expect(renewal.status == 0 && renewal.errors.contains("0 created, 7 renewed"), "\(renewal)")
      #expect(try kept.map(place.text) == before)
      #expect(
        try verifies(
          place, leaf, under: authority, "-attime", "\(HostClock.secondsSince1970 + 1500 * 86_400)"))
    }
  }

  @Test(.requires(.faketime))
  func `a certificate that expires with its CA is not renewed by every run`() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      #expect(try secrets(place, days: 3000).errors.contains("6 renewed"))
      #expect(try !secrets(place, days: 3640).errors.contains("renewed"))
    }
  }

  @Test(.requires(.openSSL)) func `a new address needs --renew, and the loopback names do not`() throws {
    try Workplace.with { place in
      let (leaf, authority) = (store + "homer/homer-clients.crt", store + "authorities/clients.crt")
      let service = "profiles/unibus/services/membershipd.yaml"
      try place.edit(service, "localhost: true", "localhost: false")
      try place.require("secrets", "unibus")
      try place.edit(service, "localhost: false", "localhost: true")
      try place.require("secrets", "unibus")
      #expect(
        try verifies(
          place, leaf, under: authority, "-verify_ip", "127.0.0.1", "-verify_hostname", "localhost"))
      try place.edit("profiles/unibus/nodes/homer.yaml", "198.51.100.66", "10.0.0.7")
      #expect(try place.run("secrets", "unibus").status == 1)
      try place.require("secrets", "unibus", "--renew")
      #expect(try verifies(place, leaf, under: authority, "-verify_ip", "10.0.0.7"))
    }
  }

  @Test(.requires(.openSSL)) func `a client certificate cannot serve, and needs a CA to be chosen`() throws {
    try Workplace.with { place in
      let unsure = try place.run("secrets", "unibus", "--client", "alice")
      #expect(unsure.status == 2 && unsure.errors.contains("clients, routes"))
      try place.require("secrets", "unibus", "--client", "alice", "--ca", "routes")
      let client = store + "keys/client.alice.routes"
      #expect(try verifies(place, client + ".crt", under: authority, "-purpose", "sslclient"))
      #expect(try !verifies(place, client + ".crt", under: authority, "-purpose", "sslserver"))
      #expect(try place.mode(client + ".key") == 0o600)
    }
  }

  @Test(.requires(.openSSL))
  func `each step of a rotation trusts the step before, and the last one shuts the old CA out`() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      let firstKey = try place.text(store + "authorities/routes.key")
      try place.copy(place.folder + "/" + leaf, to: place.folder + "/first.crt")
      #expect(try place.run("secrets", "unibus", "--rotate", "routes", "--step", "sign").status == 1)
      for step in [
        "trust", "trust", "sign", "trust", "sign", "retire", "sign", "retire", "trust", "sign", "retire",
      ] {
        try place.copy(place.folder + "/" + leaf, to: place.folder + "/leaf.crt")
        try place.copy(place.folder + "/" + authority, to: place.folder + "/ca.crt")
        try rotate(place, step)
        #expect(
          try verifies(place, leaf, under: "ca.crt") && verifies(place, "leaf.crt", under: authority),
          "\(step)")
        if step == "retire" { #expect(try !verifies(place, "first.crt", under: authority)) }
      }
      try place.require("secrets", "unibus", "--check")
      let files = try place.names(store + "authorities").map { store + "authorities/" + $0 }
      #expect(try files.map(place.text).contains(firstKey))
      #expect(try files.filter { $0.hasSuffix(".key") }.allSatisfy { try place.mode($0) == 0o600 })
    }
  }

  @Test(.requires(.openSSL))
  func `a step that was interrupted between key and certificate can be repeated`() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      try rotate(place, "trust")
      let files = place.secrets + "/unibus/authorities/routes"
      try place.copy(files + ".new.key", to: files + ".key")
      try rotate(place, "sign")
      #expect(try verifies(place, leaf, under: files + ".new.crt"))
    }
  }
}
