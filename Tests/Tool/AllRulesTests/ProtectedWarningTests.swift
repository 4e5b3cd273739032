import AllRules
import Diagnostics
import Testing

/// A rule that protects a disk, data or a secret is an error, unless only the user can tell whether there is any harm.
@Suite struct ProtectedWarningTests {
  /// The protected rules that only warn, each with the reason why imagegen cannot judge it.
  private static let reasons = [
    "CE012": "A build for review needs no secret, and deploy refuses to go on without one.",
    "CE022": "A key that the user supplied may be of another type on purpose, and it works.",
    "CE032": "Clients may still use a name that the profiles no longer have.",
    "CE035": "The certificate still works, and the user chooses when to restart its services.",
    "CE037": "Only the user knows whether a strict client connects.",
    "CE038": "The clients may have the intermediate CA already.",
    "CE039": "The clients may build another chain from their own CAs.",
    "CE042": "The CA still works, and its replacement needs a rollout that the user plans.",
    "CE045": "The build keeps the last copies, and only the user knows whether they are still needed.",
    "CE057": "git ignores the plain file, and it is an error once git tracks it.",
    "CE058": "Only the user knows whether the former operator is still trusted.",
    "CE059": "A single operator may keep the store outside git, with a backup of their own.",
    "CE060": "The key has to be in the store while certificates are issued.",
    "CE061": "Every change of the store is uncommitted for a moment.",
    "CE063": "The program may expect several lines.",
    "DK009":
      "The name is stable on a machine with one disk, and the installation shows the disk before it wipes it.",
    "DK026": "A module of the user's may bring the key file into the initrd.",
    "DK032": "The device may be prepared by something other than imagegen.",
    "FL113": "Only root can read Podman's store, and imagegen does not know who gets a copy of the disk.",
    "NX018": "The user may deliver the secrets in another way, and deploy delivers them too.",
    "NX025": "The module may add options on purpose, and Nix refuses values that conflict.",
    "PR110": "Only the user knows whether two versions of the program can share its data.",
    "PR131": "The examples have this key, and deploy refuses it outside a lab.",
    "SE001": "It judges by names and shapes, so the value may be no secret. A stored secret is refused.",
    "SE002": "The password in the URL may be a public one, as for an anonymous mirror.",
    "SE003": "It judges by the variable's name, so the value may be no secret.",
    "SE004": "It judges by the variable's name, so the value may be no secret.",
    "SE031": "The value may be a public default that the service needs in order to start.",
  ]

  /// The protected errors that only warn in one case, each with the reason why imagegen cannot judge that case.
  private static let reasonsOfExceptions = [
    "FL086": "A file that only its owner can read, or a .git directory, need not have any secret.",
    "NX032":
      "The node starts its services without the console's password, which the next deploy brings back.",
    "NX036": "A node without any data may be meant to start afresh each time.",
    "PR145": "A node that the backup leaves out may be one that nobody would restore, as for tests.",
  ]

  @Test func `each exception is one of a protected error`() {
    for code in Self.reasonsOfExceptions.keys {
      let rule = RuleCatalogue.rule(code)
      #expect(rule?.severity == .error && rule.map { ProtectedRules.contains($0.code) } == true, "\(code)")
    }
  }

  @Test func `each protected warning has a reason, and each reason a warning`() {
    let warnings = RuleCatalogue.all.filter { $0.severity == .warning && ProtectedRules.contains($0.code) }
    #expect(warnings.map(\.code.description).sorted() == Self.reasons.keys.sorted())
  }
}
