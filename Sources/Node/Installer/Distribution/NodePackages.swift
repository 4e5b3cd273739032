internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// The packages of the running system. apt and dpkg do the work, through packages.sh.
struct NodePackages {
  private let tree: NodeTree

  /// The script's own records, and where it works.
  static let state: String = "var/lib/imagegen/packages"
  private static let work: String = "run/imagegen/apt"

  /// `nil` for a root that does not run, or has no apt.
  init?(_ tree: NodeTree, root: String) {
    guard root == "/",
      (lenient { () throws(NodeFailure) in try tree.resolved("usr/bin/apt-get") } ?? nil) != nil
    else { return nil }
    self.tree = tree
  }

  /// Whether a run was cut off before it had disabled what its packages enable.
  var isUnsettled: Bool {
    (lenient { () throws(NodeFailure) in try tree.status(Self.state + "/before") } ?? nil) != nil
  }

  func missing(_ names: [String]) -> [String] { lines("missing", names) }

  /// What apt would bring with these.
  func dependencies(of names: [String]) -> [String] {
    lines("simulate", names).filter { !names.contains($0) }.sorted()
  }

  /// Those of the files that are as their packages have made them.
  func pristine(_ paths: [String]) -> Set<String> {
    Set(lines("pristine", paths.map { "/" + $0 }).map { String($0.dropFirst()) })
  }

  /// The links with which these packages had enabled units, by path.
  func enabling(of names: [String]) -> [String: String] {
    var links: [String: String] = [:]
    for words in records("units") where words.count == 3 && names.contains(words[2]) {
      links[words[0]] = words[1]
    }
    return links
  }

  /// - Parameter sources: The release's sources of apt, by the name of the file.
  func install(_ names: [String], sources: [(name: String, text: [UInt8])]) throws(Refusal) {
    let what: String = names.isEmpty ? "read the repositories" : "install " + names.joined(separator: ", ")
    try change(["install"] + names, sources: sources, toDo: what)
  }

  func upgrade() throws(Refusal) { try change(["upgrade"], sources: [], toDo: "upgrade") }

  /// Marks as automatically installed what imagegen has installed, and none of these releases has.
  func forget(allBut releases: [BundleManifest]) {
    let wanted: [String] = releases.flatMap { $0.host.packages } + BundleManifest.HostChanges.tools.values
    _ = lines("forget", records("installed").flatMap { $0 }.filter { !wanted.contains($0) })
  }

  /// Debian Policy 5.6.1. The script's words are not quoted.
  static func isName(_ text: String) -> Bool {
    text.utf8.count > 1 && text.utf8.first ?? 0 >= 48 && text.utf8.last != 45
      && text.utf8.allSatisfy {
        (48...57).contains($0) || (97...122).contains($0) || $0 == 43 || $0 == 45 || $0 == 46
      }
  }

  private func change(_ words: [String], sources: [(name: String, text: [UInt8])], toDo what: String)
    throws(Refusal)
  {
    // A unit that an interrupted run has left behind still works in this directory.
    while ServiceManager(calls: tree.calls, root: "/").state("imagegen-packages.service") == "activating" {
      tree.calls.pause(milliseconds: 1000)
    }
    try asRefusal { () throws(NodeFailure) in
      try tree.removeTree(Self.work)
      try tree.makeFolders(Self.work + "/sources")
      try tree.writeVolatile(Resource.packages, to: Self.work + "/packages.sh")
      for (name, text) in sources {
        try tree.writeVolatile(String(decoding: text, as: UTF8.self), to: "\(Self.work)/sources/\(name)")
      }
    }
    let result: NodeRun = run(["in_unit"] + words, seconds: 3600)
    guard result.status != 0 else { return }
    let cause: String = String(decoding: result.output.prefix { $0 != 10 }, as: UTF8.self)
    throw Refusal(
      rule: .package, "apt cannot \(what): \(cause.isEmpty ? "status \(result.status)" : cause)",
      help: "correct the profile or the node (its /\(Self.work)/log has apt's output)")
  }

  private func lines(_ verb: String, _ words: [String]) -> [String] {
    guard !words.isEmpty else { return [] }
    return run([verb] + words, seconds: 120).output.split(separator: 10).map {
      String(decoding: $0, as: UTF8.self)
    }
  }

  private func run(_ words: [String], seconds: Int) -> NodeRun {
    tree.calls.run(
      ["sh", "-c", Resource.packages, "packages"] + words, input: [], outputLimit: 1 << 18,
      milliseconds: seconds * 1000)
  }

  private func records(_ name: String) -> [[String]] { tree.words(in: Self.state + "/" + name) }
}
