internal import Artifacts
internal import Encodings
internal import FleetModel

/// Where a built flake's inputs come from, as Nix resolves them.
struct InputSources {
  private var sources: [String: [JSONValue]] = [:]
  private var entries: [String: FlakeLock.Entry] = [:]

  init(_ files: ComparedFiles) {
    let values = NixOutline(String(decoding: files.bytes(of: "flake/flake.nix") ?? [], as: UTF8.self)).values
    let lock = files.bytes(of: "flake/flake.lock").flatMap { try? FlakeLock($0) }
    let declared = values.filter { $0.key.count > 2 && $0.key[0] == "inputs" }
    for (name, options) in Dictionary(grouping: declared, by: { $0.key[1] }) {
      // Nix ignores the lock of an input whose URL is no longer the one that was locked.
      let literal =
        values[["inputs", name, "type"]] == nil ? values[["inputs", name, "url"]]?.joined() : nil
      let source = literal.flatMap { FlakeReference(url: String($0.dropFirst().dropLast(2))) }
      if let entry = lock?[name], source?.isSame(as: entry.original) ?? true {
        (entries[name], sources[name]) = (entry, lock?.content(of: name))
      } else {
        sources[name] = [.strings(options.map { ($0.key + $0.value).joined(separator: " ") }.sorted())]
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
