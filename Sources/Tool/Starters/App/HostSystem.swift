internal import Diagnostics
internal import FleetModel

/// What a host runs: a node's `target`.
struct HostSystem: Hashable, Sendable {
  private var id = KnownSystem.debian13.id
  private var version = KnownSystem.debian13.version
  /// `nil` where imagegen knows it.
  private var systemd: Int?
  private var architecture = Architecture.x86_64
  /// `3.13`, as the host has said.
  private var python: String?

  /// That of a node without a host.
  init() {}

  /// - Parameter answer: What describe-host.sh has printed.
  init(_ answer: [String: String], of host: String) throws(CommandFailure) {
    let refusal = { (message: String, help: String) in
      CommandFailure(status: .findings, message: "\(host) \(message)", help: help)
    }
    let other = "name a host with Debian or Ubuntu"
    guard let id = answer["system"], Self.isWord(id), let systemd = answer["systemd"].flatMap({ Int($0) })
    else {
      throw refusal("does not run a Linux with systemd and /etc/os-release", other)
    }
    guard id != KnownSystem.nixos.id else {
      throw refusal("runs NixOS", "add the app to its flake, and run `imagegen init --flake PATH`")
    }
    guard let version = answer["version"], Self.isWord(version) else {
      throw refusal("runs \(id) without a VERSION_ID in /etc/os-release", "name a host with a stable release")
    }
    let machine = answer["architecture"] ?? ""
    guard let architecture = Architecture(rawValue: machine) else {
      throw refusal("has the architecture \(machine.debugDescription)", "name a host with x86_64")
    }
    (self.id, self.version, self.architecture) = (id, version, architecture)
    self.systemd = known == nil ? systemd : nil
    python = answer["python"].flatMap { Self.isWord($0) ? $0 : nil }
  }

  var known: KnownSystem? { KnownSystem.all.first { $0.id == id && $0.version == version } }
  var hasApt: Bool { KnownSystem.all.contains { $0.id == id && $0.apt != nil } }
  var name: String { known?.title ?? "\(id) \(version ?? "")" }
  var title: String { "\(name), \(architecture.rawValue)" }

  func version(of language: Interpreter.Language) -> String? {
    language == .python ? known?.apt?.python ?? python : known?.apt?.nodejs
  }

  /// Tells a build step what imagegen does not know of this system. Its C library may be older than those of the known ones.
  var pythonLine: String? {
    guard known == nil, let python else { return nil }
    return
      "[ \"$IMAGEGEN_SYSTEM $IMAGEGEN_SYSTEM_VERSION\" != '\(name)' ] || IMAGEGEN_PYTHON_VERSION=\(python) manylinux=2_28"
  }

  /// The value of `target`.
  var text: String {
    let keys: [String?] = [
      "distribution: " + ProfileText.scalar(id), version.map { "version: \"\($0)\"" },
      systemd.map { "systemd: \($0)" },
      architecture == .x86_64 ? nil : "architecture: " + architecture.rawValue,
    ]
    return "{" + keys.compactMap(\.self).joined(separator: ", ") + "}"
  }

  /// What os-release(5) allows.
  private static func isWord(_ text: String) -> Bool {
    !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
  }
}
