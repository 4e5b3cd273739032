public import Diagnostics
internal import Encodings
internal import FleetAccess
public import FleetModel
internal import RolloutPlanning

/// The flake that `build` wrote.
public struct GeneratedFlake: Sendable {
  private let fleetName: Name
  /// Inputs that Nix resolves in every run. A fleet with a lock has none: `build` refuses an incomplete one.
  private let unpinnedInputs: [Name]
  private let source: FlakeSource

  /// Locates the fleet's flake below the directory in which `build` writes its results.
  public init(_ fleet: Fleet, outputDirectory: String) {
    fleetName = fleet.name.value
    unpinnedInputs = fleet.lock == nil ? fleet.flakeInputs.filter { $0.pin == nil }.map(\.name.value) : []
    source = FlakeSource(
      directory: "\(outputDirectory)/\(fleet.name.value)/flake", allowsUnlockedInputs: !unpinnedInputs.isEmpty
    )
  }

  /// A warning if the fleet has inputs that are not pinned.
  public var unpinnedInputsWarning: Diagnostic? {
    guard !unpinnedInputs.isEmpty else { return nil }
    return Diagnostic(
      RolloutRules.floatingInputs,
      "the nodes get the latest commits of inputs that are not pinned: \(unpinnedInputs.abridged)",
      at: nil, help: "run `imagegen pin \(fleetName) --missing`, and commit the lock")
  }

  /// Evaluates each node's system and partitioning script, and reports the first node that fails.
  ///
  /// nixos-anywhere builds them only after it has replaced the machine's kernel.
  public func checkSystems(beforeInstalling nodes: [Name]) async -> Report {
    let derivationsFunction =
      "node: let build = node.config.system.build; in [ build.toplevel.drvPath build.diskoScript.drvPath or null ]"
    for node in nodes {
      do throws(FlakeError) {
        _ = try await evaluateConfiguration(of: node, applying: derivationsFunction)
      } catch {
        let names = nodes.map { "\(fleetName)/\($0)" }.joined(separator: " ")
        return error.report(
          summary: "\(node) has no system to install", retryCommand: "\(imagegen: .install, names)",
          node: node)
      }
    }
    return Report()
  }

  /// Applies a Nix function to a node's NixOS configuration, and returns the result.
  func evaluateConfiguration(of node: Name, applying function: String, messages: NixMessages = .init())
    async throws(FlakeError) -> JSONValue?
  {
    var source = source
    source.messages = messages
    do throws(FlakeError) {
      return try await source.evaluate(["nixosConfigurations", node.description], applying: function)
    } catch {
      var error = error
      // Nix prints this when the lock lacks an input of an input.
      let lacksNestedInput = error.nixOutput.contains { line in
        line.contains("'outputs'") && line.contains("without required argument")
      }
      if error.isLockOutdated || lacksNestedInput {
        error.remedy = "lock the fleet's inputs with `imagegen pin \(fleetName) --missing`"
      }
      throw error
    }
  }
}
