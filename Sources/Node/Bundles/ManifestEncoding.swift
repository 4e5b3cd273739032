public import Digests
public import Encodings

extension BundleManifest {
  /// The bytes that are signed: JSON without a blank, keys in order of their bytes, lists in order of
  /// what names their elements, in UTF-8 (RFC 8785 without fractions).
  public func encoded() throws(BundleError) -> [UInt8] {
    try checkPaths()
    let bytes = json.sorted.compact
    guard bytes.count <= BundleFormat.manifestLimit else { throw .manifestSize(bytes.count) }
    // Only the names of files may have more than ASCII.
    var others = self
    others.files.removeAll { !Self.isPlain($0.path) }
    others.host.madeFiles.removeAll { !Self.isPlain($0) }
    others.nixOSRequirements?.programs.removeAll { !Self.isPlain($0) }
    for index in units.indices {
      others.units[index].conduct?.reads.removeAll { !Self.isPlain($0) }
      others.units[index].conduct?.reloads?.removeAll { !Self.isPlain($0) }
    }
    let isASCII = { (text: [UInt8]) in text.allSatisfy { (32...126).contains($0) } }
    guard isASCII(bytes) || isASCII(others.json.compact) else { throw .text }
    return bytes
  }

  /// The rows of `files` that stand for trees.
  public var trees: [File] { files.filter { $0.tree != nil } }

  /// The earliest format that can hold it.
  public var format: String {
    if baseline.json != nil || files.contains(where: { $0.group != nil }) {
      return BundleFormat.baselineIdentifier
    }
    let hasExtendedPorts = ports.contains { $0.lastNumber != nil || $0.isAddressUnmanaged }
    if nixOSRequirements != nil || peers.contains(where: { $0.group != nil }) || hasExtendedPorts {
      return BundleFormat.nixOSIdentifier
    }
    let followsRedirects = units.contains { unit in
      [unit.live, unit.ready, unit.leader].contains { $0?.followsRedirects == true }
    }
    if hasStrictLibrarySearch || followsRedirects || !host.keptMounts.isEmpty {
      return BundleFormat.strictIdentifier
    }
    guard host.restorable.isEmpty else { return BundleFormat.restoreIdentifier }
    return trees.isEmpty ? BundleFormat.identifier : BundleFormat.treeIdentifier
  }

  /// The content of the bundle's first member.
  public var magic: [UInt8] { Array(format.utf8) + [10] }

  /// The directories that files lie in, in order; made where they are missing, left as they are where
  /// they are not.
  public var directories: [String] {
    var found = Set<String>()
    for file in files { found.formUnion(Self.parents(of: file.path)) }
    return found.sorted()
  }

  /// The manifest as a JSON document; lists are in order, keys are not yet.
  public var json: JSONValue {
    let directories = directories
    return .object([
      "format": .string(format),
      "name": .string(target.node),
      "version": .string(version),
      "sequence": .integer(sequence),
      "source_date_epoch": .integer(epoch),
      "set_digest": .string(setDigest.description),
      "target": target.json,
      "limits": limits(directories: directories.count),
      "requires": requirements,
      "directories": .strings(directories),
      "files": .array(ordered(files) { $0.path }.map { $0.json }),
      "secrets": .array(ordered(secrets) { $0.path }.map { $0.json }),
      "units": .array(ordered(units) { $0.name }.map { $0.json }),
      "host": host.json,
      "baseline": baseline.json,
      "activation": .object(["mode": .string(formsQuorum ? "quorum-forming" : "rolling")]),
      "attest": .array(ordered(attestations) { $0.name }.map { $0.json }),
      "builder": .object(["tool": .string("imagegen"), "version": .string(toolVersion)]),
    ])
  }

  /// What a reader may set aside before it reads any blob.
  private func limits(directories: Int) -> JSONValue {
    .object([
      "total_plain_bytes": .integer(files.reduce(0) { $0 + $1.size }),
      "max_file": .integer(files.map { $0.size }.max() ?? 0),
      "files": .integer(files.count),
      "dirs": .integer(directories),
    ])
  }

  private var requirements: JSONValue {
    .object([
      "systemd_min": .integer(target.systemdVersion),
      "mem_bytes": memory > 0 ? .integer(memory) : nil,
      "strict_libraries": hasStrictLibrarySearch ? .bool(true) : nil,
      "commands": .strings(commands.sorted()),
      "nixos": nixOSRequirements?.json,
      "kernel": .object([
        "modules": .strings(kernelModules.sorted()), "sysctl": .strings(kernelSettings.sorted()),
      ]),
      "layout": .array(ordered(mounts) { $0.path }.map { $0.json }),
      "disk": .array(ordered(spaces) { $0.path }.map { $0.json }),
      "users": .array(ordered(users) { $0.name }.map { $0.json }),
      "ports": .array(
        ordered(ports) { Self.padded($0.number) + $0.transport + "\u{0}" + $0.unit }.map { $0.json }),
      "peers": .array(
        ordered(peers) { $0.node + "\u{0}" + Self.padded($0.port) + $0.transport }.map { $0.json }),
      "quorum": .array(ordered(quorums) { $0.group }.map { $0.json }),
    ])
  }

  /// Five digits: in order of these texts ports are in order.
  private static func padded(_ number: Int) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, 5 - digits.utf8.count)) + digits
  }

  /// Files and secrets are checked together: a secret must not replace a file, nor lie inside one.
  private func checkPaths() throws(BundleError) {
    let paths = files.map { $0.path } + secrets.map { $0.path } + host.madeFiles
    guard paths.count <= BundleFormat.fileLimit else {
      throw .fileCount(paths.count, limit: BundleFormat.fileLimit)
    }
    // Units and secrets are named in unit files and command lines.
    let named = secrets.map { $0.path } + paths.filter { $0.utf8.starts(with: ReleaseChange.unitFolder.utf8) }
    if let path = named.first(where: { !Self.isPlain($0) }) { throw .path(path) }
    var taken: [String: String] = [:]
    for path in paths {
      guard Self.isPath(path) else { throw .path(path) }
      if let other = taken.updateValue(path, forKey: Self.lowercased(path)) {
        throw .pathConflict(path, with: other)
      }
    }
    // Files may lie among those of a tree, but another tree may not.
    let roots: [String] = trees.map { $0.path }
    for path in paths {
      for parent in Self.parents(of: path) {
        guard let other = taken[Self.lowercased(parent)] else { continue }
        guard other == parent, roots.contains(other), !roots.contains(path) else {
          throw .pathConflict(path, with: other)
        }
      }
    }
    if let root = roots.first(where: { !TreeList.canBe(at: $0) }) { throw .path(root) }
  }

  /// A text with its ASCII letters in lower case. Unicode's tables for the others would be a hundredth of
  /// the installer.
  public static func lowercased(_ text: String) -> String {
    String(decoding: text.utf8.map { (65...90).contains($0) ? $0 + 32 : $0 }, as: UTF8.self)
  }

  /// ASCII without spaces.
  private static func isPlain(_ path: String) -> Bool { path.utf8.allSatisfy { (33...126).contains($0) } }

  /// Not a character that ends a line or turns the direction of a message that names the path.
  private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0..<0x20, 0x7f...0x9f, 0x200e...0x200f, 0x2028...0x202e, 0x2066...0x2069: false
    default: true
    }
  }

  /// Whether a text is a clean relative path, which names a file below the node's root and nothing else.
  public static func isPath(_ path: String) -> Bool {
    guard path.utf8.count <= BundleFormat.pathLimit, path.unicodeScalars.allSatisfy(isVisible)
    else { return false }
    let parts = path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    return parts.count <= BundleFormat.partLimit
      && parts.allSatisfy { !$0.isEmpty && !$0.elementsEqual(".".utf8) && !$0.elementsEqual("..".utf8) }
  }

  /// The directories above a path, the outermost first.
  public static func parents(of path: String) -> [String] {
    path.utf8.indices.filter { path.utf8[$0] == UInt8(ascii: "/") }.map { String(path[..<$0]) }
  }
}

extension BundleManifest.Target {
  var json: JSONValue {
    .object([
      "node": .string(node), "fleet": .string(fleet), "arch": .string(architecture),
      "os": .object(["id": .string(system), "version_min": .string(systemVersion)]),
    ])
  }
}

extension BundleManifest.File {
  var json: JSONValue {
    if let tree {
      return .object([
        "path": .string(path), "type": .string("tree"), "size": .integer(size),
        "sha256": .string(digest.description), "files": .integer(tree.files), "dirs": .integer(tree.folders),
        "bytes": .integer(tree.bytes),
      ])
    }
    return .object([
      "path": .string(path), "type": .string("file"), "class": .string(fileClass.rawValue),
      "mode": .string(octal(mode)), "user": .string(owner), "group": .string(group ?? owner),
      "named_group": group == nil ? nil : .bool(true),
      "size": .integer(size), "sha256": .string(digest.description),
      "blob": .string(BundleLayout.blobName(digest)), "enc": .string(isCompressed ? "zstd" : "raw"),
      "body_sha256": body.map { .string($0.description) }, "csize": isCompressed ? .integer(storedSize) : nil,
    ])
  }

  /// The row of a tree with this index.
  public init(tree: TreeList.Summary, at path: String, size: Int, digest: SHA256Digest) {
    self.init(path: path, fileClass: .data, mode: 0o755, owner: "root", size: size, digest: digest)
    self.tree = tree
  }

  /// Whether it is a tree that a path lies in.
  public func encloses(_ other: String) -> Bool { tree != nil && other.utf8.starts(with: (path + "/").utf8) }

  /// Whether the blob is a zstd frame.
  public var isCompressed: Bool { encoding != .raw }

  /// Bytes of the blob.
  public var storedSize: Int {
    if case .zstd(let size) = encoding { size } else { size }
  }
}

extension BundleManifest.Mount {
  var json: JSONValue {
    .object([
      "path": .string(path), "fstype": .string(format), "bytes": .integer(Int(clamping: bytes)),
    ])
  }
}

extension BundleManifest.Secret {
  var json: JSONValue {
    .object([
      "path": .string(path), "mode": .string(octal(mode)), "user": .string(owner),
      "private": .bool(isPrivate),
      "fingerprint": fingerprint.map { .string($0.description) }, "tls": certificate?.json,
    ])
  }
}

extension BundleManifest.Certificate {
  var json: JSONValue {
    .object([
      "san": .strings(names.sorted()), "eku": .strings(usages.sorted()), "key": key.map { .string($0) },
      "ca": authority.map { .string($0) },
    ])
  }
}

extension BundleManifest.Unit {
  var json: JSONValue {
    .object([
      "name": .string(name), "enable": .bool(isEnabled),
      "instances": instances.isEmpty ? nil : .strings(instances.sorted()),
      "health": live == nil && ready == nil && leader == nil
        ? nil : .object(["live": live?.json, "ready": ready?.json, "leader": leader?.json]),
      "existing": isExisting ? .bool(true) : nil, "reloads": conduct?.reloads.map { .strings($0.sorted()) },
      "role": conduct.map { .string($0.role.rawValue) }, "reads": conduct.map { .strings($0.reads.sorted()) },
      "requires": conduct.map { .strings($0.requires.sorted()) },
      "after": conduct.map { .strings($0.after.sorted()) },
      "start_seconds": conduct.map { .integer($0.startSeconds) },
      "stop_seconds": conduct.map { .integer($0.stopSeconds) },
      "attempts": conduct?.attempts.map { .integer($0) },
    ])
  }
}

extension BundleManifest.Probe {
  /// The operand of `imagegen-install probe`.
  public var operand: String {
    String(
      decoding: JSONValue.object(["probe": json, "addr": address.map(JSONValue.string)]).compact,
      as: UTF8.self)
  }

  var json: JSONValue {
    let quorum = self.quorum.map(JSONValue.string)
    switch kind {
    case .tcp(let port):
      return .object(["kind": .string("tcp"), "port": .integer(port), "quorum": quorum])
    case .http(let url, let fields, let body):
      return .object([
        "kind": .string("http"), "url": .string(url),
        "fields": fields.isEmpty
          ? nil : .object(fields.map { JSONValue.Member($0.key, .string($0.value)) }),
        "body": body.map(JSONValue.string),
        "headers": headers.isEmpty ? nil : .array(headers.map { .strings([$0.name, $0.value]) }),
        "follow_redirects": followsRedirects ? .bool(true) : nil,
        "status": statuses.isEmpty ? nil : .array(statuses.map { .integer($0) }), "quorum": quorum,
      ])
    case .dns(let port, let name, let answer):
      return .object([
        "kind": .string("dns"), "port": .integer(port), "name": .string(name),
        "answer": answer.map(JSONValue.string), "quorum": quorum,
      ])
    case .command(let words):
      return .object(["kind": .string("exec"), "argv": .strings(words), "quorum": quorum])
    }
  }
}

extension BundleManifest.Port {
  var json: JSONValue {
    .object([
      "proto": .string(transport), "port": .integer(number),
      "addr": address.map(JSONValue.string), "unit": .string(unit), "socket": socket.map(JSONValue.string),
      "last": lastNumber.map(JSONValue.integer), "unmanaged": isAddressUnmanaged ? .bool(true) : nil,
    ])
  }
}

extension BundleManifest.User {
  var json: JSONValue { .object(["name": .string(name), "create": .bool(isMade)]) }
}

extension BundleManifest.Space {
  var json: JSONValue {
    .object(["path": .string(path), "bytes": .integer(Int(clamping: bytes))])
  }
}

extension BundleManifest.Peer {
  var json: JSONValue {
    .object([
      "name": .string(node), "host": .string(host), "proto": .string(transport),
      "port": .integer(port), "group": group.map { .string($0) },
    ])
  }
}

extension BundleManifest.Quorum {
  /// A lone node of a larger group never gets healthy: nothing may wait for that before others start.
  var json: JSONValue {
    .object([
      "group": .string(group), "unit": .string(unit), "size": .integer(size),
      "need": .integer(need), "votes": .bool(votes), "lone_node_serves": .bool(need <= 1),
    ])
  }
}

extension BundleManifest.Attestation {
  var json: JSONValue {
    .object(["path": .string(name), "sha256": .string(digest.description)])
  }
}

/// Rows in order of their keys. Places are sorted and not rows: sorting each kind of row takes 3 KB of the installer.
private func ordered<Row>(_ rows: [Row], by key: (Row) -> String) -> [Row] {
  let keys = rows.map(key)
  return keys.indices.sorted { (keys[$0], $0) < (keys[$1], $1) }.map { rows[$0] }
}

/// Four octal digits, as chmod(1) takes them.
private func octal(_ mode: UInt16) -> String {
  let digits = String(mode & 0o777, radix: 8)
  return String(repeating: "0", count: 4 - digits.utf8.count) + digits
}
