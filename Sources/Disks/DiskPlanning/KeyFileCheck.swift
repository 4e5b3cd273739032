public import Diagnostics
public import FleetModel

/// Checks the `key-files` of a node that has its own disko file.
public struct KeyFileCheck {
  /// The directories of an installer that cannot hold a key file, each with the reason.
  private static let unusableDirectories: KeyValuePairs<String, String> = [
    "/dev": "writing it could overwrite a device", "/proc": "the kernel manages /proc",
    "/sys": "the kernel manages /sys", "/nix": "Nix manages /nix",
    "/mnt": "disko mounts the new system over /mnt",
  ]

  /// Signs that a module computes a text, or takes settings from files that imagegen does not read.
  private static let signsOfComputedPaths: [String] = ["${", "+", "concat", "inputs", "fetch"]

  private let node: Node
  private let disks: OwnDisks
  /// The disko file and the node's other modules, with each run of white space as one space.
  private let sourceText: String

  /// Returns `nil` if the node has no key files.
  public init?(for node: Node) {
    guard let disks = node.ownDisks, !disks.keyFiles.isEmpty, let text = disks.text else { return nil }
    self.node = node
    self.disks = disks
    let modules = node.ownModules + [disks.module].compactMap(\.self)
    let files = [text] + modules.flatMap(\.files).map(\.bytes)
    sourceText = String(decoding: files.joined(), as: UTF8.self).split(whereSeparator: \.isWhitespace)
      .joined(separator: " ")
  }

  public var report: Report {
    var report = Report()
    for keyFile in disks.keyFiles {
      for finding in [checkSecret(of: keyFile), checkPath(of: keyFile)].compactMap(\.self) {
        report.add(finding)
      }
    }
    return report
  }

  private func checkSecret(of keyFile: OwnDisks.KeyFile) -> Diagnostic? {
    // Raw bytes suit a key file, but disko reads a `passwordFile` as text.
    let isPasswordFile = sourceText.contains("passwordFile = \"\(keyFile.path.value)\"")
    return DiskPlanner.checkSecret(keyFile.key, mustBeTyped: isPasswordFile)
  }

  private func checkPath(of keyFile: OwnDisks.KeyFile) -> Diagnostic? {
    let path = keyFile.path.value.description
    if let directory = Self.unusableDirectories.first(where: { (path + "/").hasPrefix($0.key + "/") }) {
      return Diagnostic(
        .unusableKeyFile, "\(path) cannot be a key file: \(directory.value)", at: keyFile.path.span,
        help: "use a path in /tmp or /run, here and in \(disks.file.value)", node: node.name.value.description
      )
    }
    guard !isMentioned(path), !Self.signsOfComputedPaths.contains(where: { sourceText.contains($0) }) else {
      return nil
    }
    return Diagnostic(
      .unusableKeyFile, "\(disks.file.value) does not read the key file \(path)", at: keyFile.path.span,
      help: "use the path that its `passwordFile`, `keyFile` or `keylocation` names, or remove this entry",
      node: node.name.value.description)
  }

  /// Returns whether the modules contain this path, other than as the beginning of a longer one.
  private func isMentioned(_ path: String) -> Bool {
    sourceText.ranges(of: path).contains { range in
      !sourceText[range.upperBound...].prefix(1).contains {
        $0.isLetter || $0.isNumber || "._-/".contains($0)
      }
    }
  }
}

extension Rule {
  static let unusableKeyFile: Rule = Rule(
    "DK033", "unusable-key-file",
    finds: "An entry of `key-files` that the disko file does not read, or that the installer cannot hold.",
    why: "The secret would not become the key of any disk.",
    example:
      "disk: {file: disks.nix, key-files: {/tmp/key: {secret: disk}}}  # passwordFile = \"/tmp/disk.key\";",
    instead: "disk: {file: disks.nix, key-files: {/tmp/disk.key: {secret: disk}}}")
}
