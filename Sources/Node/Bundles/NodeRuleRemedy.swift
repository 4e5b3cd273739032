extension NodeRule {
  /// What ends a refusal. The installer's help says it with the installer's options, so whoever relays a refusal has to
  /// say all but `asTold` in its own words.
  public enum Remedy: Hashable, Sendable {
    /// What the help says, which names no option.
    case asTold
    /// A release with a higher sequence, or the operator's consent to a lower one.
    case higherSequence
    /// The secrets that belong to the release.
    case otherSecrets
    /// The file is moved or restored, or the rule is skipped and the installer sets the file aside.
    case setAside
    /// The active release is confirmed or left.
    case confirmation
    /// A `DataChoice`.
    case dataChoice
    /// What is in the place of the backup is moved aside, or the rule is skipped and it is kept.
    case replaceOrKeep
  }

  /// What ends a refusal of this rule.
  public var remedy: Remedy {
    switch self {
    case .floor: .higherSequence
    case .certificate, .keyPair, .certificateNames, .authority, .missingContent: .otherSecrets
    case .foreignFile, .edit: .setAside
    case .lackingData: .dataChoice
    case .occupiedData: .replaceOrKeep
    case .unconfirmed: .confirmation
    case .signature, .key, .digest, .node, .processor, .system, .loader, .library, .symbols, .librarySearch,
      .command, .account, .kernel, .bytes, .inodes, .mountOptions, .port, .address, .unitText, .requiredUnit,
      .foreignUnit, .mask, .unitProgram, .environmentFile, .variable, .unitAccount, .loadedCode, .validity,
      .secretMode, .clockSource, .date, .peerName, .quorum, .otherSet, .ownFolder, .diskLayout,
      .orderingCycle, .droppedPort, .cutOffListener, .unfitAccount,
      .memory, .package, .oneWay, .unfitSecret, .formerKey, .firstKey, .foreignData, .managedByNixOS:
      .asTold
    }
  }
}
