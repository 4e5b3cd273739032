internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// What a node says of itself: `status` and `attest`.
extension Session {
  func status() throws(Refusal) -> ExitCode {
    let release = try current()
    let (previous, staged, run, floor) = try asRefusal { () throws(NodeFailure) in
      (
        try InstalledRelease.name(tree, Places.previous), try InstalledRelease.name(tree, Places.staged),
        try InstallerLock(tree: tree).run(), try Switching.floor(tree)
      )
    }
    let waiting = lenient { () throws(NodeFailure) in try Confirmation.pending(tree) } ?? nil
    let lease = lenient { () throws(NodeFailure) in try Lease.current(tree) } ?? nil
    let isLive = options.root == "/"
    let idle = isLive ? activation.idle(release) : []
    if options.isJSON {
      console.result(
        .object([
          "active": release.map { .string($0.id) }, "node": release.map { .string($0.manifest.target.node) },
          "fleet": release.map { .string($0.manifest.target.fleet) },
          "version": release.map { .string($0.manifest.version) },
          "sequence": release.map { .integer($0.manifest.sequence) },
          "waived": release.map { .strings($0.waived) }, "previous": previous.map { .string($0) },
          "floor": .integer(floor), "interrupted": run == .unknown ? nil : .bool(run == .interrupted),
          "running": run == .unknown ? nil : .bool(run == .running),
          "idle": idle.isEmpty ? nil : .strings(idle.map { $0.name }),
          "staged": staged.map { .string($0) },
          "unconfirmed": waiting.map { waiting in
            .object(["release": .string(waiting.release), "seconds": .integer(secondsLeft(waiting))])
          },
          "heldBy": lease.map { $0.json(tree.calls) },
          "bootId": line("proc/sys/kernel/random/boot_id").map { .string($0) },
          "clock": .object([
            "time": .string(Timestamp(secondsSince1970: tree.calls.seconds()).text),
            "synchronised": .bool(tree.calls.isClockSet() > 0),
          ]),
          "services": isLive && tree.calls.user() == 0 ? release.map { services(of: $0) } : nil,
          "certificates": release.map { certificates(of: $0) },
          "groups": release.map { release in
            .array(
              release.manifest.quorums.map { group in
                .object([
                  "group": .string(group.group), "voters": .integer(group.size), "unit": .string(group.unit),
                  "votes": .bool(group.votes),
                ])
              })
          },
          "lastRun": LastRun.read(tree),
        ]))
    } else if let release {
      let manifest = release.manifest
      console.result(
        "active: \(manifest.target.node) \(manifest.version), sequence \(manifest.sequence), \(release.id)")
      if !release.waived.isEmpty { console.result("waived: \(release.waived.joined(separator: " "))") }
      if let previous { console.result("before: \(previous)") }
      if let staged { console.result("staged: \(staged)") }
    } else {
      console.result("no release is installed")
    }
    for unit in idle { console.say("WARN", "\(unit.name) is \(unit.state)") }
    if let waiting, run != .running {
      console.say(
        "WARN",
        """
        the release is not confirmed: in \(secondsLeft(waiting)) s this node goes back, \
        unless you run `imagegen-install confirm \(waiting.release.prefix(12))`
        """)
    }
    if let lease { console.say("INFO", lease.refusal(tree.calls).message) }
    switch run {
    case .ended: break
    case .interrupted: console.say("WARN", "a run was interrupted; run `imagegen-install recover`")
    case .running: console.say("INFO", "another imagegen-install is changing this node")
    case .unknown:
      console.say("WARN", "another run is in progress or was interrupted; run `status` as root to see which")
    }
    return .done
  }

  private func secondsLeft(_ waiting: Confirmation) -> Int {
    let left = lenient { () throws(NodeFailure) in try waiting.left(tree) } ?? nil
    return left.map { ($0 + 999) / 1000 } ?? waiting.seconds
  }

  private func line(_ path: String) -> String? {
    let bytes = lenient { () throws(NodeFailure) in try tree.read(path, limit: 4096) } ?? nil
    return bytes.map { String(decoding: Array($0.prefix { $0 != 10 }), as: UTF8.self) }
  }

  private func services(of release: InstalledRelease) -> JSONValue {
    let health = ReleaseHealth(tree: tree, root: options.root, console: console)
    return .array(
      health.services(of: release).map { service in
        var service = service
        service.since = activation.activeSince(service.unit)
        return service.json
      })
  }

  /// A file may have several, as while an authority is replaced: the first to end counts.
  private func certificates(of release: InstalledRelease) -> JSONValue {
    var rows: [JSONValue] = []
    for secret in release.manifest.secrets where !secret.isPrivate {
      let bytes = lenient { () throws(NodeFailure) in
        let place =
          release.secrets.contains(secret.path)
          ? Places.stored(secret.path, in: release.id) : try tree.resolved(secret.path)
        return try place.flatMap { place throws(NodeFailure) in
          try tree.read(place, limit: SecretFolder.fileLimit)
        }
      }
      let ends = PEM.certificates((bytes ?? nil) ?? []).compactMap { CertificateWindow(der: $0)?.end }
      guard let end = ends.min() else { continue }
      rows.append(
        .object([
          "path": .string("/" + secret.path), "notAfter": .string(Timestamp(secondsSince1970: end).text),
        ]))
    }
    return .array(rows)
  }

  func attest() throws(Refusal) -> ExitCode {
    guard let release = try current() else { throw Refusal(.layout, "no release is installed") }
    let differences = try asRefusal { () throws(NodeFailure) in
      try Attestation(tree: tree, release: release).differences()
    }
    for difference in differences {
      console.refuse(Refusal(rule: .edit, difference.what, subject: "/" + difference.path))
    }
    if options.isJSON {
      console.result(
        .object([
          "_type": .string("https://in-toto.io/Statement/v1"),
          "subject": .array([
            .object([
              "name": .string(release.manifest.target.node),
              "digest": .object(["sha256": .string(String(release.id.prefix(64)))]),
            ])
          ]),
          "predicateType": .string("urn:imagegen:attest:1"),
          "predicate": .object([
            "date": .string(Timestamp(secondsSince1970: tree.calls.seconds()).text),
            "differences": .array(
              differences.map { .object(["path": .string("/" + $0.path), "what": .string($0.what)]) }),
          ]),
        ]))
    } else if differences.isEmpty {
      console.result("all files match the signed release")
    }
    return differences.isEmpty ? .done : .layout
  }
}
