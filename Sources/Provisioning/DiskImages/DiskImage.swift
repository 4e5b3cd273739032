internal import Archives
internal import DebianInstallation
public import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import SystemAssembly

/// The disks of a Debian node as files that a hypervisor boots.
public struct DiskImage {
  private let node: Node
  private let system: DebianSystem
  private let image: ImagePlan
  private let release: Release
  private let request: ImageRequest

  /// A node's image, or why it can have none.
  public static func of(_ subject: ImageRequest.Subject, _ request: ImageRequest) -> Checked<DiskImage> {
    let node: Node = subject.node
    func refusal(_ obstacles: [Obstacle]) -> Checked<DiskImage> {
      var report = Report()
      for obstacle in obstacles {
        report.add(
          Diagnostic(
            SystemRules.noDiskImage, "\(node.name.value) gets no disk image: \(obstacle.reason)",
            at: obstacle.span ?? node.name.span, help: obstacle.help, node: node.name.value.description))
      }
      return Checked(nil, report)
    }
    if let obstacle = Obstacle(system: subject) { return refusal([obstacle]) }
    guard let disk = node.disk, let plan = DiskPlanner.plan(disk).value else {
      let example: String =
        "disk: {layout: single-ext4, device: /dev/disk/by-id/virtio-system, serial: system, size: 20GiB, volumes: {root: rest}}"
      return refusal([Obstacle("its profile has no `disk`", nil, "add `\(example)`")])
    }
    let (system, obstacles) = DebianSystem.examine(node, disk, plan)
    let others: [Obstacle] = Obstacle.needingInstaller(node, disk, plan)
    guard let system, others.isEmpty else { return refusal(obstacles + others) }
    do throws(Obstacle) {
      let image = try ImagePlan(node, disk)
      return Checked(
        DiskImage(node: node, system: system, image: image, release: subject.release, request: request),
        system.warnings(with: request.root))
    } catch {
      return refusal([error])
    }
  }

  /// Makes the root file system if the cache lacks it, and writes a file for each disk.
  public nonisolated(nonsending) func write() async throws(CommandFailure) -> WrittenImage {
    let maker = try ImageMaker(format: request.format)
    let files: ImageFiles = try request.files(
      of: node, others: image.plan.disks.dropFirst().map(\.name.value))
    let releases = try FirstReleases(of: [node], secrets: request.secrets)
    let bundle: [UInt8]? = try await releases.bundles(
      profiles: request.profiles, jobs: request.jobs, tell: request.tell)[node.identity]
    let settings = ImageSettings(node: node, image: image)
    var members: [ArchiveMember] =
      system.files(keys: bundle == nil ? [] : releases.keys(of: node.fleet), firstBoot: settings.firstBoot)
      + settings.members
    if let bundle {
      members.append(ArchiveMember("\(ImageSettings.state)/bundle.tar", mode: 0o644, .file(bundle)))
      members.append(
        ArchiveMember("usr/local/bin/imagegen-install", mode: 0o755, .file(try request.staticInstaller())))
    }
    let root = try DebianRoot(recipe, tell: request.tell, progress: request.progress)
    try files.write { staged throws(CommandFailure) in
      try maker.write(
        image, root: root.path, files: members, epoch: release.epoch.value, to: staged,
        progress: request.progress)
    }
    let disks: [WrittenImage.Disk] = zip(image.plan.disks, files.paths).map {
      WrittenImage.Disk(name: $0.name.value.description, path: $1, serial: $0.serial?.value)
    }
    var report: Report = releases.report
    report.merge(root.warnings(for: node))
    return WrittenImage(
      node: node, format: request.format, disks: disks, hasRelease: bundle != nil, report: report)
  }

  private var recipe: RootRecipe {
    // The cloud kernel has no drivers for SATA and for emulated network cards.
    RootRecipe(
      system, release: release, kernel: system.kernelPackage(isVirtual: node.hasVirtioDisks),
      isVirtual: true, request.root,
      adding: ["qemu-guest-agent"])
  }
}
