internal import Host
public import NetbootEmission

extension PublishedRoot.Served {
  /// Returns a plan with the installation nonces that only the generations up to this one have.
  public func recoveringInstallationNonces(of plan: BootPlan, in root: String) throws(BootRootError)
    -> BootPlan
  {
    var plan = plan
    do throws(HostError) {
      try plan.recoverInstallationNonces(from: generation ?? 0) { number throws(HostError) in
        try RootManifest(of: number, in: root)?.plan
      }
    } catch {
      throw .host(error)
    }
    return plan
  }
}
