internal import Diagnostics

/// What can be said of a script by reading it.
struct ScriptCheck {
  /// Commands of Debian 12's iPXE (1.0.0+git-20190125); later builds have more.
  static let commands: Set = [
    "autoboot", "boot", "chain", "choose", "clear", "config", "cpuid", "dhcp", "echo", "exit", "goto", "help",
    "ifclose",
    "ifconf", "iflinkwait", "ifopen", "ifstat", "imgargs", "imgexec", "imgfetch", "imgfree", "imgload",
    "imgselect",
    "imgstat", "inc", "initrd", "iseq", "isset", "item", "kernel", "login", "menu", "module", "prompt",
    "read", "reboot",
    "route", "sanboot", "sanhook", "sanunhook", "set", "shell", "show", "sleep", "sync",
  ]
  /// Commands that may fail, and end the script when nobody says what then.
  private static let fallible: Set = [
    "boot", "chain", "dhcp", "imgfetch", "initrd", "iseq", "isset", "kernel", "sanboot",
  ]
  /// Settings that are there without being set.
  private static let settings: Set = [
    "asset", "buildarch", "cwuri", "dhcp-server", "errno", "hostname", "ip", "mac", "manufacturer",
    "next-server",
    "platform", "product",
    "serial", "uuid",
  ]

  let tree: PublishedTree
  let script: ChainScript
  private(set) var report = Report()
  private var known = Self.settings
  private var numbers: Set<String> = []
  private var loaded: Set<String> = []

  init(_ tree: PublishedTree, _ script: ChainScript) {
    self.tree = tree
    self.script = script
    if !script.hasMagic, let first = script.lines.first {
      add(
        ChainRules.magic, "the first line is not #!ipxe", first.span,
        "start it with #!ipxe; otherwise iPXE runs the file as a program")
    }
    for line in script.lines where line.text.hasPrefix("set ") { remember(line) }
    let names = script.lines.flatMap(\.commands).filter { $0.words.first == "initrd" }.map(Self.name)
    for line in script.lines {
      if let comment = line.comment {
        add(
          ChainRules.comment, "iPXE treats '\(comment)' and the rest of the line as a comment", line.span,
          "remove the #")
      }
      for index in line.commands.indices { check(line, index, names) }
      checkSettings(line)
    }
  }

  private mutating func add(_ rule: Rule, _ message: String, _ span: Span, _ help: String) {
    report.add(Diagnostic(rule, message, at: span, help: help))
  }

  private mutating func remember(_ line: ChainScript.Line) {
    guard let word = line.commands.first?.words.dropFirst().first else { return }
    let parts = word.pieces(at: ":").map(String.init)
    known.insert(parts[0])
    if parts.count > 1 { numbers.insert(parts[0]) }
  }

  private mutating func check(_ line: ChainScript.Line, _ index: Int, _ initrds: [String]) {
    let words = line.commands[index].words
    guard let command = words.first else { return }
    guard Self.commands.contains(command) else {
      add(ChainRules.command, "iPXE in Debian 12 has no command '\(command)'", line.span, "remove it")
      return
    }
    if Self.fallible.contains(command), !line.commands[(index + 1)...].contains(where: { $0.joint == "||" }) {
      add(
        ChainRules.unguarded, "the script ends if '\(command)' fails", line.span,
        "add a branch for that case, such as || goto retry")
    }
    switch command {
    case "goto":
      if let label = words.dropFirst().first, script.labels[label] == nil {
        add(ChainRules.label, "label \(label) is not defined", line.span, "add a line :\(label)")
      }
    case "inc":
      if let name = words.dropFirst().first, !numbers.contains(name) {
        add(
          ChainRules.number, "\(name) is a string, which inc refuses", line.span,
          "set it with `set \(name):int32 0`")
      }
    case "exit":
      if words.count < 2 || words[1] == "0", isUEFIReached(line) {
        add(
          ChainRules.exit, "on UEFI, exit 0 returns to the firmware menu", line.span,
          "use exit 1 to try the next boot entry")
      }
    case "kernel", "initrd", "chain", "imgfetch": checkFetch(line, words, initrds)
    default: break
    }
  }

  /// A line behind one that sends UEFI elsewhere is of BIOS alone, up to that label.
  private func isUEFIReached(_ line: ChainScript.Line) -> Bool {
    var label: Int?
    for (index, other) in script.lines.enumerated() {
      if index == label { label = nil }
      if other.span == line.span { break }
      guard other.text.hasPrefix("iseq ${platform} efi && goto ") else { continue }
      let name: String? = other.commands.dropFirst().first?.words.last
      label = name.flatMap { script.labels[$0] } ?? script.lines.count
    }
    return label == nil
  }

  private mutating func checkFetch(_ line: ChainScript.Line, _ words: [String], _ initrds: [String]) {
    let isKernel = words[0] == "kernel"
    let rest =
      words[1...].starts(with: ["--name"])
      ? words.dropFirst(3) : words.dropFirst().drop { $0.hasPrefix("--") }
    guard let uri = rest.first else { return }
    let isFirst = script.path.range(ofASCII: "/tftp/") != nil
    let isWhole = uri.range(ofASCII: "://") != nil
    if isWhole, !(isFirst && ChainAddress.namesBootServer(uri)) {
      add(ChainRules.absolute, "\(uri) names a server", line.span, "use a path relative to this script")
    }
    if uri.pieces(at: ":").last.map({ $0.dropFirst(2).range(ofASCII: "//") != nil }) == true
      || (!isWhole && uri.range(ofASCII: "//") != nil)
    {
      add(
        ChainRules.slashes, "\(uri) has two slashes in a row", line.span,
        "remove one: servers answer with a redirect, which firmware does not follow")
    }
    if !isFirst, uri.range(ofASCII: "current/") != nil {
      add(
        ChainRules.mutable, "by the time \(uri) is fetched, it may belong to another generation", line.span,
        "use the generation's own path")
    }
    if isKernel { checkKernel(line, Array(rest.dropFirst()), initrds) }
    if uri.dropFirst(uri.hasPrefix("${s}") ? 4 : 0).range(ofASCII: "${") == nil { checkTarget(line, uri) }
  }

  private mutating func checkTarget(_ line: ChainScript.Line, _ uri: String) {
    let shelf = script.lines.first { $0.text.hasPrefix("set s ") }?.text.dropFirst(6) ?? ""
    let whole = uri.hasPrefix("${s}") ? shelf + uri.dropFirst(4) : uri[...]
    guard let path = ChainAddress.path(String(whole), from: script.path) else { return }
    if let fault = LoadedImages(tree: tree).fault(of: path, at: line.span) { report.add(fault) }
  }

  private mutating func checkKernel(_ line: ChainScript.Line, _ words: [String], _ initrds: [String]) {
    let named = words.filter { $0.hasPrefix("initrd=") }.map { String($0.dropFirst(7)) }
    for name in initrds where !named.contains(name) {
      add(
        ChainRules.initrd, "initrd=\(name) is not on the command line", line.span,
        "add it: on UEFI the kernel ignores other archives")
    }
    for name in named where !initrds.contains(name) {
      add(
        ChainRules.initrdLoaded, "the script does not load \(name)", line.span,
        "load it, or remove initrd=\(name)")
    }
    // On UEFI iPXE puts the image's name in front.
    let faults = LoadedImages(tree: tree).faults(ofLine: words, prefix: "kernel ", at: line.span)
    faults.forEach { report.add($0) }
  }

  private mutating func checkSettings(_ line: ChainScript.Line) {
    for piece in line.text.pieces(at: "$").dropFirst() where piece.hasPrefix("{") {
      guard let end = piece.firstIndex(of: "}") else { continue }
      let name = String(piece[..<end].dropFirst().prefix { $0 != ":" })
      let plain = name.pieces(at: "/").last.map(String.init) ?? name
      if !known.contains(plain) {
        add(
          ChainRules.setting, "${\(name)} is not set", line.span,
          "set it earlier, or write its value here")
      }
    }
  }

  private static func name(of command: ChainScript.Command) -> String {
    let words = command.words
    if words.count > 2, words[1] == "--name" { return words[2] }
    return words.dropFirst().first?.pieces(at: "/").last.map(String.init) ?? ""
  }
}
