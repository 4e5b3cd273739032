extension ValueReading {
  /// Returns whether a text lists numbers and ranges of processors or memory nodes, such as `0-3,5 7`.
  static func isProcessorSet(_ text: Substring) -> Bool {
    guard let words = unquotedWords(in: text) else { return false }
    return words.flatMap { $0.split(separator: ",") }.allSatisfy { isIntegerRange($0, in: 0...8191) }
  }

  /// Returns whether a text is a path that may be preceded by `|` and then `!`, as in a condition.
  static func isPathCondition(_ text: Substring) -> Bool {
    text.trimmingPrefix("|").trimmingPrefix("!").isAbsolutePath
  }

  /// Returns whether a text is a device or a class of devices, optionally followed by the access to it.
  static func isDeviceAccess(_ text: Substring) -> Bool {
    guard let words = unquotedWords(in: text), let device = words.first, words.count <= 2 else {
      return false
    }
    let prefixes = ["/dev/", "/run/systemd/inaccessible/", "char-", "block-"]
    let isDevice = device == "/dev" || prefixes.contains(where: device.hasPrefix)
    return isDevice && words.dropFirst().joined().allSatisfy("rwm".contains)
  }

  /// Returns what follows the path in a setting for one device, such as the `5M` of `/dev/sda 5M`.
  static func settingOfDevice(in text: Substring) -> Substring? {
    guard let path = UnitWords.split(String(text), .paths).words.first,
      !path.text[...].fields(separatedBy: "/").contains("..")
    else { return nil }
    return Substring(text.utf8.dropFirst(path.range.upperBound).drop(while: \.isBlank))
  }

  /// Returns whether a text is a credential's name, optionally followed by `:` and a path or another name.
  static func isCredentialSource(_ text: Substring) -> Bool {
    let (name, source) = text.splitOnce(at: ":")
    guard let source, !source.isEmpty else { return isCredentialName(name) }
    return isCredentialName(name) && (source.isAbsolutePath || isCredentialName(source))
  }

  /// Returns whether a text is a credential's name, followed by `:` and its contents.
  static func isCredentialValue(_ text: Substring) -> Bool {
    let (name, contents) = text.splitOnce(at: ":")
    return isCredentialName(name) && contents?.isEmpty == false
  }

  /// Returns whether a text is a pattern for the names of credentials, optionally followed by `:` and a new name.
  static func isCredentialPattern(_ text: Substring) -> Bool {
    let (pattern, newName) = text.splitOnce(at: ":")
    return isCredentialName(pattern) && newName.map { $0.isEmpty || isCredentialName($0) } != false
  }

  /// Returns whether a text is the type of a BPF program, followed by `:` and its path.
  static func isBPFProgram(_ text: Substring) -> Bool {
    let (type, path) = text.splitOnce(at: ":")
    return KnownNames.bpfAttachments.contains(type) && path?.isAbsolutePath == true
  }

  /// Returns whether a text has some absolute paths and then the mount options of an image, separated by colons.
  /// The options are either those of the root partition, or pairs of a partition and its options.
  static func isImage(_ text: Substring, pathCount: Int) -> Bool {
    let parts = (pathCount > 0 ? text.trimmingPrefix("-") : text).fields(separatedBy: ":")
    guard parts.count >= pathCount, parts.prefix(pathCount).allSatisfy(\.isAbsolutePath) else { return false }
    return stride(from: pathCount, to: parts.count - 1, by: 2).allSatisfy { index in
      let partition = parts[index].splitOnce(at: "-").head
      return parts[index...index + 1].contains("") || KnownNames.partitions.contains(partition)
    }
  }

  /// Returns whether a text is `TYPE:FAMILY:TABLE:SET`, which names a set of nftables and what to add to it.
  static func isNFTSet(_ text: Substring) -> Bool {
    let parts = text.fields(separatedBy: ":")
    return parts.count == 4 && ["cgroup", "user", "group"].contains(parts[0]) && !parts.contains("")
  }

  /// Returns whether a text is a hexadecimal hash of at least 128 bits.
  static func isHash(_ text: Substring) -> Bool {
    text.utf8.count >= 32 && text.utf8.count.isMultiple(of: 2) && text.isAlphanumeric(or: "")
      && text.allSatisfy(\.isHexDigit)
  }

  /// Returns whether a text is Base64 with its padding. It may contain spaces, and the alphabet for URLs.
  static func isBase64(_ text: Substring) -> Bool {
    let joined = text.words.joined()
    let digits = joined.prefix { $0 != "=" }
    return joined.utf8.count.isMultiple(of: 4) && digits.isAlphanumeric(or: "+/-_")
      && ["", "=", "=="].contains(joined[digits.endIndex...])
  }

  /// Returns the words of a list without their quotes, or `nil` if a quote is not closed.
  static func unquotedWords(in text: Substring) -> [Substring]? {
    let (words, problems) = UnitWords.split(String(text), .paths)
    return problems.isEmpty ? words.map { $0.text[...] } : nil
  }
}
