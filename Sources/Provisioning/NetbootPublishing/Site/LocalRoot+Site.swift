internal import BootRoots
internal import NetbootEmission

extension LocalRoot {
  /// Says what the operator has to change outside the PXE directory, before a new plan can work.
  func describeSiteChanges(
    from former: PublishedRoot.Served, to plan: BootPlan, isTrial: Bool = false, in outcome: inout RootOutcome
  ) {
    let formerLines = SiteDHCPLines(for: former.plan)
    if isTrial {
      guard SiteDHCPLines(for: plan) != formerLines else { return }
      return outcome.notes.append(
        "the site's DHCP server would need a change, which the publication describes")
    }
    guard let lines = SiteDHCPLines(for: plan) else {
      if formerLines != nil { outcome.notes.append("remove imagegen's lines from the site's DHCP server") }
      return
    }
    guard lines != formerLines else { return }
    let (dnsmasqPath, keaPath) = (
      "\(path)/current/\(SiteDHCPLines.dnsmasqPath)", "\(path)/current/\(SiteDHCPLines.keaPath)"
    )
    if formerLines != nil {
      outcome.warnings.append(
        "the lines for the site's DHCP server have changed\n"
          + "  help: replace them with \(dnsmasqPath) or \(keaPath), and restart that server")
    }
    // The lines name the cards of every fleet.
    guard rights.fleet == nil else { return }
    outcome.siteLines = """
      # If the site's DHCP server is dnsmasq, add these lines at the end of its configuration, and restart it.
      # They are also in \(dnsmasqPath).
      \(lines.dnsmasq)
      # If it is Kea, put these entries first into "client-classes" of "Dhcp4", and restart it.
      # They are also in \(keaPath).
      \(lines.kea)
      """
  }
}
