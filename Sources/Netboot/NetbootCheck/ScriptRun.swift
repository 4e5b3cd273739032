internal import Diagnostics

/// How a walk through the chain ends.
public enum ChainEnd: Hashable, Sendable {
  /// A kernel starts with this line and these archives, by their path below the root.
  case boot(kernel: String, commandLine: String, initrds: [String])
  /// The machine's own disk is next.
  case disk
  /// The firmware's menu: the machine stands still.
  case menu
  /// The machine starts again.
  case restart
  /// The script ends, or goes on for ever; why.
  case stuck(String)
}

/// A file that a machine asked for.
public struct ChainFetch: Hashable, Sendable {
  /// `tftp` or `http`.
  public var scheme: String
  /// Below the root.
  public var path: String
  /// Its size; `nil` when the server has none, or the fetch was made to fail.
  public var bytes: Int?
}

/// iPXE at work on a script: the commands that a boot needs.
struct ScriptRun {
  struct Network {
    var isOpen: Bool = true
    /// Whether DHCP has named the boot server.
    var knowsServer: Bool = true
  }

  /// Settings that iPXE has by itself, as this machine has them.
  let machine: [String: String]
  let server: BootServer
  private var tree: PublishedTree { server.tree }
  /// Whether a fetch fails: its number and path.
  let fails: (Int, String) -> Bool
  private(set) var fetches: [ChainFetch] = []
  private var settings: [String: String] = [:]
  private var images: [(name: String, path: String, words: [String], isKernel: Bool)] = []
  private var steps = 0
  private var network: Network
  /// Why the last fetch could not even be tried.
  private(set) var obstacle: String?

  /// Commands that a script may run before it counts as endless; five tries of ten lines are fifty.
  static let limit = 2_000

  init(
    machine: [String: String], server: BootServer, network: Network, fetches: [ChainFetch],
    fails: @escaping (Int, String) -> Bool
  ) {
    self.machine = machine
    self.server = server
    self.network = network
    self.fetches = fetches
    self.fails = fails
  }

  private enum Step {
    case next(isDone: Bool)
    case jump(String)
    case chain(String, replaces: Bool)
    case end(ChainEnd)
  }

  /// Runs a script that was fetched, and what it chains to.
  mutating func run(_ path: String) -> ChainEnd {
    let place = tree.path(path)
    guard let script = server.scripts[place] ?? tree.texts[place].map({ ChainScript($0, path: path) }) else {
      return .stuck("\(path) is not a script")
    }
    guard script.hasMagic else { return .stuck("\(path) is not a script") }
    var line = 1
    while line < script.lines.count {
      steps += 1
      guard steps < Self.limit else { return .stuck("\(path) never ends") }
      var isDone = true
      var target: Int?
      for command in script.lines[line].commands {
        if command.joint == "&&" && !isDone || command.joint == "||" && isDone { continue }
        switch step(command.words, base: path) {
        case .next(let done): isDone = done
        case .jump(let label):
          guard let place = script.labels[label] else { return .stuck("\(path) has no label \(label)") }
          target = place
        case .end(let end): return end
        case .chain(let other, let replaces):
          let end = run(other)
          if replaces { return end }
          guard case .stuck = end else { return end }
          isDone = false
        }
        if target != nil { break }
      }
      if let target {
        line = target
      } else if !isDone {
        return .stuck("\(path) stops at '\(script.lines[line].text)'")
      } else {
        line += 1
      }
    }
    return .stuck("\(path) ends without booting anything")
  }

  private mutating func step(_ words: [String], base: String) -> Step {
    // Messages are the longest lines, and decide nothing.
    guard let command = words.first, command != "echo" else { return .next(isDone: true) }
    let words = words.dropFirst().map { expand($0) }
    var argument: String? { words.first { !$0.hasPrefix("--") } }
    switch command {
    case "goto": return .jump(words.first ?? "")
    case "set":
      let name = words.first?.pieces(at: ":").first.map(String.init) ?? ""
      settings[name] = words.dropFirst().joined(separator: " ")
    case "inc":
      guard let name = words.first, let number = Int(settings[name] ?? "") else {
        return .next(isDone: false)
      }
      settings[name] = "\(number + 1)"
    case "iseq": return .next(isDone: words.count == 2 && words[0] == words[1])
    case "isset": return .next(isDone: words.first?.isEmpty == false)
    case "ifopen", "dhcp":
      // There is no card that was opened last.
      if words.first == "netX", !network.isOpen { return .next(isDone: false) }
      network = Network(knowsServer: network.knowsServer || command == "dhcp")
    case "imgfree": images = []
    case "kernel", "initrd": return load(words, isKernel: command == "kernel", base: base)
    case "chain":
      guard let uri = argument, let path = fetch(uri, base: base) else { return .next(isDone: false) }
      return .chain(path, replaces: words.contains("--replace"))
    case "boot": return boot(argument)
    case "sanboot": return machine["platform"] == "pcbios" ? .end(.disk) : .next(isDone: false)
    case "exit":
      // Of UEFI: with 0 the firmware's menu follows, else the next entry of the boot order.
      return .end(machine["platform"] == "efi" && (words.first ?? "0") == "0" ? .menu : .disk)
    case "reboot": return .end(.restart)
    default: break
    }
    return .next(isDone: true)
  }

  private mutating func load(_ words: [String], isKernel: Bool, base: String) -> Step {
    var words = words[...]
    var name: String?
    if words.first == "--name" {
      name = words.dropFirst().first
      words = words.dropFirst(2)
    }
    guard let uri = words.first, let path = fetch(uri, base: base) else { return .next(isDone: false) }
    let last = path.pieces(at: "/").last.map(String.init) ?? path
    images.append((name ?? last, path, Array(words.dropFirst()), isKernel))
    return .next(isDone: true)
  }

  private func boot(_ name: String?) -> Step {
    guard let kernel = images.last(where: { $0.isKernel && (name == nil || $0.name == name) }) else {
      return .next(isDone: false)
    }
    let isUEFI = machine["platform"] == "efi"
    let archives = images.filter { image in
      !image.isKernel && (!isUEFI || kernel.words.contains("initrd=\(image.name)"))
    }
    let line = ((isUEFI ? [kernel.name] : []) + kernel.words).joined(separator: " ")
    return .end(.boot(kernel: kernel.path, commandLine: line, initrds: archives.map(\.path)))
  }

  private mutating func fetch(_ uri: String, base: String) -> String? {
    obstacle =
      !network.isOpen
      ? "fetches before it opens the network card"
      : uri.hasPrefix("http:///") || uri.hasPrefix("http://:")
        ? "fetches before DHCP has named the server" : nil
    guard obstacle == nil, let path = ChainAddress.path(uri, from: base) else { return nil }
    let size = fails(fetches.count, path) ? nil : tree.size(of: path)
    fetches.append(ChainFetch(scheme: "http", path: path, bytes: size))
    return size == nil ? nil : path
  }

  private func expand(_ word: String) -> String {
    // Most words have none, and looking for a text in a text is slow.
    guard word.utf8.contains(UInt8(ascii: "$")) else { return word }
    var result = ""
    var rest = word[...]
    while let start = rest.range(ofASCII: "${"),
      let end = rest.utf8[start.upperBound...].firstIndex(of: UInt8(ascii: "}"))
    {
      let name = String(rest[start.upperBound..<end])
      result += rest[..<start.lowerBound]
      if ChainAddress.settings.contains(name) {
        result += network.knowsServer ? "${\(name)}" : ""
      } else {
        result += settings[name] ?? machine[name] ?? ""
      }
      rest = rest[rest.utf8.index(after: end)...]
    }
    return result + rest
  }
}
