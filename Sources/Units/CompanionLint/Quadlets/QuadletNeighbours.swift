internal import Diagnostics
internal import SystemdUnits

/// What the containers of one directory do to each other.
extension Findings {
  mutating func compare(containers quadlets: [Quadlet]) {
    let containers: [Quadlet] = quadlets.filter { $0.type == .container && $0.parts.allSatisfy(\.isComplete) }
    var named: [Substring: (Quadlet, Setting)] = [:]
    var mounts: [Substring: [(quadlet: Quadlet, setting: Setting)]] = [:]
    for quadlet in containers {
      // Each unit has its own value for a specifier.
      if let name = quadlet.last("ContainerName"), !name.value.contains("%"),
        !isOpen(name.value, in: name.file)
      {
        if let (other, first) = named[name.unquoted], Self.mayRunTogether(quadlet, other) {
          add(
            QuadletRules.sameName, "\(other.file.name) has the container name \(name.unquoted.quoted) too",
            at: name.valueSpan,
            help: "give each container a name of its own",
            related: [Label("first used here", at: first.valueSpan)])
        }
        named[name.unquoted] = named[name.unquoted] ?? (quadlet, name)
      }
      for volume in quadlet.all("Volume")
      where volume.value.contains(":") && !isOpen(volume.value, in: volume.file) {
        let source: Substring = volume.value.prefix { $0 != ":" }
        guard !quadlet.isUnconfined, !["%n", "%N", "%i", "%I", "%p"].contains(where: source.contains) else {
          continue
        }
        mounts[source.hasSuffix("/") ? source.dropLast() : source, default: []].append((quadlet, volume))
      }
    }
    for (source, users) in mounts {
      // One finding for each volume, because one change of all lines mends it.
      for (quadlet, volume) in users.prefix(64)
      where volume.value.split(separator: ":").last?.split(separator: ",").contains("Z") == true {
        // The containers of a pod share their label.
        guard
          let other = users.prefix(64).first(where: {
            Self.mayRunTogether(quadlet, $0.quadlet)
              && (quadlet.last("Pod") == nil || quadlet.last("Pod")?.value != $0.quadlet.last("Pod")?.value)
          })
        else { continue }
        add(
          QuadletRules.privateLabel,
          "Z labels \(source.quoted) for this container alone, but \(other.quadlet.file.name) mounts it too",
          at: volume.valueSpan, help: "write z instead of Z in every container that mounts it",
          related: [Label("also mounted here", at: other.setting.valueSpan)])
        break
      }
    }
  }

  private static func mayRunTogether(_ one: Quadlet, _ other: Quadlet) -> Bool {
    func excludes(_ first: Quadlet, _ second: Quadlet) -> Bool {
      first.all("Conflicts", in: "Unit").flatMap { UnitWords.plain($0.value) }.contains {
        $0 == second.file.name || $0 == second.service?.description
      }
    }
    return one.file.name != other.file.name && !excludes(one, other) && !excludes(other, one)
  }
}

extension Quadlet {
  /// Whether SELinux does not keep it from the files of other containers.
  fileprivate var isUnconfined: Bool {
    flag("SecurityLabelDisable") == true || last("SecurityLabelLevel") != nil
  }
}
