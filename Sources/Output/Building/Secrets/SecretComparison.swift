internal import Artifacts

/// Compares the secrets of a node whose bytes are not at hand: encrypted ones by their stamps, and missing ones not at all.
struct SecretComparison {
  /// Of the others, which are compared like any file.
  private(set) var contents: [ArtifactPath: [UInt8]] = [:]
  private(set) var changes: [(path: ArtifactPath, kind: FileChange.Kind)] = []
  private(set) var notCompared: [NodeChanges.Unknown] = []

  init(_ secrets: BuiltSecrets) {
    let former = secrets.former
    for file in secrets.files {
      let (path, stamp) = (file.path, former.records[file.path]?.stamp)
      let isPlain = former.plain.contains(path)
      switch file.state {
      case .missing:
        if file.record != nil { skip(path, "the secret is not in this secret store") }
      case .written(let bytes):
        if stamp == nil || isPlain {
          contents[path] = bytes
        } else {
          skip(path, "the previous build had it encrypted")
        }
      case .withheld:
        if let stamp, let next = file.record?.stamp {
          if stamp != next { changes.append((path, .changed)) }
        } else if file.record?.stamp == nil {
          skip(path, "the secret is not encrypted yet, or is damaged")
        } else if former.records[path] != nil, isPlain || !former.missing.contains(path) {
          skip(path, "the previous build is older than the store's encryption")
        } else {
          changes.append((path, .added))
        }
      }
    }
    let compared = Set(secrets.files.map(\.path) + former.plain)
    for (path, record) in former.records where record.stamp != nil && !compared.contains(path) {
      changes.append((path, .removed))
    }
  }

  private mutating func skip(_ path: ArtifactPath, _ reason: String) {
    notCompared.append(NodeChanges.Unknown(path: path.description, reason: reason))
  }
}
