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
  /// Only certificates that are due are replaced. Of a pair the private half is written first: a run that is cut short
  /// leaves a key that the next one goes on with.
  ///
  /// - Parameters:
  ///   - folder: The draft that the plan was made of.
  ///   - now: seconds since 1970: certificates are valid from an hour before.
  ///   - passphrases: Of CA keys that have to sign.
  /// - Throws: `HostError` when the host does not let it look or write.
  public static func mint(
    _ plan: MintingPlan, into folder: SecretFolder, now: Int, passphrases: Passphrases = Passphrases()
  ) throws(HostError) -> Checked<[MintingPlan.Item]> {
    var minter = Minter(folder, now: now, passphrases)
    try minter.mint(plan)
    return Checked(minter.made, minter.report)
  }
}
