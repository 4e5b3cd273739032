import Diagnostics
import Host
import UnitGraphs

/// The installed systemd as it plans a boot: `systemd --test` loads a folder of units with the real loader
/// and builds the real transaction.
struct SystemdManager {
  /// What one run came to.
  struct Observation: Hashable {
    var failed = false
    /// Units that were left out to break a ring, in order of name.
    var deleted: [String] = []
    /// `unit/type`, in order.
    var jobs: [String] = []
  }

  /// A unit as the manager lists it.
  struct Unit {
    var loadState = ""
    /// By dependency, by unit: the words that say where it comes from.
    var dependencies: [String: [String: Set<String>]] = [:]
  }

  /// What one run printed.
  struct Run {
    var observation = Observation()
    /// Its list of units and jobs, as text.
    fileprivate var dump: [UInt8] = []
    var log = ""
  }

  private let folder: String
  private let command: [String]

  /// Writes the folder. `remove` has to be called in the end.
  init(_ entries: [UnitFolderEntry], start target: String) throws {
    folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-oracle")
    try HostFile.setMode(0o755, of: folder)
    for entry in entries {
      if let slash = entry.path.lastIndex(of: "/") {
        try HostFile.makeDirectories(folder + "/" + entry.path[..<slash], mode: 0o755)
      }
      switch entry.content {
      case .file(let bytes): try HostFile.write(bytes, to: folder + "/" + entry.path, mode: 0o644)
      case .link(let destination), .danglingLink(let destination):
        try HostFile.link(folder + "/" + entry.path, to: destination)
      }
    }
    let isRoot = try HostFile.status(folder)?.owner == 0
    command =
      (isRoot ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : []) + [
        "/lib/systemd/systemd", "--test", "--system", "--no-pager", "--unit=" + target,
      ]
  }

  func remove() throws { try HostFile.removeTree(folder) }

  /// Plans the boot once.
  func run() throws -> Run {
    let environment = [
      "PATH": "/usr/bin:/bin", "HOME": "/nonexistent", "SYSTEMD_UNIT_PATH": folder,
      "SYSTEMD_GENERATOR_PATH": "/nonexistent", "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
      "SYSTEMD_LOG_TARGET": "console", "SYSTEMD_LOG_COLOR": "0",
    ]
    let result = try HostProgram.run(command, environment: environment)
    var run = Run()
    run.log = String(decoding: result.errors, as: UTF8.self)
    run.observation.failed = result.status != 0
    var deleted = Set<String>()
    for line in run.log.split(separator: "\n") where line.contains("deleted to break ordering cycle") {
      guard let job = line.firstRange(of: "Job ") else { continue }
      deleted.insert(String(line[job.upperBound...].prefix { $0 != "/" }))
    }
    run.observation.deleted = deleted.sorted()
    run.dump = result.output
    run.observation.jobs = run.jobs
    return run
  }
}

extension SystemdManager.Run {
  fileprivate var jobs: [String] {
    var jobs = Set<String>()
    for text in lines(ofJobs: true) where text.starts(with: "Action: ".utf8) {
      let words = String(Substring(text)).split(separator: " ")
      if words.count == 4 { jobs.insert("\(words[1])/\(words[3])") }
    }
    return jobs.sorted()
  }

  /// Every unit of the manager. Reading them takes longer than planning the boot: only where they are wanted.
  func units() -> [String: SystemdManager.Unit] {
    var units: [String: SystemdManager.Unit] = [:]
    var unit = ""
    for text in lines(ofJobs: false) {
      if text.starts(with: "-> Unit ".utf8) {
        unit = String(String(Substring(text)).dropFirst(8).dropLast())
        units[unit] = SystemdManager.Unit()
      } else if text.starts(with: "Unit Load State: ".utf8) {
        units[unit]?.loadState = String(String(Substring(text)).dropFirst(17))
      } else if text.last == UInt8(ascii: ")") {
        let words = String(Substring(text)).split(separator: " ")
        guard words.count > 2, words[0].last == ":",
          words[2].hasPrefix("(origin") || words[2].hasPrefix("(dest")
        else { continue }
        let origins = words[2...].map { $0.trimmingParentheses }
        units[unit]?.dependencies[String(words[0].dropLast()), default: [:]][String(words[1]), default: []]
          .formUnion(origins)
      }
    }
    return units
  }

  /// Lines that may say something of a unit or a job, without what they are indented by. Jobs are listed last.
  ///
  /// With pointers and plain loops: unoptimised, the algorithms of collections take far longer than systemd does.
  private func lines(ofJobs: Bool) -> [Substring.UTF8View] {
    unsafe dump.withUnsafeBufferPointer { buffer in
      guard let bytes = buffer.baseAddress else { return [] }
      var lines: [Substring.UTF8View] = []
      var end = buffer.count
      while end > 0 {
        var start = end
        while start > 0, unsafe bytes[start - 1] != 10 { start -= 1 }
        var first = start
        while first < end, unsafe bytes[first] == 9 { first += 1 }
        defer { end = start - 1 }
        guard first < end else { continue }
        if first == start, ofJobs { break }
        // "-> Unit", "Unit Load State", and dependencies with their origins in parentheses.
        guard first > start, unsafe ofJobs || bytes[first] == 45 || bytes[first] == 85 || bytes[end - 1] == 41
        else {
          continue
        }
        let line = unsafe UnsafeBufferPointer(start: bytes + first, count: end - first)
        lines.append(unsafe String(decoding: line, as: UTF8.self)[...].utf8)
      }
      return lines.reversed()
    }
  }
}

extension Substring {
  /// `(origin-file` and `destination-default)` say `file` and `default`.
  fileprivate var trimmingParentheses: String {
    let word = drop { $0 == "(" }.prefix { $0 != ")" }
    return word.firstIndex(of: "-").map { String(word[word.index(after: $0)...]) } ?? String(word)
  }
}
