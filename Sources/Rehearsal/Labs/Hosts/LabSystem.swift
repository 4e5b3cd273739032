internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host

/// The operating system that a host starts with. It is made outside the lab, once, and kept in the download cache.
struct LabSystem: Hashable {
  /// What a server has when its provider hands it over.
  private static let basePackages: [String] = [
    "dbus", "iproute2", "nftables", "openssh-server", "procps", "python3", "sudo", "systemd-sysv",
  ]

  private let title: String
  private let suite: String
  private let components: String
  /// Beyond the base, in order of name.
  let packages: [String]
  /// Whether the project's tests run it.
  let isTested: Bool

  /// A refusal if a lab cannot stand in for the node's machine.
  ///
  /// - Parameter preinstalled: Packages that it has besides those of a bare one.
  init(of node: Node, preinstalled: [String]) throws(CommandFailure) {
    let name: Name = node.name.value
    let refusal = { (reason: String, help: String) -> CommandFailure in
      CommandFailure(status: .findings, message: "\(name) \(reason)", help: help)
    }
    guard !node.target.isNixOS else {
      throw refusal(
        "runs NixOS, which a lab cannot: its hosts have no disks and no boot loader",
        node.ownConfiguration == nil
          ? "run `\(imagegen: .build, "\(node.fleet)/\(name)")`, and start a virtual machine with vm/launch in its results"
          : "start a virtual machine of your flake with `nixos-rebuild build-vm`")
    }
    guard let known = node.target.known, let apt = known.apt else {
      let titles: [String] = KnownSystem.all.filter { $0.apt != nil }.map(\.title)
      throw refusal(
        "has a target that a lab cannot make", "name nodes with \(titles.joined(separator: ", "))")
    }
    guard node.target.architecture.value == .x86_64 else {
      throw refusal(
        "is \(node.target.architecture.value.rawValue), and the hosts of a lab are x86_64",
        "name the other nodes")
    }
    (title, suite, isTested) = (known.title, apt.suite, apt.kernels == .debian)
    components = apt.kernels == .debian ? "main" : "main,universe"
    packages = Set(preinstalled).subtracting(Self.basePackages).sorted()
  }

  /// `Debian 12 with curl, jq`.
  var summary: String { title + (packages.isEmpty ? "" : " with " + packages.joined(separator: ", ")) }

  /// The path of a tar archive with the system.
  func archive(mirror: String?, tell: (String) -> Void) throws(CommandFailure) -> String {
    let included: String = (Self.basePackages + packages).joined(separator: ",")
    let words: [String] = [suite, components, included] + [mirror].compactMap(\.self)
    let directory: String = try DownloadCache.entry(entryName(Resource.makeSystem, words)) {
      stage throws(CommandFailure) in
      guard HostProgram.find("mmdebstrap") != nil else { throw LabNeed.program("mmdebstrap").failure }
      tell("making \(summary); this takes a minute, once")
      try DownloadCache.run(
        ["bash", "-c", Resource.makeSystem, "make-system"] + words, in: stage,
        failure: "cannot make \(summary)",
        help: "check the names after --preinstall, and use --mirror if this machine cannot reach the archive")
    }
    return directory + "/system.tar"
  }

  /// What a node's releases would fetch that the system lacks.
  func packages(wantedBy node: Node) -> [String] {
    let tools: [String] = node.requiredCommands.compactMap { BundleManifest.HostChanges.tools[$0] }
    return Set(node.allPackages.map(\.value) + tools).subtracting(Self.basePackages + packages).sorted()
  }

  /// The path of an apt repository with packages and what the system in the archive lacks for them. One that cannot be
  /// fetched is left out, as the host may find it in the lab.
  ///
  /// - Parameter retries: Whether packages that were left out before are tried again.
  func repository(
    of wanted: [String], from sources: [Repository], for archive: String, retries: Bool,
    tell: (String) -> Void
  )
    throws(CommandFailure) -> (path: String, lacking: [String])
  {
    let words: [String] =
      [archive, sources.flatMap { $0.lines + [""] }.joined(separator: "\n")] + Set(wanted).sorted()
    var isNew: Bool = false
    let path: String = try DownloadCache.entry(entryName(Resource.fetchPackages, words)) {
      stage throws(CommandFailure) in
      isNew = true
      tell("fetching \(wanted.joined(separator: ", ")) for \(title)")
      try DownloadCache.run(
        ["bash", "-c", Resource.fetchPackages, "fetch-packages"] + words, in: stage,
        failure: "cannot fetch packages for \(title)",
        help: "use --mirror if this machine cannot reach the archive")
    }
    let lacking: [String] = ((try? HostFile.read(path + "/lacking", limit: 1 << 20)) ?? []).split(
      separator: 10
    ).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard retries, !isNew, !lacking.isEmpty else { return (path, isNew ? lacking : []) }
    do throws(HostError) { try HostFile.removeTree(path) } catch { throw .environment(error) }
    return try repository(of: wanted, from: sources, for: archive, retries: false, tell: tell)
  }

  private func entryName(_ script: String, _ words: [String]) -> String {
    let digest: SHA256Digest = SHA256.digest(of: Array(([script] + words).joined(separator: "\0").utf8))
    return "lab-\(suite)-\(digest.description.prefix(16))"
  }
}
