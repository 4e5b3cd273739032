public import BringUp
public import Diagnostics
public import FleetModel
internal import Host
public import NodeConnections
internal import Pipeline
public import Profiles
public import SecretStore

/// The nodes of a fleet and the ssh connections to them. Every command on running nodes starts from it.
public struct ConnectedFleet: Sendable {
  /// The fleet as its profiles describe it.
  @Indirect public private(set) var model: Fleet
  /// All nodes, in order of name.
  public let nodes: [FleetNode]
  @Indirect public private(set) var shell: NodeShell
  public let suggestions: CommandSuggestions
  public let profileErrors: ProfileErrors
  /// The nodes in the form that decides the start order of a new fleet.
  public let startingNodes: [StartingNode]
  public let secrets: SecretFolder
  /// The directory with the secret stores of all fleets.
  public let secretsDirectory: String
  /// The directory in which `build` writes the results of all fleets.
  public let outputDirectory: String
  /// The directory of fleet.yaml.
  public let profileDirectory: String
  /// The directory of the user's own flake, with links resolved.
  public let ownFlakeDirectory: String?

  public var name: Name { model.name.value }

  /// The quorum groups, in order of name.
  public var groups: [QuorumGroup] { model.groups.values.sorted { $0.name.value < $1.name.value } }

  /// The directory for records of rollouts. It is outside `out/FLEET`, which every build replaces.
  public var recordDirectory: String { "\(outputDirectory)/.deploy/\(name)" }

  /// Loads the nodes, runs `work`, and closes all connections.
  ///
  /// If the profiles have errors and were not read in salvaging mode, it returns those without running `work`.
  public nonisolated(nonsending) static func withConnections(
    to context: FleetContext, outputDirectory: String, secrets: SecretStores, jobs: Int,
    suggestions: CommandSuggestions, progress: ProgressLog,
    _ work: nonisolated(nonsending) (ConnectedFleet) async throws -> Report
  ) async throws -> Report {
    let store = secrets.folder(of: context.fleet.name.value)
    let loaded = await loadNodes(
      of: context, outputDirectory: outputDirectory, isInLab: store.isOfLab, jobs: jobs)
    let errors = loaded.reduce(into: context.flaws) { $0.merge($1.errors) }
    guard !errors.hasErrors || context.profiles.reading == .salvaging else { return errors }
    var profileErrors = ProfileErrors(errors: errors)
    for result in loaded where result.node == nil {
      profileErrors.unreachable[result.name] = result.errors.hasErrors ? result.errors : errors
    }

    var suggestions = suggestions
    suggestions.isReleaseFromGit = context.fleet.release.commit != nil
    let nodes = loaded.compactMap(\.node)
    let shell = try NodeShell(hosts: nodes.map(\.host), knownHosts: "\(store.path)/\(HostKeyPins.name)") {
      progress.log($0)
    }
    let fleet = ConnectedFleet(
      model: context.fleet, nodes: nodes, shell: shell, suggestions: suggestions,
      profileErrors: profileErrors,
      startingNodes: loaded.compactMap(\.startingNode), secrets: store, secretsDirectory: secrets.path,
      outputDirectory: outputDirectory, profileDirectory: context.profiles.folder,
      ownFlakeDirectory: context.profiles.ownFlake.map { PrivateFiles.real($0.value) })
    do {
      let report = try await work(fleet)
      await shell.close()
      return report
    } catch {
      await shell.close()
      throw error
    }
  }

  private struct LoadedNode: Sendable {
    let name: Name
    let errors: Report
    var node: FleetNode?
    var startingNode: StartingNode?
  }

  /// Resolves the profile of every node, without reading the contents of its files.
  private nonisolated(nonsending) static func loadNodes(
    of context: FleetContext, outputDirectory: String, isInLab: Bool, jobs: Int
  ) async -> [LoadedNode] {
    let fleet = context.fleet
    let outline = context.withoutFileContents.awaitingHardware
    return await context.profiles.nodes.map(\.name).mapped(jobs: jobs) { name in
      let checked = FleetLoading.node(name, in: outline)
      var loaded = LoadedNode(name: name, errors: checked.report.errors)
      if let resolved = checked.value {
        loaded.node = FleetNode(
          resolved.node, declaredSecrets: fleet.secrets,
          buildDirectory: "\(outputDirectory)/\(fleet.name.value)",
          isInLab: isInLab, doubts: resolved.doubts)
        loaded.startingNode = StartingNode(resolved.node, in: fleet)
      }
      return loaded
    }
  }
}
