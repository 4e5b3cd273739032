/// A kind of value that directives take. Each kind has one parser.
indirect enum ValueKind: Sendable {
  /// Free text, or a value that the linter takes apart in a rule of its own, such as a command or a path.
  case unchecked

  // MARK: Quantities

  case boolean, mode, hexadecimalMask
  /// A boolean that is true.
  case enabled
  case integer(ClosedRange<Int128>)
  /// A percentage, within a range of basis points.
  case percentage(ClosedRange<Int128>)
  case size(minimum: UInt64 = 0, base: Int128 = 1024)
  /// A time span, which may be `infinity`.
  case timeSpan
  /// A finite time span of at least one second.
  case wholeTimeSpan
  /// A time span that may be as fine as nanoseconds.
  case nanoseconds
  case processLimit(ProcessLimit)

  // MARK: Names

  /// One of the words of the directive's vocabulary.
  case choice
  /// The same, without the booleans.
  case listedWord
  /// The same, in any mixture of capitals and small letters.
  case listedWordInAnyCase
  /// A list in which systemd skips unknown words, as long as one is in the directive's vocabulary.
  case someChoices
  case word(String)
  case signal, errorName, exitStatusName, personality
  case fileName, credentialName, account, busName, descriptorName, logNamespace, journalField, hostName
  case interfaceName(maximumLength: Int)
  /// The name of a unit, which may have to be of one type.
  case unitName(UnitType?)

  // MARK: Addresses and compound values

  case addressPrefix, unixSocketAddress, internetSocketAddress, netlinkAddress
  case virtualSocketAddress(schemes: [Substring])
  case bindRule(lowestPort: Int128)
  case absolutePath, searchPath, pathCondition
  case processorSet, deviceAccess, credentialSource, credentialValue, credentialPattern, bpfProgram, hash,
    base64
  case assignment, nftSet
  case image(pathCount: Int)

  // MARK: Combinations

  case anyOf([ValueKind])
  /// Values that are separated by spaces. If quotes are not removed, they are part of a value.
  case list(of: ValueKind, removesQuotes: Bool = false)
  /// A list that a `~` at its start inverts.
  case invertible(ValueKind)
  /// Two values that are separated by a colon.
  case pair(ValueKind, ValueKind)
  /// The path of a device, followed by a value for it.
  case perDevice(ValueKind)
  /// A kind that only a range of systemd's versions accepts.
  case inVersions(ClosedRange<Int>, ValueKind)
}

extension ValueKind {
  /// Returns whether a version of systemd accepts a value whose specifiers are already expanded.
  func accepts(_ text: Substring, vocabulary: Vocabulary, version: Int) -> Bool {
    func matches(_ part: Substring, _ kind: ValueKind) -> Bool {
      kind.accepts(part, vocabulary: vocabulary, version: version)
    }
    switch self {
    case .unchecked: return true
    case .boolean: return ValueReading.boolean(String(text)) != nil
    case .enabled: return ValueReading.boolean(String(text)) == true
    case .mode: return ValueReading.mode(String(text)) != nil
    case .hexadecimalMask: return ValueReading.isHexadecimal(text)
    case .integer(let range): return ValueReading.isInteger(text, in: range)
    case .percentage(let range): return ValueReading.basisPoints(text).map(range.contains) ?? false
    case .size(let minimum, let base):
      return ValueReading.size(text, base: base).map((minimum..<UInt64.max).contains) ?? false
    case .timeSpan: return ValueReading.timeSpan(text) != nil
    case .wholeTimeSpan: return ValueReading.timeSpan(text).map((1_000_000..<UInt64.max).contains) ?? false
    case .nanoseconds:
      return ValueReading.timeSpan(text, defaultUnit: .nanosecond, resolution: .nanosecond) != nil
    case .processLimit(let limit): return limit.accepts(String(text))

    case .choice: return vocabulary.contains(String(text))
    case .listedWord: return vocabulary.words.contains(String(text))
    case .listedWordInAnyCase: return vocabulary.words.contains(text.lowercased())
    case .someChoices: return text.words.contains { vocabulary.contains(String($0)) }
    case .word(let word): return text == word
    case .signal: return ValueReading.isSignal(text)
    case .errorName: return KnownNames.errors.contains(text.uppercased()[...])
    case .exitStatusName: return KnownNames.exitStatuses.contains(text)
    case .personality: return KnownNames.personalities.contains(text)
    case .fileName: return ValueReading.isFileName(text)
    case .credentialName: return ValueReading.isCredentialName(text)
    case .account: return ValueReading.isAccount(text)
    case .busName: return ValueReading.isBusName(text)
    case .descriptorName: return ValueReading.isDescriptorName(text)
    case .logNamespace: return ValueReading.isLogNamespace(text)
    case .journalField: return ValueReading.isJournalField(text)
    case .hostName: return ValueReading.isHostName(text)
    case .interfaceName(let length): return ValueReading.isInterfaceName(text, maximumLength: length)
    case .unitName(let type): return UnitName(String(text)).map { type == nil || $0.type == type } ?? false

    case .addressPrefix: return ValueReading.isAddressPrefix(text)
    case .unixSocketAddress: return ValueReading.isUnixSocketAddress(text)
    case .internetSocketAddress: return ValueReading.isInternetSocketAddress(text)
    case .netlinkAddress: return ValueReading.isNetlinkAddress(text)
    case .virtualSocketAddress(let schemes):
      return ValueReading.isVirtualSocketAddress(text, schemes: schemes)
    case .bindRule(let lowestPort): return ValueReading.isBindRule(text, lowestPort: lowestPort)
    case .absolutePath: return text.isAbsolutePath
    case .searchPath: return text.split(separator: ":").allSatisfy(\.isAbsolutePath)
    case .pathCondition: return ValueReading.isPathCondition(text)
    case .processorSet: return ValueReading.isProcessorSet(text)
    case .deviceAccess: return ValueReading.isDeviceAccess(text)
    case .credentialSource: return ValueReading.isCredentialSource(text)
    case .credentialValue: return ValueReading.isCredentialValue(text)
    case .credentialPattern: return ValueReading.isCredentialPattern(text)
    case .bpfProgram: return ValueReading.isBPFProgram(text)
    case .assignment: return text.utf8.contains(UInt8(ascii: "="))
    case .nftSet: return ValueReading.isNFTSet(text)
    case .hash: return ValueReading.isHash(text)
    case .base64: return ValueReading.isBase64(text)
    case .image(let pathCount): return ValueReading.isImage(text, pathCount: pathCount)

    case .anyOf(let kinds): return kinds.contains { matches(text, $0) }
    case .list(let kind, let removesQuotes):
      let words = removesQuotes ? ValueReading.unquotedWords(in: text) : text.words
      return words?.allSatisfy { matches($0, kind) } ?? false
    case .invertible(let kind): return matches(text.trimmingPrefix("~"), kind)
    case .pair(let first, let second):
      let (head, tail) = text.splitOnce(at: ":")
      return tail.map { matches(head, first) && matches($0, second) } ?? false
    case .perDevice(let kind):
      return ValueReading.settingOfDevice(in: text).map { matches($0, kind) } ?? false
    case .inVersions(let versions, let kind): return versions.contains(version) && matches(text, kind)
    }
  }

  /// Whether some values of the kind are only accepted by some versions.
  var dependsOnVersion: Bool {
    switch self {
    case .inVersions: true
    case .anyOf(let kinds): kinds.contains(where: \.dependsOnVersion)
    case .list(let kind, _), .invertible(let kind), .perDevice(let kind): kind.dependsOnVersion
    default: false
    }
  }
}
