internal import Diagnostics
internal import Digests
internal import Encodings
internal import Host
internal import ProgramSources
internal import SecretStore

/// Finds the secrets of a project's stores in files: as copies, inside other content, and in Base64.
struct SecretSearch {
  /// The secret's path, by the digest of a copy.
  private var copies: [SHA256Digest: String] = [:]
  /// A file has a secret if it has all lines of one of its forms. Keys of one kind share some of their lines.
  private var forms: [(lines: [[UInt8]], secret: String)] = []

  /// - Parameters:
  ///   - directories: Each may have the stores of several fleets. Their files count as they are on the disk, which is how a
  ///     build step can read them.
  ///   - opens: Whether the encrypted values of `own` count too.
  init(in directories: [String], own: SecretFolder, opens: Bool) throws(HostError) {
    try add(own)
    for directory in Set(directories).sorted() where try HostFile.status(directory)?.kind == .directory {
      for entry in try HostFile.list(directory) {
        let path: String = HostFile.real(directory + "/" + entry.name)
        let store: SecretFolder = SecretFolder(WorkingFolder().shown(path))
        // Anything else is not a store, or is as closed to a step as it is here.
        if path != HostFile.real(own.path), (try? store.releaseFiles())?.isEmpty == false { try add(store) }
      }
    }
    // The build reports a store or a value that it cannot open.
    for file in try own.files() where opens && file.isPrivate {
      if try own.stamp(of: file) != nil, let value = try? own.read(file) {
        add(value, of: own.path(of: file))
      }
    }
  }

  func leaks(in files: OutgoingFiles) throws(CommandFailure) -> [OutgoingFiles.Leak] {
    let contents: [(path: String, digest: SHA256Digest)] = files.contents
    let found: [String: Set<[UInt8]>] = try lines(
      in: contents.filter { copies[$0.digest] == nil }.map(\.path), of: files.subject)
    return contents.compactMap { path, digest in
      if let secret = copies[digest] { return OutgoingFiles.Leak(in: path, of: secret, isWhole: true) }
      guard let lines = found[path], let form = forms.first(where: { lines.isSuperset(of: $0.lines) }) else {
        return nil
      }
      return OutgoingFiles.Leak(in: path, of: form.secret, isWhole: false)
    }
  }

  private mutating func add(_ store: SecretFolder) throws(HostError) {
    for file in try store.files() where file.isPrivate {
      let path: String = store.path(of: file)
      guard let status = try HostFile.status(path), status.kind == .file, status.size <= SecretFolder.limit
      else { continue }
      add(try HostFile.read(path, limit: SecretFolder.limit), of: path)
    }
  }

  private mutating func add(_ value: [UInt8], of secret: String) {
    let digest: SHA256Digest = SHA256.digest(of: value)
    guard value.count >= 4, copies[digest] == nil else { return }
    copies[digest] = secret
    let lines: [[UInt8]] = value.split { $0 == 0 || $0 == 10 || $0 == 13 }
      .map { Array($0.drop { $0 == 32 }) }.filter(Self.isTelling)
    guard !lines.isEmpty else { return }
    // Whole groups of three bytes, in the lines of base64(1).
    let encoded: [UInt8] = Base64.standard(Array(value.dropLast(value.count % 3)))
    let rows: [[UInt8]] = stride(from: 0, to: encoded.count, by: 76).map { Array(encoded[$0...].prefix(76)) }
    for form in [lines, rows.filter { $0.count >= 12 }] where !form.isEmpty { forms.append((form, secret)) }
  }

  /// A value such as `postgres`, `us-east-1` or `127.0.0.1` is in many libraries.
  private static func isTelling(_ line: [UInt8]) -> Bool {
    let hasLetter: Bool = line.contains { (97...122).contains($0 | 32) }
    let digits: Int = line.count { (48...57).contains($0) }
    return line.count >= 12 || (line.count >= 8 && digits >= 2 && hasLetter)
  }

  /// The lines of secrets that each file has. grep gets them on its standard input.
  private func lines(in paths: [String], of subject: String) throws(CommandFailure) -> [String: Set<[UInt8]>]
  {
    let patterns: [UInt8] = Set(forms.flatMap(\.lines)).flatMap { $0 + [10] }
    var found: [String: Set<[UInt8]>] = [:]
    for start in stride(from: 0, to: paths.count, by: 1000) where !patterns.isEmpty {
      let some: [String] = Array(paths[start...].prefix(1000))
      let result: HostProgram.Result
      do throws(HostError) {
        result = try HostProgram.run(
          ["grep", "-aoFHZ", "-f", "-", "--"] + some, input: patterns, environment: ["LC_ALL": "C"],
          limit: 1 << 30)
      } catch {
        throw .environment(error)
      }
      guard result.status <= 1 else {
        throw CommandFailure(
          status: .environment,
          message: "cannot search \(subject) for secrets: "
            + String(decoding: result.errors.prefix { $0 != 10 }, as: UTF8.self),
          help: "run the command again, and leave the files alone until it has built the release")
      }
      for match in result.output.split(separator: 10).map({ $0.split(separator: 0) }) where match.count == 2 {
        found[String(decoding: match[0], as: UTF8.self), default: []].insert(Array(match[1]))
      }
    }
    return found
  }
}
