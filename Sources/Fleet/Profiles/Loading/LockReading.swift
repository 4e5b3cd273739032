internal import Diagnostics
internal import FleetModel
internal import Host

extension ProfileFolder {
  /// The name of the fleet's lock. Beside a flake.nix, flake.lock belongs to that flake.
  var lockName: String { has("flake.nix") || has("inputs.lock") ? "inputs.lock" : "flake.lock" }

  /// The fleet's lock, if there is one.
  func lock(_ registry: inout SourceRegistry) -> LockFile? {
    let name = lockName
    guard has(name) else { return nil }
    let content: LockFile.Content
    do throws(HostError) {
      content = .bytes(try HostFile.read(path + "/" + name, limit: LockFile.limit))
    } catch {
      content = .unreadable(message(of: error))
    }
    return LockFile(path: prefix + name, source: registry.register(shown(name)), content: content)
  }

  private func has(_ name: String) -> Bool { (try? HostFile.status(path + "/" + name)) != nil }
}

extension ProfileSet {
  /// Where `pin` writes the lock.
  public var lockPath: String { folder + "/" + folders[0].lockName }
}
