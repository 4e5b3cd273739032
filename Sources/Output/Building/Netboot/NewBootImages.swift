internal import BootImages
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import NetbootEmission
internal import OutputStaging
internal import Pipeline
internal import Profiles

/// The boot images that `build --boot-image` makes, with the code that `publish` uses.
struct NewBootImages {
  private let nodes: [PlacedNode]
  private let imageSet: NodeImageSet

  var report: Report { imageSet.report }
  var notes: [String] { imageSet.notes }

  /// Makes the images, which may download a kernel.
  ///
  /// A node that cannot have an image is an error if it was named. In a whole fleet, it is left out.
  nonisolated(nonsending) init(for part: FleetSelection.Part, options: ImageOptions)
    async throws(CommandFailure)
  {
    let context = part.context.withoutFileContents
    var nodes: [PlacedNode] = []
    for name in part.nodes {
      // The build reports the errors of a node that cannot be resolved.
      let resolved = FleetLoading.node(name, in: context)
      guard var node = resolved.value?.node, !resolved.report.hasErrors else { continue }
      guard node.outputs.contains(.netboot) else {
        guard part.isByName else { continue }
        throw .usage(
          "--boot-image needs the output netboot, which \(name) does not have",
          help: "set `outputs+: [netboot]` in its profile")
      }
      guard node.hasBootImage || part.isByName else { continue }
      // An image does not depend on the services, which take most of a node's memory.
      node.services = []
      nodes.append(PlacedNode(node: node, folder: context.profiles.folder))
    }
    var options = options
    options.includesLoaders = false
    self.nodes = nodes
    imageSet = try await NodeImageSet(of: nodes, options)
  }

  /// Puts each distinct file on the output's file system once, and returns the image of each node.
  func store(beside stage: borrowing FleetStage, reusing previous: PreviousBootImages)
    throws(StagingError) -> [Name: StaticImage]
  {
    let machines = Dictionary(imageSet.machines.map { ($0.node, $0) }) { first, _ in first }
    let builtNodes = try stage.listPreviousEntries()
    let digests = FileDigests()
    var sources: [SHA256Digest: StaticImage.Source] = [:]
    var images: [Name: StaticImage] = [:]
    for placed in nodes {
      guard let machine = machines[placed.node.name.value] else { continue }
      var image = StaticImage(for: placed.node)
      image.arguments = imageSet.imageArguments[machine.identity] ?? []
      image.inputs = try StagingError.host { () throws(HostError) in try placed.imageInputs(using: digests)
      }
      for (index, stored) in zip(image.files.indices, [machine.kernel] + machine.initrds.map(\.file)) {
        let file = image.files[index]
        if sources[stored.digest] == nil {
          let candidates = file.role == .overlay ? [machine.node.description] : builtNodes
          sources[stored.digest] = try previous.firstSource(
            of: file, withDigest: stored.digest, among: candidates)
        }
        if sources[stored.digest] == nil, let content = imageSet.files[stored.path] {
          let path = try stage.writeTemporaryFile(content.bytes, named: stored.digest.description)
          sources[stored.digest] = StaticImage.Source(path: path, digest: stored.digest, size: stored.size)
        }
        image.files[index].source = sources[stored.digest]
      }
      images[machine.node] = image
    }
    return images
  }
}

extension PreviousBootImages {
  fileprivate func firstSource(
    of file: StaticImage.File, withDigest digest: SHA256Digest, among nodes: [String]
  )
    throws(StagingError) -> StaticImage.Source?
  {
    do throws(HostError) {
      for node in nodes {
        if let source = try source(of: file, withDigest: digest, onNode: node) { return source }
      }
      return nil
    } catch {
      throw .host(error)
    }
  }
}
