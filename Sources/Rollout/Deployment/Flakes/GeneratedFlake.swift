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
  public init(_ fleet: Fleet, out: String) {
    self.fleet = fleet.name.value
    floating = fleet.lock == nil ? fleet.flakeInputs.filter { $0.pin == nil }.map(\.name.value) : []
    source = FlakeSource(directory: "\(out)/\(fleet.name.value)/flake", mayResolve: !floating.isEmpty)
  }

  /// For a fleet with inputs that are not pinned.
  public var warning: Diagnostic? {
    guard !floating.isEmpty else { return nil }
    return Diagnostic(
      RolloutRules.floatingInputs,
      "the nodes get the latest commits of inputs that are not pinned: \(floating.abridged)",
      at: nil, help: "run `imagegen pin \(fleet) --missing`, and commit the lock")
  }

  /// Evaluates what nixos-anywhere builds only after it has replaced a machine's kernel.
  public func report(onInstalling nodes: [Name]) async -> Report {
    let parts =
      "node: let build = node.config.system.build; in [ build.toplevel.drvPath build.diskoScript.drvPath or null ]"
    for node in nodes {
      do throws(FlakeFailure) { _ = try await evaluate(node, applying: parts) } catch {
        let names = nodes.map { "\(fleet)/\($0)" }.joined(separator: " ")
        return error.finding(
          "\(node) has no system to install", again: "\(imagegen: .install, names)", node: node)
      }
    }
    return Report()
  }

  func evaluate(_ node: Name, applying function: String, messages: NixMessages = NixMessages())
    async throws(FlakeFailure) -> JSONValue?
  {
    var source: FlakeSource = source
    source.messages = messages
    do throws(FlakeFailure) {
      return try await source.evaluate(["nixosConfigurations", node.description], applying: function)
    } catch {
      var failure = error
      // The second is what Nix says when the lock lacks an input of an input.
      if failure.isAboutLock
        || failure.lines.contains(where: {
          $0.contains("'outputs'") && $0.contains("without required argument")
        })
      {
        failure.remedy = "lock the fleet's inputs with `imagegen pin \(fleet) --missing`"
      }
      throw failure
    }
  }
}
