internal import Diagnostics
internal import FleetModel

/// Checks that `--server`, `--dhcp`, `--http-port` and `--interface` fit together, and says what a new port means.
struct ServerSettingsCheck {
  let edition: Edition
  let former: BootPlan
  let plan: BootPlan

  /// Refuses a setting that cannot work, or that would have no effect.
  func validate() throws(CommandFailure) {
    if plan.dhcp != .own, plan.server == nil {
      throw .usage("--dhcp \(plan.dhcp.rawValue) needs --server", help: "add --server ADDRESS")
    }
    if plan.dhcp == .external, plan.serverAddress == nil {
      throw .usage(
        "--dhcp external needs an IPv4 address as --server, as DHCP names the TFTP server by its address",
        help: "add --server ADDRESS, without a port; --http-port moves the web server")
    }
    if plan.httpPort != BootPlan.defaultHTTPPort, plan.server == nil {
      throw .usage(
        "--http-port needs --server, as DHCP cannot tell machines the port for their reports",
        help: "add --server ADDRESS")
    }
    guard edition.interfaces?.isEmpty == false else { return }
    guard plan.dhcp.answersRequests else {
      throw .usage(
        "--interface has no effect with --dhcp \(plan.dhcp.rawValue), where this server answers no DHCP request",
        help: "remove --interface")
    }
    guard plan.serverAddress != nil else {
      throw .usage(
        "--interface needs an IPv4 address as --server; without one, DHCP answers on every card",
        help: "add --server ADDRESS, without a port")
    }
  }

  /// Says which requests go to a port in `--server`, on which imagegen's web server does not listen.
  var warnings: [String] {
    guard edition.server != nil, let port = plan.portOfServer, port != plan.httpPort,
      let host = plan.serverHost
    else { return [] }
    let takesReports = plan.dhcp != .own && plan.httpPort == BootPlan.defaultHTTPPort
    let problem =
      takesReports
      ? "the boot image reports to port \(port) of --server, but imagegen's web server listens on port 80"
      : "only UEFI HTTP boot uses port \(port) of --server; iPXE and the machines' reports use port \(plan.httpPort)"
    return [
      problem + "\n  help: to move the web server, use --server \(host) --http-port \(port); "
        + "or serve the PXE directory on both ports"
    ]
  }

  var notes: [String] {
    guard !former.loaders.isEmpty else { return [] }
    var notes: [String] = []
    if former.isIPv6 != plan.isIPv6 || former.httpPorts != plan.httpPorts {
      notes.append("nginx.conf changes: reload nginx, or restart `serve`; imagegen's units do so themselves")
    }
    if former.httpPort != plan.httpPort {
      notes.append("machines that wait in the boot image still ask port \(former.httpPort); restart them")
    }
    for port in plan.httpPorts.dropFirst() {
      let machines = Set(plan.formerPorts.filter { $0.port == port }.map(\.user.machine)).sorted()
      notes.append(
        "the web server also listens on port \(port) for \(machines.abridged()), "
          + "until a publication finds them no longer armed, and their unified images renewed")
    }
    return notes
  }
}
