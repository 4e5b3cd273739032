internal import Archives
internal import BootImages
internal import DebianInstallation
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import Pipeline
internal import SystemAssembly

/// The files from which armed machines install Debian.
struct DebianPayloads {
  /// By `FLEET/NODE`.
  private(set) var systems: [String: [StoredFile]] = [:]
  private(set) var report = Report()
  /// The root file system of each of these systems, by `FLEET/NODE`. A trial has none.
  private(set) var rootsByNode: [String: DebianRoot] = [:]
  private var roots: [RootRecipe: (root: DebianRoot, file: StoredFile)] = [:]
  private let request: PublishRequest

  /// Makes them and adds them to the images' files; a trial only checks the profiles.
  ///
  /// - Parameter kernels: The version of the kernel that each armed machine boots, by `FLEET/NODE`.
  nonisolated(nonsending) init(
    _ selected: PublishedNodes, kernels: [String: String], _ images: inout NodeImageSet,
    _ request: PublishRequest
  ) async throws(CommandFailure) {
    self.request = request
    var planned: [(node: Node, system: DebianSystem)] = []
    for node in selected.nodes.map(\.node) where kernels[node.identity] != nil {
      let checked = DebianSystem.of(node)
      report.merge(checked.report)
      guard let system = checked.value else { continue }
      report.merge(system.warnings(with: request.rootOptions))
      planned.append((node, system))
    }
    for (node, _) in planned { systems[node.identity] = [] }
    let releases = try FirstReleases(of: planned.map(\.node), secrets: request.secrets)
    report.merge(releases.report)
    guard !request.isTrial else { return }
    let bundles = try await releases.bundles(
      profiles: request.profiles, jobs: request.jobs, tell: request.tell)
    for (node, system) in planned {
      guard let release = selected.fleets.last(where: { $0.name.value == node.fleet })?.release else {
        continue
      }
      // The same flavour as the kernel that finds the machine's disks.
      let kernel = system.kernelPackage(isVirtual: kernels[node.identity]?.contains("-cloud-") == true)
      let (debian, root) = try root(
        RootRecipe(system, release: release, kernel: kernel, isVirtual: node.isVirtual, request.rootOptions),
        &images)
      rootsByNode[node.identity] = debian
      report.merge(debian.warnings(for: node))
      let bundle: StoredFile? = bundles[node.identity].map { images.put("bundle.tar", $0) }
      var payload = DebianSystem.Payload(root: (root.digest, root.size))
      if let bundle {
        payload.bundle = (bundle.digest, bundle.size)
        payload.keys = releases.keys(of: node.fleet)
      }
      report.merge(
        ImageFitness.report(on: node, needing: system.memory(for: payload), for: "installing Debian"))
      do throws(ArchiveError) {
        let archive = images.put("install.cpio", try ArchiveWriter.cpio(system.members(payload)))
        systems[node.identity] = [archive, root, bundle].compactMap(\.self)
      } catch {
        throw CommandFailure(
          status: .environment, message: "cannot build the installer of \(node.identity): \(error)", help: nil
        )
      }
    }
  }

  private mutating func root(_ recipe: RootRecipe, _ images: inout NodeImageSet) throws(CommandFailure)
    -> (root: DebianRoot, file: StoredFile)
  {
    if let known = roots[recipe] { return known }
    let root = try DebianRoot(recipe, tell: request.tell)
    do throws(HostError) {
      let file = images.put("root.squashfs", try HostFile.read(root.path, limit: 8 << 30))
      roots[recipe] = (root, file)
      return (root, file)
    } catch {
      throw .environment(error)
    }
  }
}
