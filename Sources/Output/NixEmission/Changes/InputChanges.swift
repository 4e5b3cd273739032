internal import Artifacts
internal import Encodings
internal import FleetModel
internal import NixReading

/// Where a built flake's inputs come from, as Nix resolves them.
struct InputSources {
  private var sources: [String: [JSONValue]] = [:]
  private var entries: [String: FlakeLock.Entry] = [:]

  init(_ files: ComparedFiles) {
    let flake = NixOutline(files.bytes(of: "flake/flake.nix") ?? [])
    let values = flake.values
    let lock = files.bytes(of: "flake/flake.lock").flatMap { try? FlakeLock($0) }
    let declared = values.filter { $0.key.count > 2 && $0.key[0] == "inputs" }
    for (name, options) in Dictionary(grouping: declared, by: { $0.key[1] }) {
      // Nix ignores the lock of an input whose URL is no longer the one that was locked.
      let url = values[["inputs", name, "type"]] == nil ? flake.string(at: ["inputs", name, "url"]) : nil
      let source = url.flatMap { FlakeReference(url: $0) }
      if let entry = lock?[name], source?.isSame(as: entry.original) ?? true {
        (entries[name], sources[name]) = (entry, lock?.content(of: name))
      } else {
        let settings = options.map { ($0.key + $0.value.map(\.spelling)).joined(separator: " ") }
        sources[name] = [.strings(settings.sorted())]
      }
    }
  }

  /// Names of inputs that are not the same, or follow one that is not, in order.
  func differences(from former: InputSources) -> [String] {
    var names = Set(sources.keys).union(former.sources.keys).filter { sources[$0] != former.sources[$0] }
    // A change of nixpkgs says all already.
    var open = Array(names.subtracting(FlakeInputs.standardNames))
    while let changed = open.popLast() {
      for (name, entry) in entries where entry.inputs.contains(where: { $0.value == .strings([changed]) }) {
        if names.insert(name).inserted { open.append(name) }
      }
    }
    return names.sorted()
  }

  /// What has happened to such an input in the lock.
  func words(on name: String, since former: InputSources) -> String {
    guard let next = entries[name]?.words else {
      return "\(name) is \(sources[name] == nil ? "removed" : "not locked")"
    }
    guard let last = former.entries[name]?.words else { return "\(name) is now locked at \(next)" }
    return last == next
      ? "\(name) stays at \(next) with other inputs or settings" : "\(name) moves from \(last) to \(next)"
  }
}
