internal import Diagnostics
internal import FleetModel

/// What takes the place of this machine's names and ssh configuration for a program in the lab's network.
enum OperatorFiles {
  /// The scripts mount the directory `ssh` on /etc/ssh.
  private static let sshConfiguration: String =
    "IdentityFile /etc/ssh/lab_key\nIdentitiesOnly yes\nUser root\n"

  static func write(in lab: Lab) throws(CommandFailure) {
    var (names, keys): (String, String) = ("127.0.0.1\tlocalhost\n::1\tlocalhost\n", "")
    for host in lab.hosts {
      let (address, own): (String, String) = (
        lab.address(of: host), lab.text(of: "hosts/\(host)/names") ?? ""
      )
      names += "\(address)\t\(own)\n"
      keys += "\(address),\(own.replacing(" ", with: ",")) \(lab.text(of: "hosts/\(host)/key.pub") ?? "\n")"
    }
    try lab.write("names", names)
    try lab.write("nsswitch.conf", ["passwd", "group", "hosts"].map { $0 + ": files\n" }.joined())
    try lab.write("ssh/ssh_config", sshConfiguration)
    try lab.write("ssh/ssh_known_hosts", keys)
  }
}
