internal import Diagnostics

/// What a new plan means for the servers that run already.
extension BootPlan {
  /// Returns whether the web server listens on the same ports and address families as for another plan.
  public func hasSameWebSockets(as other: BootPlan) -> Bool {
    isIPv6 == other.isIPv6 && httpPorts == other.httpPorts
  }

  /// Returns notes on the servers and machines that must be restarted when this plan replaces another.
  public func notesForServers(after former: BootPlan) -> [String] {
    guard !former.loaders.isEmpty else { return [] }
    var notes: [String] = []
    if BootTree.needsRestart(from: former, to: self) {
      notes.append(
        "dnsmasq.conf changes: restart dnsmasq, as SIGHUP does not read it again; imagegen's units do so themselves"
      )
    }
    if !hasSameWebSockets(as: former) {
      notes.append("nginx.conf changes: reload nginx; imagegen's units do so themselves")
    }
    if former.httpPort != httpPort {
      notes.append("machines that wait in the boot image still ask port \(former.httpPort); restart them")
    }
    for port in httpPorts.dropFirst() {
      let names = Set(formerPorts.filter { $0.port == port }.map(\.user.machine)).sorted()
      notes.append(
        "the web server also listens on port \(port) for \(names.abridged()), "
          + "until a publication finds them no longer armed, and their unified images renewed")
    }
    return notes
  }
}
