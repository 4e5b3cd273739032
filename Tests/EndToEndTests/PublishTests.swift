import Encodings
import Host
import Requirements
import SeededRandom
import Testing

/// `imagegen publish`, with a kernel of a few bytes: what is in it matters to machines alone.
@Suite(.requires(.bootImage)) struct PublishTests {
  private func with(_ body: (Workplace) throws -> Void) throws {
    try Workplace.with { place in
      try HostFile.makeDirectories(place.folder + "/modules/6.1.0", mode: 0o755)
      let files = [
        ("kernel", "a kernel"),
        (
          "modules/6.1.0/modules.dep", "kernel/virtio_pci.ko:\nkernel/virtio_blk.ko:\nkernel/virtio_net.ko:\n"
        ),
        ("modules/6.1.0/kernel/virtio_pci.ko", "a module"), ("modules/6.1.0/kernel/virtio_blk.ko", "another"),
        ("modules/6.1.0/kernel/virtio_net.ko", "a third"),
      ]
      try HostFile.makeDirectories(place.folder + "/modules/6.1.0/kernel", mode: 0o755)
      for (path, text) in files {
        try HostFile.write(Array(text.utf8), to: place.folder + "/" + path, mode: 0o644)
      }
      try body(place)
    }
  }

  private static let source = ["--to", "pxe", "--kernel", "kernel", "--modules", "modules/6.1.0"]

  private func publish(_ place: Workplace, _ words: String...) throws -> Outcome {
    let outcome = try place.run(["publish"] + words + Self.source)
    try #require(outcome.status == 0, "\(outcome.errors)")
    return outcome
  }

  private func arm(_ place: Workplace, _ words: String...) throws -> Outcome {
    let outcome = try place.run(["boot", "arm", "--yes"] + words + Self.source)
    try #require(outcome.status == 0, "\(outcome.errors)")
    return outcome
  }

  private func script(_ place: Workplace) throws -> String {
    try place.text("pxe/current/http/mac/52-54-00-00-01-01.ipxe")
  }

  @Test func `-y confirms the wipe of boot arm`() throws {
    try with { workplace in
      _ = try publish(workplace, "plasmacloud/node01")
      let unarmedScript = try script(workplace)
      let arguments = ["boot", "arm", "plasmacloud/node01"] + Self.source
      #expect(try workplace.run(arguments).status == 1)
      #expect(try workplace.run(arguments + ["-y", "--dry-run"]).status == 0)
      #expect(try script(workplace) == unarmedScript)
      #expect(try workplace.run(arguments + ["-y"]).status == 0)
      #expect(try script(workplace) != unarmedScript)
    }
  }

  /// Neither images nor scripts show where and when they were made: path, clock, time zone, locale, umask, owner and
  /// times of the files they are made of, the order in which folders list them.
  @Test func surroundingsDoNotShow() throws {
    try with { place in
      let words = ["publish", "plasmacloud/node01", "plasmacloud/node02"] + Self.source
      #expect(try place.run(words).status == 0)
      let start = HostClock.secondsSince1970
      let elsewhere = try copyInMemory(of: place)
      defer { try? HostFile.removeTree(elsewhere) }
      while HostClock.secondsSince1970 == start { HostMachine.pause(milliseconds: 20) }
      let variables = [
        "PATH": HostEnvironment.value("PATH") ?? "", "TZ": "Pacific/Apia", "LC_ALL": "tr_TR.UTF-8",
        "SOURCE_DATE_EPOCH": "1",
      ]
      let result = try HostProgram.run(
        ["sh", "-c", "umask 077 && exec \"$@\"", "sh", place.program] + words, environment: variables,
        directory: elsewhere)
      #expect(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
      for part in ["store", "current/http", "current/tftp"] {
        let trees = try [place.folder, elsewhere].map { try Fingerprint.of("\($0)/pxe/\(part)") }
        #expect(trees[0].count > 300)
        let difference = Fingerprint.difference(trees[0], trees[1])
        #expect(difference == nil, "\(part)")
      }
    }
  }

  /// What images are made of, copied to where folders list in another order: in memory that is the order of making, on
  /// a disk one of the file system's own.
  private func copyInMemory(of place: Workplace) throws -> String {
    let script = """
      set -eu
      there=$(mktemp -d /dev/shm/imagegen-elsewhere.XXXXXX)
      find profiles kernel modules | LC_ALL=C sort -r |
        tar --no-recursion --mtime=@1 --owner=4321 --group=4321 -cf - -T - | tar -xf - -C "$there"
      here=$(find profiles modules) && others=$(cd "$there" && find profiles modules)
      test "$here" != "$others"
      printf %s "$there"
      """
    let result = try HostProgram.run(["sh", "-c", script], directory: place.folder)
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    return String(decoding: result.output, as: UTF8.self)
  }

  /// A node of thousands is published without the others, whatever is wrong with them; what is wrong with itself is said
  /// as `check` says it.
  @Test func mistakesOfOthersDoNotMatter() throws {
    try with { place in
      let folder = "profiles/plasmacloud/nodes/"
      func write(_ node: String, address: String) throws {
        var text = try place.text(folder + "node01.yaml")
        for (old, new) in [
          ("node01", node), ("192.168.100.11", address), ("00:01:01", "00:01:\(node.suffix(2))"),
          ("mode: bootstrap", "mode: join"),
        ] { text = text.split(separator: old, omittingEmptySubsequences: false).joined(separator: new) }
        try HostFile.write(Array(text.utf8), to: "\(place.folder)/\(folder)\(node).yaml", mode: 0o644)
      }
      try write("node08", address: "nowhere")
      try write("node09", address: "192.168.100.19")
      #expect(try place.run(["check", "plasmacloud/node09"]).status == 1)
      _ = try publish(place, "plasmacloud/node09")
      try write("node09", address: "192.168.100.11")
      let refused = try place.run(["publish", "plasmacloud/node09"] + Self.source)
      #expect(refused.status == 1)
      #expect(refused.errors.contains("error[FL031]: address 192.168.100.11 is already used by node01"))
    }
  }

  @Test func whatIsPublishedHasItsDigests() throws {
    try with { place in
      _ = try publish(place, "plasmacloud/node01")
      let sums = try HostProgram.run(
        ["sha256sum", "--quiet", "--strict", "-c", "SHA256SUMS"], directory: place.folder + "/pxe/current")
      #expect(sums.status == 0)
    }
  }

  @Test func aNodeIsArmedOnceAndBootsFromDiskByItsReport() throws {
    try with { place in
      _ = try publish(place, "plasmacloud/node01", "plasmacloud/node02")
      #expect(try !script(place).contains("imagegen.nonce="))
      _ = try arm(place, "plasmacloud/node01")
      let armed = try script(place)
      let nonce = try #require(armed.split(separator: "imagegen.nonce=").last?.prefix(32))
      // Published again it is armed with the same nonce: the disk knows it.
      _ = try publish(place, "plasmacloud/node01")
      #expect(try script(place) == armed)
      try HostFile.write(
        Array("1 \"GET /report/node01/installed?nonce=\(nonce) HTTP/1.1\" 204\n".utf8),
        to: place.folder + "/log",
        mode: 0o644)
      try place.require("boot", "reports", "log", "--to", "pxe")
      #expect(try script(place).contains("IMAGEGEN-LOCAL"))
      #expect(
        try place.require("boot", "list", "--to", "pxe").output.contains(
          "* 00000004  plasmacloud/node01 installed"))
      // Back to the generation in which it was armed: the script stays that of an installed node.
      try place.require("boot", "rollback", "--to", "pxe")
      #expect(try script(place).contains("IMAGEGEN-LOCAL"))
      try place.require("boot", "disarm", "node01", "--to", "pxe")
      #expect(try !script(place).contains("IMAGEGEN-LOCAL") && !script(place).contains("imagegen.nonce="))
      try place.require("boot", "installed", "node01", "--to", "pxe")
      #expect(try script(place).contains("IMAGEGEN-LOCAL"))
    }
  }

  @Test func `the commands of boot take a node through its life`() throws {
    try with { place in
      let boot = { (line: String) in
        try place.run(["boot"] + line.split(separator: " ").map(String.init) + ["--to", "pxe"])
      }
      _ = try publish(place, "plasmacloud/node01", "plasmacloud/node02")
      #expect(try boot("arm plasmacloud/node01 --yes").status == 0)
      let nonce = try #require(
        script(place).split(separator: "imagegen.nonce=").dropFirst().first?.prefix(32))
      let report = "1 \"GET /report/node01/installed?nonce=\(nonce) HTTP/1.1\" 204\n"
      try HostFile.write(Array(report.utf8), to: place.folder + "/log", mode: 0o644)
      #expect(try boot("reports log").status == 0 && script(place).contains("IMAGEGEN-LOCAL"))
      #expect(try boot("list").output.contains("plasmacloud/node01 installed"))
      #expect(try boot("disarm node01").status == 0 && !script(place).contains("IMAGEGEN-LOCAL"))
      #expect(try boot("installed --all").status == 0 && script(place).contains("IMAGEGEN-LOCAL"))
      #expect(try boot("retire node02").errors.contains("retired node02"))
      #expect(try boot("rollback").errors.contains("same content as"))
      #expect(try boot("collect").errors.contains("removed 0 generations"))
      for line in [
        "arm", "disarm", "installed node01 --all", "retire", "reports", "list node01", "collect --dry-run",
      ] {
        #expect(try boot(line).status == 2, "\(line)")
      }
    }
  }

  @Test func `a signing key without a unified image gets a note`() throws {
    try with { place in
      let unsigned = try publish(place, "plasmacloud/node01", "--sign-key", "none")
      #expect(unsigned.errors.contains("note: --sign-key has no effect without --uki"))
    }
  }

  @Test func mistakesAreSaid() throws {
    try with { place in
      for (words, status, text) in [
        (["publish", "node01"], Int32(2), "publish needs --to DIR"),
        (["publish", "--to", "pxe"], 2, "needs a node name or --all"),
        (["publish", "unibus/homer"] + Self.source, 2, "netboot is not among the outputs of homer"),
        (["boot", "rollback", "--to", "pxe"], 1, "pxe is not a PXE directory"),
        (["boot", "disarm", "node09", "--to", "pxe"], 1, "pxe is not a PXE directory"),
        (["publish", "node01", "--server", "http://10.44.0.1:8080", "--to", "pxe"], 2, "--http-port"),
        (
          ["prove", "node01", "--server", "a\nport=53", "--to", "pxe"], 2,
          "is not an IP address or a host name"
        ),
        (["publish", "plasmacloud/node01", "--to", "pxe", "--kernel", "none", "--modules", "m"], 3, "none"),
      ] {
        let outcome = try place.run(words)
        #expect(outcome.status == status && outcome.errors.contains(text), "\(words): \(outcome.errors)")
      }
    }
  }

  @Test func `an order names its further disks and its end, and the list shows both`() throws {
    try with { place in
      try place.edit(
        "profiles/plasmacloud/nodes/node01.yaml", "  group: pool\n",
        "  group: pool\n  disks: {srv: {device: /dev/disk/by-id/virtio-srv, size: 9GiB, volumes: {srv: rest}}}\n"
      )
      _ = try publish(place, "plasmacloud/node01")
      let arm: [String] = ["boot", "arm", "plasmacloud/node01", "--yes"] + Self.source
      func listed() throws -> String { try place.require("boot", "list", "--to", "pxe").output }
      #expect(
        try place.run(arm + ["--expires", "never"]).errors.contains(
          "only if it is blank; otherwise it needs --wipe srv"))
      #expect(try listed().contains("AGE") && !listed().contains("its pending installation"))
      for (words, reason) in [
        (["--wipe", "svr"], "the names are: main, srv"), (["--expires", "7"], "such as --expires 12h"),
      ] {
        let refused = try place.run(arm + words)
        #expect(refused.status == 2 && refused.errors.contains(reason), "\(refused.errors)")
      }
      let armed = try place.run(arm + ["--wipe", "srv", "--expires", "12h"])
      #expect(armed.status == 0 && !armed.errors.contains("only if it is blank"), "\(armed.errors)")
      // Publishing keeps an order as it is.
      _ = try publish(place, "plasmacloud/node01")
      #expect(
        try listed().contains("its pending installation has --wipe for srv")
          && listed().contains("its pending installation expires at"))
      #expect(try place.text("pxe/current/manifest.json").contains("imagegen.wipe=srv"))
      // Only an option that was left out gets a note, and `--expires never` is a choice.
      #expect(try place.run(arm).errors.contains("was armed with --wipe srv"))
      #expect(
        try !place.run(arm + ["--wipe", "srv", "--expires", "never"]).errors.contains("was armed with"))
      try place.edit("profiles/plasmacloud/nodes/node01.yaml", "{srv: rest}", "{srv: rest}, keep: true")
      #expect(try publish(place, "plasmacloud/node01").errors.contains("is no longer armed"))
      #expect(try !listed().contains("its pending installation"))
    }
  }

  @Test func `publish offers to arm no installed node, and arming one says that it is installed`() throws {
    try with { place in
      let (one, two) = ("plasmacloud/node01", "plasmacloud/node02")
      _ = try publish(place, two)
      try place.require("boot", "installed", two, "--to", "pxe")
      #expect(try !publish(place, two).errors.contains("boot arm"))
      #expect(try publish(place, one, two).errors.contains("`imagegen boot arm \(one) --to pxe`"))
      let armed = try place.run(
        ["boot", "arm", one, two, "--yes", "--interrupt", "chainfire", "--interrupt", "flaredb"] + Self.source
      )
      #expect(armed.errors.contains("installed already, and will lose their system: \(two)\n"))
    }
  }

  @Test func `arming everything spares installed nodes, shows the disks and can be tried first`() throws {
    try with { place in
      _ = try publish(place, "plasmacloud/node01", "plasmacloud/node02")
      try place.require("boot", "installed", "node02", "--to", "pxe")
      let before = try Fingerprint.of(place.folder + "/pxe")
      let tried = try place.run(["boot", "arm", "--all", "--dry-run"] + Self.source)
      #expect(tried.status == 0 && tried.errors.contains("would publish"), "\(tried.errors)")
      #expect(Fingerprint.difference(try Fingerprint.of(place.folder + "/pxe"), before) == nil)
      let armed = try arm(place, "--all")
      #expect(
        armed.errors.contains(
          "plasmacloud/node01  /dev/disk/by-id/virtio-plasma-node01  serial plasma-node01"))
      #expect(armed.errors.contains("not armed, because they are installed: plasmacloud/node02"))
      #expect(try place.require("boot", "list", "--to", "pxe").output.contains("node02 installed"))
      #expect(
        try !arm(place, "--all", "--again", "--interrupt", "chainfire", "--interrupt", "flaredb")
          .errors.contains("not armed"))
      try place.require("boot", "disarm", "--all", "--to", "pxe")
      #expect(try !place.text("pxe/current/manifest.json").contains("\"state\": \"armed\""))
      try place.edit(
        "profiles/plasmacloud/nodes/node01.yaml", "addresses: {lan: 192.168.100.11}", "addresses: {}")
      let refused = try place.run(["publish", "plasmacloud/node01"] + Self.source)
      #expect(refused.status == 1, "\(refused.errors)")
    }
  }

  /// No line of any private file of the secret store is in anything that is published, packed or not.
  @Test(.requires(.zstd)) func nothingSecretIsPublished() throws {
    try with { place in
      try place.mint()
      _ = try publish(place, "plasmacloud/node01")
      _ = try arm(place, "plasmacloud/node01", "plasmacloud/node02", "plasmacloud/node03")
      #expect(try HostFile.status(place.folder + "/pxe/current/manifest.json.sig") != nil)
      let script = """
        set -eu
        find secrets -type f ! -name '*.crt' ! -name '*.pub' -exec cat {} + | grep -av -e '-----' | awk 'length > 15' > lines
        test -s lines
        mkdir plain
        find pxe -type f | while read -r file; do
          name=$(echo "$file" | tr / _)
          cp "$file" "plain/$name"
          zstd -q -d -c < "$file" > "plain/$name.zstd" 2> /dev/null || rm "plain/$name.zstd"
          gzip -q -d -c < "$file" > "plain/$name.gzip" 2> /dev/null || rm "plain/$name.gzip"
        done
        ls plain/*.zstd plain/*.gzip > /dev/null
        if grep -raFl -f lines plain; then exit 1; fi
        # The search finds what is there.
        head -n 1 lines > plain/canary
        grep -raFq -f lines plain
        """
      let result = try HostProgram.run(["bash", "-c", script], directory: place.folder)
      #expect(result.status == 0, "\(String(decoding: result.output + result.errors, as: UTF8.self))")
    }
  }

  /// Kills the publisher at random moments: what serves is whole, and the next run goes on.
  @Test func aKilledPublisherLeavesAWholeTree() throws {
    try with { place in
      _ = try publish(place, "plasmacloud/node01")
      let seed = SeededGenerator.seed
      var random = SeededGenerator(seed: seed)
      let clock = ContinuousClock()
      var longest = try clock.measure { try place.require("boot", "disarm", "node01", "--to", "pxe") }
      var killed = 0
      for round in 0..<200 {
        let moment = random.below(Int(longest / .milliseconds(1)) + 2)
        let digits = String(1000 + moment % 1000).dropFirst()
        let word = round % 2 == 0 ? "installed" : "disarm"
        let start = clock.now
        let result = try HostProgram.run(
          [
            "timeout", "--signal", "KILL", "\(moment / 1000).\(digits)", place.program, "boot", word,
            "--quiet", "node01", "--to", "pxe",
          ], directory: place.folder)
        let note: Comment = "seed \(seed), round \(round), killed after \(moment) ms"
        #expect(result.status == 0 || result.status == 137, note)
        killed += result.status == 0 ? 0 : 1
        if result.status == 0 { longest = clock.now - start }
        let sums = try HostProgram.run(
          ["sha256sum", "--quiet", "--strict", "-c", "SHA256SUMS"], directory: place.folder + "/pxe/current")
        #expect(sums.status == 0, note)
      }
      #expect(killed > 20, "seed \(seed): too few were killed to show anything")
      try place.require("boot", "installed", "node01", "--to", "pxe")
      #expect(try script(place).contains("IMAGEGEN-LOCAL"))
      let names = try HostFile.list(place.folder + "/pxe/generations").map(\.name)
      #expect(names.allSatisfy { !$0.hasPrefix(".") }, "what killed runs left is swept")
    }
  }
}
