internal import FleetAccess
public import Diagnostics
internal import Encodings
public import FleetModel
internal import RolloutPlanning

/// The flake that `build` wrote.
public struct GeneratedFlake: Sendable {
  private let fleet: Name
  /// Inputs that Nix resolves in every run. A fleet with a lock has none: `build` refuses an incomplete one.
  private let floating: [Name]
  private let source: FlakeSource

  /// - Parameter out: Where `build` writes its results.
  public init(_ fleet: Fleet, outputDirectory out: String) {
    self.fleet = fleet.name.value
    floating = fleet.lock == nil ? fleet.flakeInputs.filter { $0.pin == nil }.map(\.name.value) : []
    source = FlakeSource(
      directory: "\(out)/\(fleet.name.value)/flake", allowsUnlockedInputs: !floating.isEmpty)
  }

  /// For a fleet with inputs that are not pinned.
  public var unpinnedInputsWarning: Diagnostic? {
    guard !floating.isEmpty else { return nil }
    return Diagnostic(
      RolloutRules.floatingInputs,
      "the nodes get the latest commits of inputs that are not pinned: \(floating.abridged)",
      at: nil, help: "run `imagegen pin \(fleet) --missing`, and commit the lock")
  }

  /// Evaluates what nixos-anywhere builds only after it has replaced a machine's kernel.
  public func checkSystems(beforeInstalling nodes: [Name]) async -> Report {
    let parts =
      "node: let build = node.config.system.build; in [ build.toplevel.drvPath build.diskoScript.drvPath or null ]"
    for node in nodes {
      do throws(FlakeError) { _ = try await evaluateConfiguration(of: node, applying: parts) } catch {
        let names = nodes.map { "\(fleet)/\($0)" }.joined(separator: " ")
        return error.report(
          summary: "\(node) has no system to install", retryCommand: "\(imagegen: .install, names)",
          node: node)
      }
    }
    return Report()
  }

  func evaluateConfiguration(of node: Name, applying function: String, messages: NixMessages = NixMessages())
    async throws(FlakeError) -> JSONValue?
  {
    var source: FlakeSource = source
    source.messages = messages
    do throws(FlakeError) {
      return try await source.evaluate(["nixosConfigurations", node.description], applying: function)
    } catch {
      var failure = error
      // The second is what Nix says when the lock lacks an input of an input.
      if failure.isLockOutdated
        || failure.nixOutput.contains(where: {
          $0.contains("'outputs'") && $0.contains("without required argument")
        })
      {
        failure.remedy = "lock the fleet's inputs with `imagegen pin \(fleet) --missing`"
      }
      throw failure
    }
  }
}
