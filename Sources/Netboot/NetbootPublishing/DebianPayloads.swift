internal import Archives
internal import BootImages
internal import Building
internal import DebianInstallation
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import Pipeline
internal import Profiles
internal import SecretStore

/// The files from which armed machines install Debian.
struct DebianPayloads {
  /// By `FLEET/NODE`.
  private(set) var systems: [String: [StoredFile]] = [:]
  private(set) var report = Report()
  private var roots: [RootRecipe: StoredFile] = [:]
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
      if let system = checked.value { planned.append((node, system)) }
    }
    for (node, _) in planned { systems[node.identity] = [] }
    let served: [String] = servedNodes(among: planned.map(\.node))
    guard !request.isTrial else { return }
    let bundles = try await bundles(of: served, &images)
    for (node, system) in planned {
      guard let release = selected.fleets.last(where: { $0.name.value == node.fleet })?.release else {
        continue
      }
      let kernel = Self.kernelPackage(of: node, system, booting: kernels[node.identity] ?? "")
      let mirror = request.mirror.map { $0.contains("://") ? $0 : WorkingFolder().absolute($0) }
      var payload = DebianSystem.Payload(
        root: try root(RootRecipe(system, release: release, kernel: kernel, mirror: mirror), &images))
      payload.bundle = bundles[node.identity]
      if payload.bundle != nil { payload.keys = keys(of: node.fleet) }
      report.merge(
        ImageFitness.report(on: node, needing: system.memory(for: payload), for: "installing Debian"))
      do throws(ArchiveError) {
        let archive = images.put("install.cpio", try ArchiveWriter.cpio(system.members(payload)))
        systems[node.identity] = [archive, payload.root] + [payload.bundle].compactMap(\.self)
      } catch {
        throw CommandFailure(
          status: .environment, message: "cannot build the installer of \(node.identity): \(error)", help: nil
        )
      }
    }
  }

  /// The same flavour as the kernel that finds the machine's disks.
  private static func kernelPackage(of node: Node, _ system: DebianSystem, booting version: String) -> String
  {
    if case .package(let name) = node.netboot.image?.value { return name }
    return system.apt.kernels.package(
      for: node.target.architecture.value, isVirtual: version.contains("-cloud-"))
  }

  private mutating func root(_ recipe: RootRecipe, _ images: inout NodeImageSet) throws(CommandFailure)
    -> StoredFile
  {
    if let file = roots[recipe] { return file }
    let directory = try DownloadCache.entry(recipe.name) { [request] stage throws(CommandFailure) in
      for program in ["mmdebstrap", "mksquashfs"] where HostProgram.find(program) == nil {
        throw CommandFailure(
          status: .environment,
          message: "cannot build Debian's root file system: \(program) is not installed",
          help: "run `apt-get install mmdebstrap squashfs-tools uidmap`")
      }
      request.tell("building Debian \(recipe.suite) for this release; this takes some minutes")
      try DownloadCache.run(
        recipe.command, in: stage, failure: "cannot build Debian's root file system",
        help: "check `packages` in the profiles, and use --mirror if this host cannot reach Debian's archive")
    }
    do throws(HostError) {
      let file = images.put("root.squashfs", try HostFile.read(directory + "/root.squashfs", limit: 8 << 30))
      roots[recipe] = file
      return file
    } catch {
      throw .environment(error)
    }
  }

  private func keys(of fleet: Name) -> [(name: String, bytes: [UInt8])] {
    let secrets = request.secrets.folder(of: fleet)
    return ((try? secrets.releaseFiles()) ?? []).filter { !$0.isPrivate }.compactMap { file in
      (try? secrets.read(file)).map { (file.name, $0) }
    }
  }

  /// The nodes that need no secrets. Others could not install their bundles, so these are not served.
  private mutating func servedNodes(among nodes: [Node]) -> [String] {
    var names: [String] = []
    for node in nodes
    where node.outputs.contains(.bundle) && node.deliveries.isEmpty && node.clusterConfig == nil {
      if (try? request.secrets.folder(of: node.fleet).missing(among: [.releaseKey]))?.isEmpty == true {
        names.append(node.identity)
      } else {
        report.add(
          Diagnostic(
            NetbootRules.noFirstRelease,
            "\(node.name.value) gets no services with Debian: \(node.fleet) has no release key",
            at: node.name.span,
            help:
              "run `imagegen secrets \(node.fleet)` for a new fleet, or restore its store; then arm the node again",
            node: node.name.value.description))
      }
    }
    return names
  }

  /// Their signed bundles.
  private nonisolated(nonsending) func bundles(
    of names: [String], _ images: inout NodeImageSet
  ) async throws(CommandFailure) -> [String: StoredFile] {
    guard !names.isEmpty else { return [:] }
    let out: String
    do throws(HostError) { out = try HostFile.makeTemporaryDirectory(prefix: "imagegen-bundles") } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(out) }
    let places = ProjectPlaces(profiles: request.profiles, secrets: request.secrets.path, out: out)
    let selection = try FleetSelection(profiles: request.profiles, operands: names, places: places)
    let settings = BuildSettings(secrets: request.secrets, out: out, signatures: nil, jobs: request.jobs)
    for part in selection.parts {
      // The machine would refuse an unsigned bundle after it has wiped its disk.
      do throws(SecretError) { try request.secrets.folder(of: part.context.fleet.name.value).unlock() } catch
      {
        throw error.failure
      }
      let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
      if let first = built.report.errors.diagnostics.first {
        throw CommandFailure(
          status: .findings, message: "cannot build the first release: \(first.message)",
          help: "run `imagegen build \(part.context.fleet.name.value)` to see all errors")
      }
    }
    var bundles: [String: StoredFile] = [:]
    do throws(HostError) {
      for name in names {
        for entry in try HostFile.list("\(out)/\(name)/bundle") where entry.name.hasSuffix(".tar") {
          bundles[name] = images.put(
            "bundle.tar", try HostFile.read("\(out)/\(name)/bundle/\(entry.name)", limit: 8 << 30))
        }
      }
    } catch {
      throw .environment(error)
    }
    return bundles
  }
}

extension Node {
  fileprivate var identity: String { "\(fleet)/\(name.value)" }
}
