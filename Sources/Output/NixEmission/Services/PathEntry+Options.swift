internal import Diagnostics
internal import FleetModel

extension PathEntry {
  /// Adds the options of NixOS that make the directory or the link.
  func addOptions(to module: inout NixSet) {
    let temporaryFile = ["systemd", "tmpfiles", "settings", "imagegen", path.value.description]
    switch kind {
    case .directory(let rights):
      var set = NixSet()
      let values = [
        ("mode", rights.mode?.description), ("user", rights.owner?.description),
        ("group", rights.group?.description),
      ]
      for case (let key, let value?) in values { set.add(key, to: .literal(value), path.origin) }
      // If another file also creates the directory, systemd-tmpfiles ignores `d`, but still applies `z`.
      for type in set.isEmpty ? ["d"] : ["d", "z"] {
        module.add(temporaryFile + [type], to: .set(set), path.origin, startsGroup: type == "d")
      }
    case .link(let target):
      module.add(
        ["environment", "etc", path.value.nameInEtc, "source"], to: .literal(absolutePath(of: target)),
        path.origin,
        startsGroup: true)
      path.addLinkToEtc(to: &module)
    case .absent: break
    }
  }

  /// Returns the path that a link leads to. NixOS keeps its links in the store, where a relative target leads nowhere.
  private func absolutePath(of target: String) -> String {
    var parts = target.hasPrefix("/") ? [] : Array(path.value.description.split(separator: "/").dropLast())
    for part in target.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }
}

extension Sourced<TargetPath> {
  /// Adds the link from a path outside /etc to its entry of `environment.etc`.
  func addLinkToEtc(to module: inout NixSet) {
    guard !value.isInEtc else { return }
    // `L+` would delete a directory at the path with all that is in it.
    module.add(
      ["systemd", "tmpfiles", "settings", "imagegen", value.description, "L", "argument"],
      to: .literal("/etc/" + value.nameInEtc), origin)
  }
}
