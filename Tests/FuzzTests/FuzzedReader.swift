import Digests
import Encodings

@testable import BundleReading
@testable import Bundles
@testable import Compression
@testable import InstallerCalls
@testable import Installer

/// Everything that reads bytes from elsewhere, what must hold for any bytes, and texts to start from.
enum FuzzedReader: String, CaseIterable {
  // What the tool reads.
  case messages, profiles, table, units
  // What the installer reads on a node.
  case accounts, archive, certificate, cluster, dns, elf, json, keys, log, manifest, node, plan, recipe,
    response, tree, unitText, zstd

  func check(_ bytes: [UInt8]) {
    switch self {
    case .profiles: FuzzedProfiles.check(bytes)
    case .messages: FuzzedMessages.check(bytes)
    case .table: FuzzedTable.check(bytes)
    case .units: FuzzedUnits.check(bytes)
    case .accounts: _ = Accounts(passwd: bytes, group: bytes).owner(named: "demo")
    case .archive: Self.archive(bytes)
    case .certificate:
      for der in [bytes, PEM.firstCertificate(in: bytes) ?? PEM.firstPrivateKey(in: bytes) ?? []] {
        _ = CertificateValidity(der: der)
        guard let content = CertificateContent(der: der) else { continue }
        _ = content.covers("a.example") || content.allowsUsage("client") || content.isIssued(by: content)
        _ = content.matches(privateKey: bytes)
      }
    case .cluster: _ = try? ClusterConfiguration(reading: bytes)
    case .dns: Self.answer(bytes)
    case .elf:
      _ = try? ELFFile { offset, count in
        guard offset >= 0, count >= 0, offset <= bytes.count, count <= bytes.count - offset else {
          return nil
        }
        return Array(bytes[offset..<(offset + count)])
      }
    case .json:
      guard let value = try? JSONReader.parse(bytes) else { return }
      let again = value.compact
      precondition((try? JSONReader.parse(again))?.compact == again, "what is written is read as it was")
    case .keys:
      if let found = try? BundleSignature.read(bytes) {
        precondition(BundleSignature.file(found) == bytes, "signatures have one way to be written")
      }
      _ = try? BundleKey(file: bytes)
      _ = try? KeyFile.revoked(bytes)
      _ = try? KeyFile.threshold(bytes)
    case .log: Self.log(bytes)
    case .manifest:
      if let manifest = try? BundleManifest(reading: bytes) {
        precondition((try? manifest.encoded()) == bytes, "a manifest has one way to be written")
      }
    case .node: Self.node(bytes)
    case .tree:
      _ = try? TreeList.parts(in: bytes)
      guard let entries = try? TreeList.entries(in: bytes) else { return }
      var census = TreeCensus()
      for entry in entries {
        precondition(
          (entry.folder.isEmpty || BundleManifest.isPath(entry.folder)) && BundleManifest.isPath(entry.name),
          "a path stays inside")
        try? census.add(Array(entry.path.utf8), entry.kind)
      }
    case .plan: _ = try? FirstBootPlan(reading: bytes).encoded
    case .recipe:
      guard let recipe = FileRecipe(reading: bytes) else { return }
      precondition(FileRecipe(reading: recipe.bytes) == recipe, "what is written is read as it was")
      _ = try? recipe.content(replacing: bytes) { _ in Array(bytes.suffix(40)) }
    case .response:
      var reader = ResponseReader()
      guard case .status(let status, let body, _) = reader.consume(bytes[...]) ?? reader.responseAtEndOfStream
      else {
        return
      }
      precondition(!(100..<200).contains(status) && body.count < bytes.count, "an answer has a header")
      _ = ByteMatcher.mismatch(
        in: body, expectedFields: [(key: "status", value: "ok")], expectedText: nil,
        quotingWith: { Console.printableExcerpt(of: $0[...]) })
      precondition(
        Console.printableExcerpt(of: body[...]).utf8.allSatisfy { (32...126).contains($0) },
        "words fit on a line")
    case .unitText: Self.unitText(bytes)
    case .zstd: Self.frame(bytes)
    }
  }

  /// The first byte says whether what follows is all of a bundle, or what comes behind a signed manifest.
  private static func archive(_ bytes: [UInt8]) {
    guard let first = bytes.first else { return }
    let bundle = FuzzedBundle.signed
    let whole = first & 1 == 0 ? Array(bytes.dropFirst()) : bundle.head + bytes.dropFirst()
    let calls = MemoryNode()
    calls.put("bundle", .file(whole))
    let file = calls.openNamed("bundle", isFolder: false)
    guard let open = try? OpenBundle(file, calls: calls, trust: TrustStore(keys: [bundle.key])),
      (try? open.verifyContent()) != nil
    else { return }
    precondition(whole == bundle.bytes, "only the bundle that was signed is whole")
  }

  /// An answer to a question, with the question's own beginning where the first byte is odd.
  private static func answer(_ bytes: [UInt8]) {
    let query: [UInt8] = [0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 97, 0, 0, 33, 0, 1]
    guard let first = bytes.first else { return }
    let rest = Array(bytes.dropFirst())
    let head: [UInt8] = [0, 7, 0x81, 0x80, 0, 1, 0, first, 0, 0, 0, 0]
    let answer = first & 1 == 0 ? rest : head + query[12...] + rest
    for kind in [DNSQuery.RecordType.address, .service] {
      _ = DNSQuery.parseResponse(answer, to: query, type: kind)
    }
  }

  /// What a crash left: recovery ends, and leaves nothing to recover.
  private static func log(_ bytes: [UInt8]) {
    let calls = MemoryNode()
    calls.put(NodePaths.transactionLog, .file(bytes))
    calls.put(NodePaths.current, .link("sets/a"))
    calls.put(NodePaths.sequenceFloor, .file([49, 10]))
    let tree = NodeTree(calls: calls, root: calls.openNamed("/", isFolder: true))
    guard (try? Recovery.run(in: tree)) != nil else { return }
    precondition((try? Recovery.run(in: tree)) == .noTransaction, "nothing is left to recover")
  }

  /// Files of a node, each behind a line with its path, links as `#=> PATH TARGET`: every question that is asked of one.
  private static func node(_ bytes: [UInt8]) {
    let bundle = FuzzedBundle.signed
    let calls = MemoryNode()
    for (path, entry) in FuzzedBundle.ground { calls.put(path, entry) }
    calls.put("bundle", .file(bundle.bytes))
    for (path, entry) in FuzzedBundle.sections(bytes) { calls.put(path, entry) }
    for words in [
      ["check", "bundle"], ["check", "--manifest", "bundle"], ["plan", "bundle"], ["attest"],
      ["status", "--json"],
      ["stage", "bundle"], ["hold", "run", "--for", "1m"], ["health", "--steady", "1s"],
      ["confirm", "0123456789ab"],
      ["rollback", "--for-good", "--unless-confirmed"], ["rollback", "--for-good"],
      ["rollback", "--if-unconfirmed"], ["secrets", "--from", "/"],
      ["upgrade"], ["restart", "demo.service"], ["fill", "/etc/demo.conf"], ["view", "0123456789ab"],
      ["recover"], ["gc"], ["detect"],
    ] {
      var said: [UInt8] = []
      _ = InstallerProgram.run(words, calls: calls) { bytes, _ in said += bytes }
      precondition(said.allSatisfy { $0 == 10 || $0 >= 32 }, "nothing is said that a terminal obeys")
    }
  }

  private static func unitText(_ bytes: [UInt8]) {
    for (key, value) in UnitText.assignments(bytes) {
      _ = UnitText.values(of: key, in: bytes)
      _ = UnitText.isName(value)
      _ = CommandChecks.variableNames(in: value)
    }
    _ = FileChecks.hasPlaceholder(in: bytes)
    var manifest = FuzzedBundle.draft.manifest
    manifest.units = [.init(name: "a@.service", isEnabled: true, instances: ["x"], live: nil, ready: nil)]
    for path in UnitText.enabled(manifest, [NodePaths.unitDirectory + "a@.service": bytes]).keys {
      precondition(path.hasPrefix(NodePaths.unitDirectory), "links of units are where units are")
    }
  }

  /// Two bytes say how much content there is to be.
  private static func frame(_ bytes: [UInt8]) {
    guard bytes.count > 2 else { return }
    let size = Int(bytes[0]) << 8 | Int(bytes[1])
    guard var reader = ZstdReader(contentSize: size, windowLog: 23) else { return }
    var got = 0
    do {
      try reader.update(Array(bytes.dropFirst(2))) { piece in
        got += piece.count
        return true
      }
    } catch {}
    precondition(got <= size, "no more comes out than was said")
  }
}
