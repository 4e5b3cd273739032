public import Diagnostics
public import Host
public import SecretStore

/// Plans and mints secret material. The one maker of secrets.
public enum SecretMint {
  /// Compares what a fleet needs with what is there. Reads; changes nothing.
  ///
  /// - Parameters:
  ///   - now: seconds since 1970, against which certificates are held.
  ///   - passphrases: Of CA keys; nobody is asked for any.
  /// - Throws: `HostError` when the host does not let it look.
  public static func plan(
    _ request: MintingRequest, in folder: SecretFolder, now: Int, passphrases: Passphrases = Passphrases()
  ) throws(HostError) -> Checked<MintingPlan> {
    var planner = Planner(request, folder, now: now, passphrases)
    return try planner.plan()
  }

  /// Mints what a plan lacks, and returns what was made with all that stands in the way of the rest.
  ///
  /// The folder is locked and looked at again first, so a plan that is out of date does no harm. Only
  /// certificates that are due are replaced. Of a pair the private half is written first: a run that is cut short
  /// leaves a key that the next one goes on with.
  ///
  /// - Parameters:
  ///   - now: seconds since 1970: certificates are valid from an hour before.
  ///   - patience: How long to wait for another run, in seconds.
  ///   - passphrases: Of CA keys that have to sign.
  /// - Throws: `HostError` when the host does not let it look or write.
  public static func mint(
    _ plan: MintingPlan, into folder: SecretFolder, now: Int, patience: Int = 0,
    passphrases: Passphrases = Passphrases()
  ) throws(HostError) -> Checked<[MintingPlan.Item]> {
    do throws(SecretError) {
      return try folder.transaction(patience: patience) { folder throws(SecretError) in
        let minted = try SecretError.onHost { () throws(HostError) in
          let fresh = try Self.plan(plan.request, in: folder, now: now, passphrases: passphrases)
          var minter = Minter(folder, now: now, passphrases, report: fresh.report)
          if let value = fresh.value { try minter.mint(value) }
          return Checked(minter.made, minter.report)
        }
        try folder.commit()
        return minted
      }
    } catch {
      switch error {
      case .host(let error): throw error
      case .foreign(let work): return refusal(CertificateRules.flawedFile, work.message, help: work.help)
      default:
        return refusal(
          CertificateRules.storeBusy, error.message,
          help: "wait for the other run to finish, then run the command again")
      }
    }
  }

  private static func refusal(
    _ rule: Rule, _ message: String, help: String
  ) -> Checked<[MintingPlan.Item]> {
    Checked([], Report(Diagnostic(rule, message, at: nil, help: help)))
  }
}
