import Diagnostics
import DiskPlanning
public import FleetModel

extension Service {
  /// The directories that it and its tasks write to.
  public var dataPaths: [Sourced<String>] {
    state.map(\.hostPath) + writablePaths.map { $0.map(\.description) }
  }

  /// The mount points of the data disks that it is known to use.
  public func dataMounts(on node: Node) -> [String] {
    let mounts: [DataDisks.Mount] = DataDisks(node).mounts
    guard !mounts.isEmpty else { return [] }
    let read: [TargetPath] =
      ServiceInputs(node)[self] + files.map(\.path.value) + [workingDirectory?.value].compactMap(\.self)
    let written: [String] = dataPaths.map(\.value) + (container == nil ? [] : ["/var/lib/containers"])
    let paths: [String] = written + read.map(\.description)
    return mounts.filter { (mount: DataDisks.Mount) -> Bool in
      paths.contains(where: mount.holds) || written.contains { mount.place.hasPrefix($0 + "/") }
    }.map(\.place)
  }

  /// The paths whose file systems must be mounted before it or one of its tasks starts. A host may have mounts of its own.
  fileprivate func requiredMounts(on node: Node) -> [Sourced<String>] {
    let own: [Sourced<String>] = dataPaths
    let others: [String] = dataMounts(on: node).filter { place in
      !own.contains { ($0.value + "/").hasPrefix(place + "/") }
    }
    return own + others.map { Sourced($0, name.origin) }
  }
}

extension UnitLines {
  mutating func addMounts(of service: Service, on node: Node) {
    for path in service.requiredMounts(on: node) { addWord("RequiresMountsFor", path.value, path.origin) }
  }
}
