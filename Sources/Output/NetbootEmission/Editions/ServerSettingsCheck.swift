internal import Diagnostics
internal import FleetModel

/// Checks that `--server`, `--dhcp`, `--http-port` and `--interface` fit together.
struct ServerSettingsCheck {
  let edition: Edition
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
}
