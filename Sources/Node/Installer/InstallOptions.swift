internal import Bundles
internal import InstallerCalls

/// What the command line says. A class, as everything that runs has it.
final class InstallOptions {
  /// The node's root.
  var root = "/"
  /// Another folder of keys than the node's own.
  var keys: String?
  /// What the bundle names but does not hold.
  var secrets: String?
  /// JSON lines instead of text.
  var isJSON = false
  /// Nothing of the system's manager is touched.
  var noStart = false
  /// Rules that do not refuse.
  var skipped: [NodeRule] = []
  /// The sequence that may be installed though it is below the floor.
  var allowDowngrade: Int?
  /// How long health is waited for, in seconds, instead of what the configuration says.
  var timeout: Int?
  /// Health is life alone, and not being ready.
  var isLive = false
  /// The name of SRV records that say who the leaders are.
  var leaderRecords: String?
  /// The bundle may leave out what the node has.
  var isPartial = false
  /// How long services have to stay ready without a break, in seconds.
  var steady: Int?
  var failingFast: [String] = []
  /// How long there is time to confirm the release, in seconds.
  var confirmWithin: Int?
  /// How long a lease lasts, in seconds.
  var leaseTime: Int?
  /// The run whose lease ends.
  var endedRun: String?
  /// The run that this one belongs to.
  var run: String?
  /// The beginning of a bundle, `-` for standard input.
  var manifest: String?
  /// The release to go back to: its version, or the beginning of its digest.
  var target: String?
  /// Back without looking at health.
  var isForGood = false
  /// Back when time is up, and only where nobody has confirmed the release.
  var unlessConfirmed = false
  /// `rollback` leaves a release only if that is unconfirmed, so it can be repeated.
  var ifUnconfirmed = false
  /// The units that `install` starts, if not all.
  var only: [String] = []
  var moving: Activation.MovingUnits = .init()
  /// Entries of `keep` whose lines become the profile's once.
  var overwritten: [String] = []
  /// How the node goes on if it lacks its data.
  var data: DataChoice?
  /// See `DataDirectories`.
  var adopted: [String] = []
  /// The data directories whose files make way for a restore.
  var directoriesToSetAside: [String] = []
  /// `remove` and `eject` only say what they would do.
  var isDryRun = false
  /// `health` watches a release that has just been installed, and not a way back.
  var isNew: Bool = false
  /// `plan` checks as well.
  var checks: Bool = false
  /// The digest that the bundle must have.
  var release: String?
  /// Where `view` leaves its layers.
  var layers: String?
  /// What else stands on the line.
  var words: [String] = []

  /// Reads the words behind the program's name; what is wrong with them otherwise.
  static func read(_ words: [String]) -> Result<InstallOptions, UsageError> {
    let options = InstallOptions()
    var rest = words[...]
    while let word = rest.popFirst() {
      guard word.utf8.first == 45 else {
        options.words.append(word)
        continue
      }
      let (name, inline) = split(word)
      switch name {
      case "--": options.words += Array(rest); rest = []
      case "--json", "--no-start", "--live", "--for-good", "--unless-confirmed", "--if-unconfirmed",
        "--partial", "--dry-run", "--check", "--new":
        guard inline == nil else { return .failure(UsageError("\(name) takes no value")) }
        options.set(name)
      case "--restore", "--start-empty":
        guard inline == nil, options.data == nil else {
          return .failure(UsageError("give either --restore or --start-empty, without a value"))
        }
        options.data = DataChoice(rawValue: String(name.dropFirst(2)))
      case "--root", "--keys", "--secrets", "--from", "--skip", "--allow-downgrade", "--timeout",
        "--leader-srv",
        "--steady", "--confirm-within", "--for", "--end", "--run", "--manifest", "--to", "--only",
        "--start-first", "--reload-first", "--overwrite-kept", "--release", "--layers", "--adopt",
        "--fail-fast", "--set-aside":
        guard let value = inline ?? rest.popFirst(), !value.isEmpty else {
          return .failure(UsageError("\(name) needs a value"))
        }
        if let problem = options.take(name, value) { return .failure(problem) }
      default: return .failure(UsageError("unknown option \(name)"))
      }
    }
    return .success(options)
  }

  /// Makes relative paths absolute: programs that the installer runs look for them elsewhere.
  func resolvePaths(in directory: String) {
    root = Self.absolute(root, in: directory)
    keys = keys.map { Self.absolute($0, in: directory) }
    secrets = secrets.map { Self.absolute($0, in: directory) }
    layers = layers.map { Self.absolute($0, in: directory) }
    if let path = manifest, path != "-" { manifest = Self.absolute(path, in: directory) }
  }

  /// The path without `.`, and without `..` where the kernel has named the directory above; a link that the user named
  /// may lead anywhere.
  static func absolute(_ path: String, in directory: String) -> String {
    let isAbsolute = path.utf8.first == 47
    // There is none if it was deleted.
    guard isAbsolute || directory.utf8.first == 47 else { return path }
    var parts = isAbsolute ? [] : Self.parts(of: directory)
    var known = parts.count
    for part in Self.parts(of: path) where part != "." {
      if part == "..", parts.count == known {
        _ = parts.popLast()
        known = parts.count
      } else {
        parts.append(part)
      }
    }
    return "/" + parts.joined(separator: "/")
  }

  private static func parts(of path: String) -> [String] {
    path.utf8.split(separator: 47).map { String(decoding: Array($0), as: UTF8.self) }
  }

  private func set(_ name: String) {
    switch name {
    case "--json": isJSON = true
    case "--live": isLive = true
    case "--new": isNew = true
    case "--partial": isPartial = true
    case "--dry-run": isDryRun = true
    case "--check": checks = true
    case "--for-good": isForGood = true
    case "--unless-confirmed": unlessConfirmed = true
    case "--if-unconfirmed": ifUnconfirmed = true
    default: noStart = true
    }
  }

  private func take(_ name: String, _ value: String) -> UsageError? {
    switch name {
    case "--root": root = value
    case "--keys": keys = value
    case "--secrets", "--from": secrets = value
    case "--to": target = value
    case "--release": release = value
    case "--layers": layers = value
    case "--start-first": moving.starting.append(value)
    case "--reload-first": moving.reloading.append(value)
    case "--fail-fast": failingFast.append(value)
    case "--adopt": adopted.append(value)
    case "--set-aside": directoriesToSetAside.append(value)
    case "--only": only.append(value)
    case "--overwrite-kept": overwritten.append(value)
    case "--manifest": manifest = value
    case "--leader-srv": leaderRecords = value
    case "--timeout":
      guard let seconds = Int(value), (0...86_400).contains(seconds) else {
        return UsageError("--timeout needs a number of seconds, at most one day")
      }
      timeout = seconds
    case "--steady", "--confirm-within", "--for":
      guard let seconds = Self.seconds(value), seconds > 0 || name == "--steady" else {
        return UsageError("\(name) needs a time such as 90s or 15m, at most one day")
      }
      if name == "--steady" {
        steady = seconds
      } else if name == "--for" {
        leaseTime = seconds
      } else {
        confirmWithin = seconds
      }
    case "--run", "--end":
      guard Lease.isRun(value) else {
        return UsageError("\(name) needs up to 200 printable ASCII characters without spaces")
      }
      if name == "--run" { run = value } else { endedRun = value }
    case "--skip":
      guard let rule = NodeRule(rawValue: value), rule.isWaivable else {
        return UsageError(
          "\(value) cannot be skipped; these rules can: \(NodeRule.waivable.joined(separator: ", "))")
      }
      skipped.append(rule)
    default:
      guard let number = Int(value), number >= 0 else {
        return UsageError("\(name) needs a sequence number")
      }
      allowDowngrade = number
    }
    return nil
  }

  /// A number of seconds, or one with its unit; at most a day.
  static func seconds(_ text: String) -> Int? {
    var (digits, unit) = (text, 1)
    switch text.utf8.last {
    case 115: digits = String(text.dropLast())
    case 109: (digits, unit) = (String(text.dropLast()), 60)
    case 104: (digits, unit) = (String(text.dropLast()), 3600)
    default: break
    }
    guard digits.utf8.allSatisfy({ (48...57).contains($0) }), let number = Int(digits),
      number <= 86_400 / unit
    else { return nil }
    return number * unit
  }

  private static func split(_ word: String) -> (String, String?) {
    guard let equals = word.utf8.firstIndex(of: 61) else { return (word, nil) }
    return (String(word[..<equals]), String(word[word.utf8.index(after: equals)...]))
  }
}

/// What is wrong with a command line.
struct UsageError: Error {
  var message: String
  init(_ message: String) { self.message = message }
}
