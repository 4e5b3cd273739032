internal import Building
internal import DebianInstallation
public import Diagnostics
public import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import ProgramSources
public import SecretStore

/// The signed bundles that new systems install at their first boot. Only nodes that need no secrets have one: others
/// could not install it.
public struct FirstReleases: Sendable {
  /// Names the nodes that lack nothing but a release key.
  public private(set) var report: Report = Report()
  /// As `FLEET/NODE`.
  private var names: [String] = []
  private var publicKeys: [Name: [(name: String, bytes: [UInt8])]] = [:]
  private let secrets: SecretStores

  /// Finds out which nodes have one, and builds nothing.
  public init(of nodes: [Node], secrets: SecretStores) throws(CommandFailure) {
    self.secrets = secrets
    for node in nodes
    where node.outputs.contains(.bundle) && !node.needsSecrets {
      if publicKeys[node.fleet] == nil {
        publicKeys[node.fleet] = try Self.keys(in: secrets.folder(of: node.fleet))
      }
      if publicKeys[node.fleet] != nil {
        names.append(node.identity)
      } else {
        report.add(
          Diagnostic(
            SystemRules.noFirstRelease,
            "\(node.name.value) gets no services with Debian: \(node.fleet) has no release key",
            at: node.name.span,
            help:
              "run `\(imagegen: .secrets, node.fleet)` for a new fleet, or restore its store; then run this again",
            node: node.name.value.description))
      }
    }
  }

  /// The public keys that sign a fleet's releases.
  public func keys(of fleet: Name) -> [(name: String, bytes: [UInt8])] { publicKeys[fleet] ?? [] }

  /// `nil` if the store has no release key.
  private static func keys(in folder: SecretFolder) throws(CommandFailure) -> [(
    name: String, bytes: [UInt8]
  )]? {
    let files: [SecretFile]
    do throws(HostError) {
      guard try folder.missing(among: [.releaseKey]).isEmpty else { return nil }
      files = try folder.releaseFiles()
    } catch { throw .environment(error) }
    var keys: [(name: String, bytes: [UInt8])] = []
    for file in files where !file.isPrivate {
      do throws(SecretError) { keys.append((file.name, try folder.read(file))) } catch { throw error.failure }
    }
    return keys
  }

  /// Builds them, apart from `out/`; by `FLEET/NODE`.
  public nonisolated(nonsending) func bundles(
    profiles: String, jobs: Int, tell: @escaping @Sendable (String) -> Void
  ) async throws(CommandFailure) -> [String: [UInt8]] {
    guard !names.isEmpty else { return [:] }
    let out: String
    do throws(HostError) { out = try HostFile.makeTemporaryDirectory(prefix: "imagegen-bundles") } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(out) }
    let places = ProjectPlaces(profiles: profiles, secrets: secrets.path, out: out)
    let selection = try FleetSelection(profiles: profiles, operands: names, places: places)
    var settings = BuildSettings(secrets: secrets, out: out, signatures: nil, jobs: jobs)
    settings.tell = tell
    for part in selection.parts {
      // The machine would refuse an unsigned bundle after it has wiped its disk.
      do throws(SecretError) { try secrets.folder(of: part.context.fleet.name.value).unlock() } catch {
        throw error.failure
      }
      let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
      if let first = built.report.errors.diagnostics.first {
        throw CommandFailure(
          status: .findings, message: "cannot build the first release: \(first.message)",
          help: "run `\(imagegen: .build, part.context.fleet.name.value)` to see all errors")
      }
    }
    var bundles: [String: [UInt8]] = [:]
    do throws(HostError) {
      for name in names {
        for entry in try HostFile.list("\(out)/\(name)/bundle") where entry.name.hasSuffix(".tar") {
          bundles[name] = try HostFile.read("\(out)/\(name)/bundle/\(entry.name)", limit: 8 << 30)
        }
      }
    } catch {
      throw .environment(error)
    }
    return bundles
  }
}
