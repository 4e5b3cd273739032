public import Diagnostics
public import FleetModel

/// Valid mounts on which a node's system cannot run.
public enum SystemMounts {
  /// What is wrong with the volumes that hold a node's programs and state.
  public static func report(on node: Node) -> Report {
    var report = Report()
    guard let volumes = node.disk?.mountedVolumes else { return report }
    let isNixOS = node.target.isNixOS
    if !isNixOS, let volume = volumes.first(where: { $0.mountPoint.value == "/etc" }) {
      report.add(
        Diagnostic(
          .unusableSystemMount, "Debian reads /etc before it mounts any other volume",
          at: volume.mountPoint.span,
          help: "leave /etc on the root volume"))
    }
    guard volumes.contains(where: { !$0.options.isEmpty }) else { return report }
    let programs =
      isNixOS
      ? ["/nix/store"] : ["/usr/bin"] + node.services.flatMap(\.programs).map(\.path.value.description)
    let state = isNixOS ? ["/var/lib", "/etc", "/nix/var"] : ["/var/lib"]
    for (paths, option, opposite, effect) in [
      (programs, "noexec", "exec", "run"), (state, "ro", "rw", "write to"),
    ] {
      var reported: Set<String> = []
      for path in paths {
        // Of two opposite options the last one counts.
        guard let volume = holder(of: path, among: volumes),
          let last = volume.options.last(where: { $0.value == option || $0.value == opposite }),
          last.value == option,
          reported.insert(volume.mountPoint.value).inserted
        else { continue }
        report.add(
          Diagnostic(
            .unusableSystemMount,
            "with \(option) on \(volume.mountPoint.value), the node cannot \(effect) \(path)",
            at: last.span, help: "remove \(option), or put \(path) on another volume"))
      }
    }
    return report
  }

  /// The volume that a path is on.
  public static func holder(of path: String, among volumes: [DiskRequest.Volume]) -> DiskRequest.Volume? {
    volumes.filter { $0.mountPoint.value == "/" || (path + "/").hasPrefix($0.mountPoint.value + "/") }
      .max { $0.mountPoint.value.utf8.count < $1.mountPoint.value.utf8.count }
  }
}
