import Host
import Testing

/// What `lint`, `graph` and `simulate` say of places without units, and of files that are none by their names.
@Suite struct UnitInputTests {
  private static let verbs = [["lint"], ["graph"], ["simulate"]]
  private static let unit = "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n"

  private func with(_ files: [String], _ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      for path in files {
        let parent = path.split(separator: "/").dropLast().joined(separator: "/")
        try HostFile.makeDirectories("\(place.folder)/\(parent)", mode: 0o755)
        if !path.hasSuffix("/") {
          try HostFile.write(Array(Self.unit.utf8), to: "\(place.folder)/\(path)", mode: 0o644)
        }
      }
      try body(place)
    }
  }

  @Test(arguments: verbs) func `a place without units is refused`(verb: [String]) throws {
    try with(["empty/etc/x", "store/a.service", "lost/etc/systemd/x", "notes/readme", "typo/web.SERVICE"]) {
      place in
      try HostFile.link(place.folder + "/lost/etc/systemd/system", to: "/store")
      try HostFile.write(Array("No unit.\n".utf8), to: place.folder + "/notes/readme", mode: 0o644)
      for (words, said) in [
        (["--root", "TYPO"], "cannot open TYPO"), (["--root", "store/a.service"], "is a file"),
        (["--root", "empty"], "no units in empty"), (["--root", "store"], "no units in store"),
        (["--root", "lost"], "etc/systemd/system points to lost/store, which does not exist"),
        (["notes"], "no units in notes"), (["typo"], "rename it to web.service"),
        (["typo/web.SERVICE"], "rename it to web.service"),
      ] {
        let outcome = try place.run(verb + words)
        #expect(outcome.status == 2 && outcome.output == "", "\(words)")
        #expect(outcome.errors.contains(said), "\(words): \(outcome.errors)")
      }
    }
  }

  @Test func `a word that is neither a file nor a node is called both`() throws {
    try with([]) { place in
      for verb in ["graph", "simulate"] {
        let outcome = try place.run(verb, "nowhere")
        #expect(outcome.status == 1)
        #expect(outcome.errors.contains("no file named nowhere; no node named nowhere"), "\(outcome.errors)")
      }
    }
  }

  @Test(arguments: verbs) func `files that systemd does not read are named`(verb: [String]) throws {
    try with(["u/a.service", "u/web.SERVICE", "u/app.socket.txt", "u/old.service~", "u/notes.txt"]) { place in
      let outcome = try place.run(verb + ["u"])
      #expect(outcome.status == 0, "\(outcome.errors)")
      // What the linter finds is its result; beside a picture or a boot it is talk.
      let text = verb == ["lint"] ? outcome.output : outcome.errors
      for line in [
        "u/web.SERVICE:1:1: warning[SY035]: systemd does not read web.SERVICE",
        "u/app.socket.txt:1:1: warning[SY035]", "u/old.service~:1:1: note[SY038]",
      ] {
        #expect(text.contains(line), "\(text)")
      }
      #expect(!text.contains("notes.txt"))
    }
  }
}
