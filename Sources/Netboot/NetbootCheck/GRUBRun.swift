/// GRUB at work on its scripts: the commands that a boot needs. It fetches all by TFTP, as the signed one can do nothing else.
///
/// The machine has one disk, with a boot loader but with nothing that says whose it is. That is the hardest case.
struct GRUBRun {
  /// The partition with the disk's boot loader.
  private static let partition: String = "hd0,gpt1"
  private static let loader: String = "/EFI/BOOT/BOOTX64.EFI"

  let server: BootServer
  /// Whether a fetch fails: its number and path.
  let fails: (Int, String) -> Bool
  private(set) var fetches: [ChainFetch]
  private var variables: [String: String]
  private var kernel: (path: String, line: String)?
  private var archives: [String] = []
  private var chained = false
  private var steps = 0

  init(mac: String, server: BootServer, fetches: [ChainFetch], fails: @escaping (Int, String) -> Bool) {
    (self.server, self.fetches, self.fails) = (server, fetches, fails)
    variables = ["net_default_mac": mac]
  }

  /// Runs its first script.
  mutating func run() -> ChainEnd {
    guard let path = fetch("/grub/grub.cfg") else { return .stuck("grub/grub.cfg does not exist") }
    return run(path) ?? .stuck("\(path) ends without booting anything")
  }

  /// How a script ends the boot; `nil` where it goes on behind it.
  private mutating func run(_ path: String) -> ChainEnd? {
    guard let text = server.tree.texts[path] else { return .stuck("\(path) is not a script") }
    let script = GRUBScript(text)
    if let fault = script.fault { return .stuck("\(path) is not a script: \(fault.reason)") }
    return run(script.statements)
  }

  private mutating func run(_ statements: [GRUBScript.Statement]) -> ChainEnd? {
    for statement in statements {
      switch statement {
      case .command(let command):
        if let end = step(command).end { return end }
      case .choice(let condition, let then):
        let (isDone, end) = step(condition)
        if let end = end ?? (isDone ? run(then) : nil) { return end }
      case .loop(let name, let values, let body):
        for value in values.map(text).flatMap({ $0.split(separator: " ") }) {
          variables[name] = value == "(hd*,*)" ? "(\(Self.partition))" : String(value)
          if let end = run(body) { return end }
        }
      }
    }
    return nil
  }

  private mutating func step(_ command: GRUBScript.Command) -> (isDone: Bool, end: ChainEnd?) {
    steps += 1
    guard steps < ScriptRun.limit else { return (false, .stuck("the GRUB scripts never end")) }
    let words = command.words.map(text)
    let arguments = words.dropFirst().filter { !$0.hasPrefix("--") }
    switch words.first {
    case "configfile":
      guard let path = arguments.first.flatMap({ fetch($0) }) else { return (true, nil) }
      return (true, run(path))
    case "linux":
      guard let name = words.dropFirst().first, let path = fetch(name) else { return (false, nil) }
      kernel = (path, (["BOOT_IMAGE=\(name)"] + words.dropFirst(2)).joined(separator: " "))
    case "initrd":
      archives = []
      for name in arguments {
        guard let path = fetch(name) else { return (false, nil) }
        archives.append(path)
      }
    case "set":
      guard let assignment = arguments.first, let end = assignment.firstIndex(of: "=") else { break }
      variables[String(assignment[..<end])] = String(assignment[end...].dropFirst())
    case "[": return (evaluate(Array(arguments.dropLast())), nil)
    case "test": return (evaluate(arguments), nil)
    // The disk has no mark and no known UUID. The scripts use `regexp` only to look for those.
    case "load_env", "probe", "regexp": return (false, nil)
    case "search":
      guard arguments == [Self.loader] else { return (false, nil) }
      let name = words.first { $0.hasPrefix("--set=") }?.dropFirst("--set=".count) ?? "root"
      variables[String(name)] = Self.partition
    case "chainloader":
      chained = variables["root"] == Self.partition && arguments == [Self.loader]
      return (chained, nil)
    case "boot":
      if chained { return (true, .disk) }
      guard let kernel else { return (false, nil) }
      return (true, .boot(kernel: kernel.path, commandLine: kernel.line, initrds: archives))
    // GRUB says to the firmware that all went well.
    case "exit": return (true, .menu)
    case "reboot": return (true, .restart)
    default: break
    }
    return (true, nil)
  }

  /// Returns the result of `test`. Any other expression than these asks for a file that the disk does not have.
  private func evaluate(_ expression: [String]) -> Bool {
    switch (expression.count, expression.first) {
    case (2, "-z"): expression[1].isEmpty
    case (2, "-n"): !expression[1].isEmpty
    case (2, "-f"): expression[1] == "(\(Self.partition))\(Self.loader)"
    case (3, _): expression[1] == "=" && expression[0] == expression[2]
    default: false
    }
  }

  private mutating func fetch(_ name: String) -> String? {
    let path = "current/tftp" + (name.hasPrefix("/") ? "" : "/") + name
    let size = fails(fetches.count, path) ? nil : server.tree.size(of: path)
    fetches.append(ChainFetch(scheme: "tftp", path: path, bytes: size))
    return size == nil ? nil : server.tree.path(path)
  }

  private func text(_ word: [GRUBScript.Piece]) -> String {
    word.map { piece in
      switch piece {
      case .text(let text): text
      case .variable(let name): variables[name] ?? ""
      }
    }.joined()
  }
}
