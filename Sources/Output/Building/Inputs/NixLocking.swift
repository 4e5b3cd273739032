internal import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission

/// `nix flake lock` in a temporary directory: Nix copies the directory of a flake to its store.
struct NixLocking {
  let fleet: Fleet

  /// The lock with all that `kept` lacks for this flake.nix.
  func complete(_ kept: FlakeLock, for flake: [UInt8]) throws(CommandFailure) -> FlakeLock {
    guard HostProgram.find("nix") != nil else {
      throw CommandFailure(
        status: .environment, message: "nix is not installed; it finds the commits",
        help:
          "install Nix, or run `imagegen pin \(fleet.name.value)` on another machine and commit what it writes"
      )
    }
    let own = [
      OwnModule.File(path: "flake.nix", bytes: flake), OwnModule.File(path: "flake.lock", bytes: kept.bytes),
    ]
    let run: (result: HostProgram.Result, lock: [UInt8])
    do throws(HostError) { run = try Self.run(on: own + fleet.flakeInputs.flatMap(\.filesInFlake)) } catch {
      throw .environment(error)
    }
    guard run.result.status == 0 else {
      throw CommandFailure(
        status: .environment,
        message: "Nix cannot lock the inputs of \(fleet.name.value): " + Self.complaint(run.result),
        help:
          "check that input in fleet.yaml and the connection to its server; --missing and --input leave pinned inputs alone"
      )
    }
    guard let lock = try? FlakeLock(run.lock) else {
      throw CommandFailure(
        status: .environment, message: "Nix wrote a lock that imagegen cannot read",
        help: "use another version of Nix")
    }
    return lock
  }

  private static func run(on files: [OwnModule.File]) throws(HostError) -> (HostProgram.Result, [UInt8]) {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "imagegen-pin")
    defer { try? HostFile.removeTree(directory) }
    for file in files {
      let path = directory + "/" + file.path
      try HostFile.makeDirectories(WorkingFolder.parent(of: path), mode: 0o755)
      try HostFile.write(file.bytes, to: path, mode: file.isExecutable ? 0o755 : 0o644)
    }
    // Nobody could fetch uncommitted changes again.
    let result = try HostProgram.run(
      [
        "nix", "--extra-experimental-features", "nix-command flakes", "flake", "lock", "--refresh",
        "--no-allow-dirty", "path:.",
      ],
      directory: directory, seconds: 3600)
    return (result, try HostFile.read(directory + "/flake.lock", limit: LockFile.limit))
  }

  /// With what git and ssh have said before Nix's error.
  private static func complaint(_ result: HostProgram.Result) -> String {
    let lines = String(decoding: result.errors, as: UTF8.self).split(whereSeparator: \.isNewline)
      .map { $0.drop(while: \.isWhitespace) }
      .filter { line in
        !line.isEmpty && line != "error:"
          && !["warning:", "(use '--show-trace'", "… while updating the lock", "unpacking "].contains {
            line.hasPrefix($0)
          }
      }
    return lines.isEmpty ? "it exited with \(result.status)" : lines.suffix(20).joined(separator: " ")
  }
}
