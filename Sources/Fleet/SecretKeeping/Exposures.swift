public import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import SecretGeneration
public import SecretStore

/// What former operators still know or can do. Each entry lasts until its key is replaced, or until an operator accepts it.
public struct Exposures {
  /// What an entry is about, as far as `secrets rekey` has to know.
  enum Subject: Equatable {
    case releaseKey
    case authority(Name)
    /// Those of nodes without NixOS, or of those with it.
    case hostKeys([Name], isNixOS: Bool)
    /// Their own key in `access`.
    case login
    case other
  }

  struct Entry {
    /// For `secrets accept`.
    let name: String
    var subject: Subject = .other
    var people: [FormerOperator]
    /// What follows their names.
    let text: String
    var spans: [Span?] = [nil]
    let help: String
  }

  private let store: SecretFolder
  private let secrets: FleetSecrets
  /// The sealed files that former operators can open in git's history.
  let files: [SecretFile: [FormerOperator]]
  private var reaches: [(person: FormerOperator, reach: Reach)] = []
  private(set) var entries: [Entry] = []

  private var rekey: String { "\(imagegen: .secretsRekey, secrets.name)" }

  /// Needs no key.
  public init(of store: SecretFolder, for secrets: FleetSecrets) throws(SecretError) {
    (self.store, self.secrets, files) = (store, secrets, try store.exposures())
    for person in try Operators(of: store).former {
      reaches.append((person, try Reach(of: person, in: store)))
    }
    guard !reaches.isEmpty else { return }
    let release: Entry = entry(
      "release-key", "the key that signs releases", [.releaseKey], help: "run `\(rekey)`, and deploy",
      .releaseKey)
    for var entry in try logins + [release] + authorities() + hostKeys() + values {
      let accepted: [String] = try store.lines(of: .acceptance(of: entry.name)) ?? []
      entry.people.removeAll { accepted.contains($0.removal) }
      if !entry.people.isEmpty { entries.append(entry) }
    }
  }

  /// One warning for each remedy, however many nodes there are.
  public var report: Report { report(on: entries) }

  func report(on entries: [Entry], severity: Severity? = nil) -> Report {
    entries.reduce(into: Report()) { report, entry in
      let names: String = Set(entry.people.map(\.name)).sorted().map(\.description).joined(separator: " and ")
      for span in entry.spans {
        report.add(
          Diagnostic(
            StoreRules.knownToFormerOperator, "\(names) \(entry.text)", at: span,
            help: entry.help
              + "; to leave it, run `\(imagegen: .secretsAccept, "\(secrets.name)/\(entry.name)")`",
            severity: severity))
      }
    }
  }

  private func entry(
    _ name: String, _ what: String, _ all: [SecretFile], help: String, _ subject: Subject = .other
  )
    -> Entry
  {
    let known: [SecretFile] = all.filter { files[$0] != nil }
    return Entry(
      name: name, subject: subject, people: known.flatMap { files[$0] ?? [] },
      text: "could read \(what) (\(known.map(\.path).abridged(to: 1)))", help: help)
  }

  private func people(with kind: Reach.Kind, anyOf keys: [String]) -> [FormerOperator] {
    reaches.filter { $0.reach.has(kind, anyOf: keys) }.map(\.person)
  }

  private var logins: [Entry] {
    let lines: [(key: LoginKey, login: FleetSecrets.Login)] = secrets.logins.map { (LoginKey($0.line), $0) }
    var found: [Entry] = []
    for person in reaches.map(\.person) {
      let own = lines.filter { $0.key.digits == LoginKey(person.key.description).digits }
      if !own.isEmpty {
        found.append(
          Entry(
            name: "login.\(person.name)", subject: .login, people: [person],
            text: "can still log in by this key",
            spans: own.map(\.login.span), help: "delete it from `access`, and deploy"))
      }
      // An admin with that key or that name may have further keys, also under `authorized-keys`.
      let admins: [String] = own.compactMap(\.login.admin?.description) + ["\(person.name)"]
      let keys: Set<String> = Set(
        lines.filter { admins.contains($0.login.admin?.description ?? "") }.map(\.key.digits)
      )
      .subtracting(own.map(\.key.digits))
      if !keys.isEmpty {
        found.append(
          Entry(
            name: "admin.\(person.name)", people: [person], text: "may have this key of an admin too",
            spans: lines.filter { keys.contains($0.key.digits) }.map(\.login.span),
            help: "if it is theirs, delete it from `access`, and deploy"))
      }
    }
    for (fingerprint, same) in Dictionary(grouping: lines, by: \.key.fingerprint).sorted(by: {
      $0.key < $1.key
    }) {
      found.append(
        Entry(
          name: "login.\(SHA256.digest(of: Array(fingerprint.utf8)).description.prefix(8))",
          people: people(with: .login, anyOf: [fingerprint]),
          text: "may know the private half of this key, which is no operator's and may be CI's",
          spans: same.map(\.login.span),
          help:
            "if it is theirs, delete it; if it is CI's, add a new one, deploy, give that to CI, and delete this one"
        ))
    }
    return found
  }

  private func authorities() throws(SecretError) -> [Entry] {
    let pairs = try SecretError.onHost { () throws(HostError) in try secrets.request.certificates(in: store) }
    let clients = pairs.filter { $0.files.key.folder == SecretFile.keys }
    var (found, manual): ([Entry], Set<Name>) = ([], [])
    var remedies: [Name: String] = [:]
    for authority in secrets.request.authorities {
      let name: Name = authority.name.value
      let rotation: String = "`\(imagegen: .secrets, secrets.name, "--rotate", name, "--step", "trust")`"
      if !AuthorityRotation(authority, fleet: secrets.name, in: store, now: 0).createsSuccessor {
        manual.insert(name)
        remedies[name] = "rotate CA \(name) with a successor of your own: begin with \(rotation)"
      } else if clients.contains(where: { $0.authority == name }) {
        remedies[name] =
          "run `\(rekey)` and deploy, then run `\(rekey) --ca \(name)`, give the clients their new files, and deploy"
      }
      let help: String = remedies[name] ?? "run `\(rekey)`, and deploy"
      found.append(
        entry("ca.\(name)", "the key of CA \(name)", trustedKeys(of: name), help: help, .authority(name)))
      found.append(
        Entry(
          name: "ca.\(name)",
          people: people(with: .offlineAuthority, anyOf: store.identifiers(ofAuthority: name)),
          text: "could read keys whose certificates stay valid under the offline CA \(name)", help: help))
    }
    let keys: [SecretFile] = pairs.map(\.files.key).filter { $0.folder != SecretFile.keys }
    let isRekeyed: Bool = pairs.allSatisfy { pair in
      files[pair.files.key] == nil
        || !manual.contains(pair.authority) && trustedKeys(of: pair.authority).contains { files[$0] != nil }
    }
    let renewal: String =
      "run `\(imagegen: .secrets, secrets.name, "--new-keys")` and deploy, before you rotate their CA"
    found.append(
      entry(
        "certificates", "the keys of certificates", keys,
        help: isRekeyed ? "replace their CAs with `\(rekey)`" : renewal))
    return found
      + clients.map { client in
        entry(
          client.name, "the key of a client", [client.files.key],
          help: isRekeyed ? remedies[client.authority] ?? renewal : renewal)
      }
  }

  /// In a rotation, nodes trust two keys. One whose certificate is damaged may be among them.
  func trustedKeys(of authority: Name) -> [SecretFile] {
    let trusted: [String] = store.identifiers(ofAuthority: authority)
    let pairs: [SecretFile.Pair] = [SecretFile.Generation.old, .new].map {
      SecretFile.authority(authority, generation: $0)
    }
    return [.authorityKey(authority)]
      + pairs.filter { pair in
        let facts: CertificateFacts? = try? CertificateFacts(pem: store.read(pair.certificate))
        guard let facts else { return (try? store.state(of: pair.certificate)) != .missing }
        return trusted.contains(facts.identifier)
      }.map(\.key)
  }

  private func hostKeys() throws(SecretError) -> [Entry] {
    let pins = try SecretError.onHost { () throws(HostError) in
      try HostKeyPins.pins(of: secrets.machines, in: store)
    }
    let readers = { (node: Name) -> [FormerOperator] in
      // A rekey that was cut off has left a node with former pins alone.
      let keys: [String] = pins[node].map { $0.current.isEmpty ? $0.former : $0.current } ?? []
      return people(with: .hostKey, anyOf: keys)
        + (secrets.nixOSNodes.contains(node) ? files[.hostKey(of: node)] ?? [] : [])
    }
    return [false, true].map { isNixOS in
      let nodes: [Name] = secrets.machines.map(\.node).filter {
        secrets.nixOSNodes.contains($0) == isNixOS && !readers($0).isEmpty
      }
      let named: String = nodes.prefix(3).map { " --host-key \($0)" }.joined()
      return Entry(
        name: isNixOS ? "nixos-host-keys" : "host-keys", subject: .hostKeys(nodes, isNixOS: isNixOS),
        people: nodes.flatMap(readers),
        text: "could read the host keys of \(nodes.map(\.description).abridged())",
        help: isNixOS
          ? "unless sops-nix or agenix decrypt with them, run `\(rekey)\(named)`, and deploy"
          : "run `\(rekey)`, and deploy")
    }
  }

  private var values: [Entry] {
    Dictionary(grouping: secrets.declared, by: \.name).sorted { $0.key < $1.key }.map { name, values in
      let command: OfferedCommand = values[0].declaration.command(in: secrets.name, on: nil)
      let help: String =
        values[0].declaration.powerUse != nil
        ? "run `\(command)`, and give each BMC its new password"
        : values[0].kind.isGiven
          ? "get a new one from its issuer, run `\(command)`, deploy, and revoke the old one"
          : "run `\(command)`, and deploy"
      let risk: String = secrets.risk(ofReplacing: values[0]).map { ", but \($0)" } ?? ""
      return entry("\(name)", "secret \(name)", values.map(\.file), help: help + risk)
    }
  }
}

extension StoreChange {
  /// Ends the warnings of these names for those who have left so far.
  public func accept(_ names: [String]) throws(SecretError) -> StoreOutcome {
    try apply { draft, _ throws(SecretError) in
      let entries: [Exposures.Entry] = try Exposures(of: draft, for: secrets).entries
      var outcome = StoreOutcome()
      for name in names {
        let earlier: [String]? = try draft.lines(of: .acceptance(of: name))
        let people: [String] = entries.filter { $0.name == name }.flatMap(\.people).map(\.removal)
        guard !people.isEmpty || earlier != nil else {
          throw .refused(
            "no warning about a former operator is called \(name)",
            help: Suggestion.nearest(to: name, in: entries.map(\.name)).map { "did you mean \($0)?" }
              ?? "run `\(imagegen: .secrets, secrets.name, "--check")` to see what remains")
        }
        try draft.write(Set(people + (earlier ?? [])).sorted(), as: .acceptance(of: name))
        outcome.notes.append("accepted \(name)")
      }
      return outcome
    }
  }
}
