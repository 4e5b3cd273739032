import Host
import Requirements
import Testing

/// `imagegen secrets` and what `build` says of certificates, by clocks of all kinds.
@Suite struct SecretsRunTests {
  private func run(_ place: Workplace, at time: String, _ words: String...) throws -> Outcome {
    let program = try #require(HostProgram.find("faketime"), "install faketime")
    return Outcome(try HostProgram.run([program, time, place.program] + words, directory: place.folder))
  }

  @Test func `a check fails as long as secrets are missing`() throws {
    try Workplace.with { place in
      let missing = try place.run("secrets", "--check", "plasmacloud")
      #expect(missing.status == 1 && missing.errors.contains("CE012"), "\(missing.errors)")
      #expect(try HostFile.status(place.secrets) == nil)
      try place.require("secrets", "plasmacloud")
      try place.require("secrets", "--check", "plasmacloud")
      try HostFile.removeTree(place.secrets + "/plasmacloud/node02/node02.crt")
      #expect(try place.run("secrets", "--check", "plasmacloud").status == 1)
    }
  }

  @Test(.requires(.faketime), arguments: ["1970-01-02", "1999-12-31", "2085-01-01"])
  func `no certificate is dated by a clock that is clearly wrong`(time: String) throws {
    try Workplace.with { place in
      let refused = try run(place, at: time, "secrets", "plasmacloud")
      #expect(refused.status == 3, "\(refused.errors)")
      #expect(refused.errors.contains("it is in the year \(time.prefix(4))"), "\(refused.errors)")
      #expect(try HostFile.status(place.secrets) == nil)
    }
  }

  @Test(.requires(.faketime)) func `a build warns of certificates that have expired or soon will`() throws {
    try Workplace.with { place in
      try place.require("secrets", "plasmacloud")
      let now = try place.require("build", "plasmacloud/node01")
      #expect(!now.errors.contains("expire"), "\(now.errors)")
      for (time, text) in [("+810 days", "expires in"), ("+900 days", "expired")] {
        let built = try run(place, at: time, "build", "plasmacloud/node01")
        #expect(built.status == 0, "\(built.errors)")
        #expect(
          built.errors.contains("warning[CE0") && built.errors.contains("node01.crt \(text)"),
          "\(built.errors)")
      }
    }
  }

  @Test(.requires(.git)) func `git takes no key and no result`() throws {
    for isFirst in [true, false] {
      try Workplace.with { place in
        let git = { (words: String...) in
          let result = try HostProgram.run(["git", "-C", place.folder] + words)
          try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
          return String(decoding: result.output, as: UTF8.self)
        }
        if isFirst {
          _ = try git("init", "-q")
          // The file of a person, without a line feed at its end.
          try HostFile.write(Array("*.log".utf8), to: place.folder + "/.gitignore", mode: 0o644)
        }
        try place.require("init")
        try place.require("secrets", "plasmacloud")
        try place.require("build", "plasmacloud/node01")
        if isFirst { #expect(try place.text(".gitignore") == "*.log\n/secrets/\n/out/\n") }
        if !isFirst { _ = try git("init", "-q") }
        _ = try git("add", "-A")
        let files = try git("ls-files").split(separator: "\n").filter { !$0.hasPrefix("profiles/") }
        #expect(files.allSatisfy { $0.hasSuffix(".gitignore") }, "\(files)")
        let ignored = try place.text("out/.gitignore")
        try place.require("build", "plasmacloud/node01")
        #expect(try place.text("out/.gitignore") == ignored)
      }
    }
  }
}
