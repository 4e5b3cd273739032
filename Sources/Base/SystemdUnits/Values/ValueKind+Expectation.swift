extension ValueKind {
  /// Describes the values that a version of systemd accepts. The result completes a sentence that starts with "write".
  func expectation(vocabulary: Vocabulary, version: Int) -> String {
    let phrases = alternatives(vocabulary: vocabulary, version: version)
    guard let last = phrases.last, phrases.count > 1 else { return phrases.joined() }
    return phrases.dropLast().joined(separator: ", ") + (phrases.count > 2 ? ", or " : " or ") + last
  }

  private func alternatives(vocabulary: Vocabulary, version: Int) -> [String] {
    func phrase(_ kind: ValueKind) -> String { kind.expectation(vocabulary: vocabulary, version: version) }
    switch self {
    case .unchecked: return ["any text"]
    case .boolean: return ["yes", "no"]
    case .enabled: return ["yes"]
    case .mode: return ["an octal mode such as 0755"]
    case .hexadecimalMask: return ["a hexadecimal mask"]
    case .integer(let range):
      return [
        "a number from \(range.lowerBound)" + (range.upperBound < Int64.max ? " to \(range.upperBound)" : "")
      ]
    case .percentage(let range):
      let limits = (range.lowerBound == 0 ? "0%" : "0.01%") + (range.upperBound == 10_000 ? " to 100%" : "")
      return ["a percentage from \(limits) with at most two decimal places"]
    case .size(let minimum, _): return [(minimum > 0 ? "a size above 0" : "a size") + " such as 512K or 2G"]
    case .timeSpan: return ["a time span such as 90s or 1min 30s"]
    case .wholeTimeSpan: return ["a finite time span of at least 1s"]
    case .nanoseconds: return ["a time span such as 50ns or 1ms"]
    case .processLimit(let limit): return limit.alternatives + ["SOFT:HARD with the lower limit first"]

    case .choice: return vocabulary.choices
    case .listedWord, .someChoices: return vocabulary.words
    case .listedWordInAnyCase: return vocabulary.words.filter { $0 == $0.lowercased() }
    case .word(let word): return [word]
    case .signal: return ["a signal such as SIGTERM"]
    case .errorName: return ["an error name such as EPERM"]
    case .exitStatusName: return ["an exit status such as TEMPFAIL"]
    case .personality: return ["an architecture such as x86 or x86-64"]
    case .fileName: return ["a name without slashes"]
    case .credentialName: return ["NAME"]
    case .account: return ["the name or number of an account"]
    case .busName: return ["a bus name such as org.example.App"]
    case .descriptorName: return ["a name of at most 255 ASCII characters without a colon"]
    case .logNamespace: return ["a name of at most 222 letters, digits and -_.:@"]
    case .journalField: return ["NAME=value with a name in capitals"]
    case .hostName: return ["HOSTNAME"]
    case .interfaceName(let length):
      return ["the name of a network interface with at most \(length) characters"]
    case .unitName(let type):
      return [type.map { "the name of a \($0.rawValue) unit" } ?? "the name of a unit"]

    case .addressPrefix:
      return ["an address such as 10.0.0.0/8", "any", "localhost", "link-local", "multicast"]
    case .unixSocketAddress: return ["an absolute path of at most 107 bytes", "@NAME"]
    case .internetSocketAddress:
      return ["a port", "an IP address and a port such as 192.0.2.1:80 or [::1]:80"]
    case .netlinkAddress: return ["a netlink family and optionally a group, such as kobject-uevent 1"]
    case .virtualSocketAddress(let schemes): return schemes.prefix(1).map { $0 + ":CID:PORT" }
    case .bindRule(let port): return ["any", "[ipv4:|ipv6:][tcp:|udp:]PORTS with ports from \(port)"]
    case .absolutePath: return ["an absolute path"]
    case .searchPath: return ["absolute paths, separated by colons"]
    case .pathCondition: return ["an absolute path"]
    case .processorSet: return ["numbers and ascending ranges below 8192 such as 0-3 5"]
    case .deviceAccess: return ["a path in /dev, char-NAME or block-NAME, then optionally r, w and m"]
    case .credentialSource: return ["NAME or NAME:PATH, with an absolute path and a name without slashes"]
    case .credentialValue: return ["NAME:VALUE, with a name without slashes"]
    case .credentialPattern: return ["NAME or NAME:NEWNAME without slashes, where NAME may end with *"]
    case .bpfProgram: return ["TYPE:PATH, such as egress:/sys/fs/bpf/filter"]
    case .assignment: return ["NAME=VALUE"]
    case .nftSet: return ["TYPE:FAMILY:TABLE:SET, such as cgroup:inet:filter:web"]
    case .hash: return ["a hexadecimal hash"]
    case .base64: return ["Base64 with its padding"]
    case .image(let pathCount):
      let paths = ["", "/IMAGE:", "/IMAGE:/DESTINATION:"][pathCount]
      return [
        "\(paths)PARTITION:OPTIONS, where the partition\(pathCount > 0 ? " and options are" : " is") optional"
      ]

    case .anyOf(let kinds): return kinds.flatMap { $0.alternatives(vocabulary: vocabulary, version: version) }
    case .list(let kind, _): return [phrase(kind) + "; separate several with spaces"]
    case .invertible(let kind): return [phrase(kind)]
    case .pair(.word(let word), .unchecked): return [word + ":PATH"]
    case .pair(.word(let word), .descriptorName): return [word + ":NAME"]
    case .pair(let first, let second): return [phrase(first) + ":" + phrase(second)]
    case .perDevice(let kind): return ["the path of a device, a space, and " + phrase(kind)]
    case .inVersions(let versions, let kind):
      return versions.contains(version) ? kind.alternatives(vocabulary: vocabulary, version: version) : []
    }
  }
}

extension ProcessLimit {
  fileprivate var alternatives: [String] {
    switch self {
    case .size: ["a size such as 512K or 2G", "infinity"]
    case .count: ["a number", "infinity"]
    case .seconds, .microseconds: ["a time span such as 30s", "infinity"]
    case .niceness: ["a nice level from -20 to +19", "a number from 0 to 40"]
    }
  }
}
