internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
internal import SecretStore

/// What the operators of an encrypted store still have to do: share it, and replace what former operators know.
struct SharingAdvice {
  let store: SecretFolder
  let secrets: FleetSecrets

  func report() throws(SecretError) -> Report {
    guard store.isSealed else { return Report() }
    let operators = try Operators(of: store)
    var report = try exposures()
    for person in operators.former {
      for (_, span) in secrets.logins.filter({ $0.key.contains(person.key.description) }) {
        report.add(
          Diagnostic(
            StoreRules.knownToFormerOperator, "\(person.name) can still log in by access.authorized-keys",
            at: span,
            help: "delete the key, and deploy"))
      }
    }
    if operators.current.count == 1 {
      report.add(
        Diagnostic(
          StoreRules.notInGit, "only \(operators.current[0].name) can open \(store.path)", at: nil,
          help:
            "add a second operator, or a key that you keep offline: `imagegen operators add NAME PUBLIC-KEY-FILE`"
        ))
    }
    if store.isIgnoredByGit {
      report.add(
        Diagnostic(
          StoreRules.notInGit, "git ignores \(store.path)", at: nil,
          help: "change the rule that `git check-ignore -v \(store.path)` shows"))
    }
    return report
  }

  /// One finding for each remedy, however many nodes there are.
  private func exposures() throws(SecretError) -> Report {
    let exposed = try store.exposures()
    guard !exposed.isEmpty else { return Report() }
    var report = Report()
    for (subject, files, help) in try remedies() {
      let known = files.filter { exposed[$0] != nil }
      let names = Set(known.flatMap { exposed[$0] ?? [] }).sorted().map(\.description).joined(
        separator: " and ")
      guard !known.isEmpty else { continue }
      let place: String = known.map { "\($0)" }.abridged(to: 1)
      report.add(
        Diagnostic(
          StoreRules.knownToFormerOperator, "\(names) could read \(subject) (\(place))", at: nil, help: help))
    }
    return report
  }

  /// What the fleet uses, and how each is replaced.
  private func remedies() throws(SecretError) -> [(subject: String, files: [SecretFile], help: String)] {
    let (fleet, request) = (secrets.name, secrets.request)
    var all: [(subject: String, files: [SecretFile], help: String)] = []
    for (name, values) in Dictionary(grouping: secrets.declared, by: \.name).sorted(by: { $0.key < $1.key }) {
      let secret = values[0]
      let command = secret.declaration.command(in: fleet, on: nil)
      let help =
        secret.kind.isGiven
        ? "get a new one from its issuer, run `\(command)`, deploy, and revoke the old one"
        : "run `\(command)`, and deploy"
      let risk = secrets.risk(ofReplacing: secret).map { "; but \($0)" } ?? ""
      all.append(("secret \(name)", values.map(\.file), help + risk))
    }
    for name in request.authorities.map(\.name.value) {
      let old = SecretFile.authority(name, generation: "old")
      let isTrusted =
        (try? store.read(.authorityCertificate(name)).contains(store.read(old.certificate))) == true
      all.append(
        (
          "the key of CA \(name)", [.authorityKey(name)] + (isTrusted ? [old.key] : []),
          isTrusted
            ? "finish its rotation: deploy each step, up to `retire`"
            : "rotate it: begin with `imagegen secrets \(fleet) --rotate \(name) --step trust`"
        ))
    }
    let pairs = try SecretError.onHost { () throws(HostError) in try request.certificates(in: store) }
    return all + [
      (
        "the keys of certificates", pairs.map(\.files.key),
        "run `imagegen secrets \(fleet) --new-keys` and deploy, before you rotate their CA"
      ),
      (
        "host keys", request.nodes.filter(\.hasHostKey).map { .hostKey(of: $0.node.value) },
        "replace them as docs/operating/teams.md says"
      ),
      (
        "the key that signs releases", [.releaseKey],
        "follow all steps of \"Replace the release key\" in docs/operating/certificates.md"
      ),
    ]
  }
}
