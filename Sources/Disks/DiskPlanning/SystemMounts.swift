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
    if !isNixOS { report.merge(keptDatabase(of: node)) }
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

  /// dpkg's database belongs to the files that it describes, and so to one installation.
  private static func keptDatabase(of node: Node) -> Report {
    guard let request = node.disk, request.others.contains(where: { $0.keep != nil }),
      let plan = DiskPlanner.plan(request).value,
      let place = holder(of: "/var/lib/dpkg", among: request.mountedVolumes)?.mountPoint,
      let disk = plan.disks.first(where: { plan.only($0).mounts.contains { $0.mountPoint == place.value } }),
      let keep = disk.keep
    else { return Report() }
    return Report(
      Diagnostic(
        .unkeepableDisk,
        "\(disk.name.value) cannot be kept: Debian has its list of packages below \(place.value)",
        at: keep.span, related: DiskPlanner.related("mounted here", place.span),
        help:
          "remove `keep`, or set `mount` to a place where only your data is, such as /var/lib/postgresql or /srv"
      )
    )
  }

  /// The volume that a path is on.
  public static func holder(of path: String, among volumes: [DiskRequest.Volume]) -> DiskRequest.Volume? {
    volumes.filter { $0.mountPoint.value == "/" || (path + "/").hasPrefix($0.mountPoint.value + "/") }
      .max { $0.mountPoint.value.utf8.count < $1.mountPoint.value.utf8.count }
  }
}
