public import BootRoots
internal import FleetModel
public import Host
internal import NetbootEmission

/// The servers of a root, as children of this program: dnsmasq for DHCP and TFTP, nginx for HTTP, both with the very
/// configuration that was published.
public struct BootServers: Sendable {
  /// Names of the children.
  public static let names = "dnsmasq"
  /// Names of the children.
  public static let web = "nginx"
  /// Programs that are needed, and the packages of Debian that have them.
  static let programs = [("dnsmasq", "dnsmasq-base"), ("nginx", "nginx-light"), ("ip", "iproute2")]

  var root: ServedRoot
  private let card: String
  let logs: String
  private let advertises: Bool
  private var isNaming = false
  private var isWebbing = false
  private var said: [String: [String]] = [:]

  /// Makes the servers, and runs none.
  ///
  /// - Parameters:
  ///   - card: The network card that they serve.
  ///   - logs: A folder for logs and leases, made where there is none.
  ///   - advertises: Whether to say by IPv6 that there is no router, for which iPXE waits 15 s; only in a network of
  ///     one's own.
  public init(root: ServedRoot, card: String, logs: String, advertises: Bool) {
    self.root = root
    self.card = card
    self.logs = logs
    self.advertises = advertises
  }

  /// The path of a program of the system's, which are not on everybody's PATH.
  public static func find(_ program: String, package: String) throws(LabError) -> String {
    if let path = HostProgram.findSystemProgram(named: program) { return path }
    throw .missing(program: program, package: package)
  }

  /// Whether all programs are there.
  public static func require() throws(LabError) {
    for (program, package) in programs { _ = try find(program, package: package) }
  }

  /// Whether both serve.
  public var isReady: Bool { (isNaming || root.plan.dhcp == .off) && isWebbing }

  /// Starts both; they serve when `isReady` says so.
  public func start(in children: inout ChildProcesses) throws(LabError) {
    if root.plan.dhcp != .off { try Self.require() }
    try startWeb(in: &children)
    try startNames(in: &children)
  }

  /// Starts nginx.
  func startWeb(in children: inout ChildProcesses) throws(LabError) {
    let nginx: String = try Self.find(Self.web, package: "nginx-light")
    let foreign = try LabError.host { () throws(HostError) in try OwnWork.objection(toLoggingIn: logs) }
    if let foreign { throw .input(foreign.message, help: foreign.help) }
    do throws(HostError) {
      try HostFile.makeDirectories(logs + "/nginx", mode: 0o755)
      try HostFile.write(Array(webConfiguration.utf8), to: logs + "/nginx.conf", mode: 0o644)
      try children.start(
        Self.web, [nginx, "-c", logs + "/nginx.conf", "-p", logs, "-e", "stderr"])
    } catch {
      throw .host(error)
    }
  }

  /// Starts dnsmasq.
  func startNames(in children: inout ChildProcesses) throws(LabError) {
    guard root.plan.dhcp != .off else { return }
    let configuration = root.isCopy ? logs + "/dnsmasq.conf" : root.path + "/current/dhcp/dnsmasq.conf"
    // Not as the user of its own that it would become: the kernel forgets then that it ends with this program, and a
    // root below a home folder could not be read.
    var words = [
      try Self.find("dnsmasq", package: "dnsmasq-base"), "--keep-in-foreground",
      "--conf-file=\(configuration)",
      "--interface=\(card)", "--bind-interfaces", "--user=root", "--group=", "--no-ping",
      "--dhcp-leasefile=\(logs)/leases", "--pid-file=", "--log-facility=-",
    ]
    if advertises {
      words += ["--enable-ra", "--dhcp-range=fd00:100::,ra-only", "--ra-param=\(card),high,4,1800"]
    }
    if card == LabNetwork.card { words = ["env", SegmentEntrance.sign + root.path] + words }
    do throws(HostError) {
      if root.isCopy {
        try HostFile.write(
          Array(BootTree.dnsmasq(of: root.plan, root: root.path).utf8), to: configuration, mode: 0o644)
      }
      try children.start(Self.names, words)
    } catch {
      throw .host(error)
    }
  }

  /// One process, so that nothing is left when it ends; what nginx would write elsewhere goes to the logs.
  private var webConfiguration: String {
    let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
      .map { "  \($0)_temp_path nginx;\n" }.joined()
    let published = "include \(ServerPaths.word(root.path + "/current/dhcp/nginx.conf"));"
    let site = root.isCopy ? ServerPaths(root: root.path).nginx(for: root.plan) : published
    return OwnWork.serverStart + """
      pid nginx.pid;
      error_log stderr notice;
      events { worker_connections 512; }
      http {
      \(folders)  log_format events escape=json '\(BootLog.format)';
        access_log http.log;
        access_log /dev/stdout events;
        \(site)
      }

      """
  }

  /// Takes note of a line that a server wrote before both served.
  public mutating func hear(_ member: String, _ line: String) {
    if member == Self.names, line.contains("DHCP, ") || line.contains("TFTP root is") { isNaming = true }
    // Said when the sockets are open.
    if member == Self.web, line.contains("[notice]"), line.contains(" using the ") { isWebbing = true }
    said[member, default: []].append(line)
    if said[member, default: []].count > 20 { said[member]?.removeFirst() }
  }

  /// Why a server's end is a failure.
  public func end(of member: String, status: Int32) -> LabError {
    let lines = said[member, default: []]
    let bad = lines.filter {
      $0.contains("[emerg]") || $0.contains("failed") || $0.contains("bad ") || $0.contains("unknown")
    }
    return .ended(program: member, status: status, words: bad.isEmpty ? lines.suffix(1) : bad)
  }
}
