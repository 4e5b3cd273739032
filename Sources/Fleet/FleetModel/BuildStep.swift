import Diagnostics
public import Digests

/// A command on the operator's machine that makes a program or a directory of a service from its source.
public struct BuildStep: Sendable {
  /// The tracked files that it depends on.
  public struct Scope: Hashable, Sendable {
    /// Absolute, without links.
    public let source: String
    /// Names in the source.
    public let excluded: [String]
    /// Whether the rest of the repository counts too.
    public let isRepository: Bool

    public init(source: String, excluded: [String] = [], isRepository: Bool = false) {
      (self.source, self.excluded, self.isRepository) = (source, excluded, isRepository)
    }
  }

  public let command: [String]
  /// Relative to `directory`.
  public let output: Sourced<String>
  /// Names in the output that nodes do not get.
  public let excluded: [String]
  /// Names in the output that the profile declares public.
  public var publicNames: [String] = []
  public let usesAgent: Bool
  /// Where it runs: absolute, without links.
  public let directory: String
  /// `nil` for an image that is not built here.
  public var scope: Scope?
  /// Of the files in its scope.
  public var inputs: SHA256Digest
  /// What it gets, in place of running a command. `output` is then that source as the profile has it.
  public var image: ContainerSource?
  /// What it downloads, in place of running a command. `output` is then the URL.
  public private(set) var download: Download?

  public init(
    command: [String], output: Sourced<String>, excluded: [String], usesAgent: Bool, directory: String,
    inputs: SHA256Digest
  ) {
    (self.command, self.output, self.excluded) = (command, output, excluded)
    (self.usesAgent, self.directory, self.inputs) = (usesAgent, directory, inputs)
  }

  public init(
    getting image: ContainerSource, _ written: Sourced<String>, directory: String, inputs: SHA256Digest
  ) {
    self.init(
      command: [], output: written, excluded: [], usesAgent: false, directory: directory, inputs: inputs)
    self.image = image
  }

  /// - Parameter excluded: Names in the archive that nodes do not get.
  public init(fetching download: Download, excluded: [String]) {
    self.init(
      command: [download.keptDirectory], output: download.url, excluded: excluded, usesAgent: false,
      directory: "/",
      inputs: download.digest.value)
    self.download = download
  }

  /// Whether it runs a command of the profile's.
  public var runsCommand: Bool { image == nil && download == nil }

  /// What it makes, for messages.
  public var subject: String {
    if let download { return "download \(download.fileName)" }
    return switch image {
    case nil: "output \(output.value)"
    case .dockerfile(let name, _)?: "the image of \(name)"
    case .registry?, .archive?: "image \(output.value)"
    }
  }

  /// Changes whenever the step has to run again.
  public var version: SHA256Digest {
    let words: [String] = [inputs.description, output.value, "\(usesAgent)"] + (image?.words ?? command)
    // The word is a part of the stored name of each image that was built from a Dockerfile.
    let suffix: [String] = if case .dockerfile = image { ["dated"] } else { [] }
    return SHA256.digest(of: Array((words + suffix).joined(separator: "\0").utf8))
  }
}

extension Node {
  /// A step whose output it lacks.
  public var unbuiltStep: BuildStep? {
    var steps: [BuildStep] = services.flatMap(\.programs).filter { $0.payload == nil }.compactMap(\.build)
    steps += services.flatMap(\.directories).filter { $0.content == nil }.compactMap(\.build)
    if !target.isNixOS { steps += services.flatMap(\.downloads).filter { $0.content == nil }.map(\.step) }
    return steps.first
  }

  /// Whether one of its outputs has the results of its build steps in it.
  public var shipsResultsOfSteps: Bool {
    outputs.contains(.bundle)
      || outputs.contains(.nixos) && services.contains { $0.programs.contains { $0.build?.download != nil } }
  }
}

/// A directory among the `files` of a service.
public struct ServiceDirectory: Sendable {
  public var name: Sourced<Name>
  /// Where it is on the node.
  public var path: Sourced<TargetPath>
  /// `nil` while its build step has not run.
  public var content: ShippedDirectory?
  public var build: BuildStep?
  /// Whether a change restarts a service that reloads for others.
  public var restarts: Bool = false

  public init(name: Sourced<Name>, path: Sourced<TargetPath>, content: ShippedDirectory?, build: BuildStep?) {
    (self.name, self.path, self.content, self.build) = (name, path, content, build)
  }
}
