internal import Encodings
internal import FleetModel
internal import Host

/// The flake that `build` wrote, as Nix on the operator's machine sees it. Remote builders and caches are those of nix.conf.
struct FleetFlake: Sendable {
  /// What Nix said.
  struct Failure: Error { let message: String }

  let directory: String
  /// What its systems are deployed as.
  let release: Release

  /// How many systems Nix is asked for at the same time. Each evaluation takes about a gigabyte.
  static func width(jobs: Int) -> Int { min(jobs, 4) }

  /// The store path of a node's system, without building it.
  func evaluate(_ node: Name) async throws(Failure) -> String {
    let path = String(decoding: try await nix("eval", ["--raw"], node, attribute: ".outPath"), as: UTF8.self)
    guard path.hasPrefix("/nix/store/") else { throw Failure(message: "nix eval did not print a store path") }
    return path
  }

  /// Builds a node's system; its store path.
  func build(_ node: Name) async throws(Failure) -> String? {
    let output = try await nix("build", ["--no-link", "--json"], node)
    return (try? JSONReader.parse(output))?.elements?.first?["outputs"]?["out"]?.text
  }

  private func nix(_ verb: String, _ options: [String], _ node: Name, attribute: String = "")
    async throws(Failure) -> [UInt8]
  {
    guard HostProgram.find("nix") != nil else { throw Failure(message: "nix is not installed here") }
    let result: HostProgram.Result
    do throws(HostError) {
      // In the flake's directory, whose path may not be valid in a URL; `path:` because git ignores out/.
      result = try await HostProgram.runAside(
        ["env", "--chdir", directory, "nix", "--extra-experimental-features", "nix-command flakes", verb]
          + options + [
            "--no-write-lock-file",
            "path:.#nixosConfigurations.\(node).config.system.build.toplevel\(attribute)",
          ],
        seconds: 24 * 3600)
    } catch {
      throw Failure(message: "nix \(verb) did not finish")
    }
    guard result.status == 0 else {
      // The cause is the last of the errors in a trace.
      let lines = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
      let cause = lines[(lines.lastIndex { $0.contains("error:") } ?? 0)...].prefix(8)
      throw Failure(
        message: "nix \(verb) failed: " + cause.flatMap { $0.split(separator: " ") }.joined(separator: " "))
    }
    return result.output
  }
}
