/// What is asked of a node before anything is written. Numbers are stable; docs/reference/node-rules.md says what each asks.
public enum NodeRule: String, CaseIterable, Sendable {
  case signature = "ND001"
  case key = "ND002"
  case floor = "ND003"
  case digest = "ND004"
  case node = "ND005"
  case processor = "ND006"
  case system = "ND007"
  case loader = "ND008"
  case library = "ND009"
  case symbols = "ND010"
  case librarySearch = "ND011"
  case command = "ND012"
  case account = "ND013"
  case kernel = "ND014"
  case bytes = "ND015"
  case inodes = "ND016"
  case mountOptions = "ND017"
  case port = "ND018"
  case address = "ND019"
  case unitText = "ND020"
  case requiredUnit = "ND021"
  case foreignUnit = "ND022"
  case mask = "ND023"
  case unitProgram = "ND024"
  case environmentFile = "ND025"
  case variable = "ND026"
  case unitAccount = "ND027"
  case loadedCode = "ND028"
  case certificate = "ND029"
  case keyPair = "ND030"
  case certificateNames = "ND031"
  case validity = "ND032"
  case authority = "ND033"
  case secretMode = "ND034"
  case clockSource = "ND035"
  case date = "ND036"
  case peerName = "ND037"
  case quorum = "ND038"
  case otherSet = "ND039"
  case foreignFile = "ND040"
  case edit = "ND041"
  case ownFolder = "ND042"
  case missingContent = "ND043"
  case diskLayout = "ND044"
  case orderingCycle = "ND045"
  case memory = "ND046"
  case unconfirmed = "ND047"
  case package = "ND048"
  case oneWay = "ND049"
  case unfitSecret = "ND050"
  case formerKey = "ND051"
  case firstKey = "ND052"
  case foreignData = "ND063"
  case droppedPort = "ND064"
  case lackingData = "ND065"
  case occupiedData = "ND066"
  case managedByNixOS = "ND067"
  case cutOffListener = "ND068"
  case unfitAccount = "ND069"

  /// The status that the installer ends with where the rule refuses.
  public var code: ExitCode {
    switch self {
    case .signature: .signature
    case .key: .key
    case .floor: .rollbackFloor
    case .digest: .digest
    case .node, .processor, .system, .managedByNixOS: .wrongNode
    case .loader, .library, .symbols, .librarySearch: .elf
    case .command, .account, .kernel, .package, .unfitAccount: .missingFeature
    case .bytes, .inodes, .mountOptions, .memory: .space
    case .port, .address, .cutOffListener: .port
    case .droppedPort: .rolledBack
    case .unitText, .requiredUnit, .foreignUnit, .mask, .unitProgram, .environmentFile, .variable,
      .unitAccount, .loadedCode, .orderingCycle:
      .units
    case .certificate, .keyPair, .certificateNames, .validity, .authority, .secretMode: .tls
    case .clockSource, .date: .clock
    case .peerName, .quorum, .otherSet: .peers
    case .ownFolder: .hostile
    case .foreignFile, .edit, .missingContent, .diskLayout, .unconfirmed, .oneWay, .unfitSecret, .formerKey,
      .firstKey, .foreignData, .lackingData, .occupiedData:
      .layout
    }
  }

  /// Whether `--skip` passes over it. One principle decides: the rule judges what is around the service, which whoever
  /// runs the installer can know better than the node does and which may be otherwise by the time the service runs; and
  /// to be wrong about it costs a service that does not live, which is noticed and taken back, or a file that is kept
  /// beside. What says whose the bundle is, for whom, and whether it can run here at all is never passed over.
  public var isWaivable: Bool {
    switch self {
    case .address, .clockSource, .peerName, .quorum, .otherSet, .foreignFile, .edit, .diskLayout, .memory,
      .oneWay, .formerKey, .firstKey, .foreignData, .occupiedData, .cutOffListener:
      true
    default: false
    }
  }

  /// The one rule of a class of refusals that are found before the node is looked at.
  public init?(of code: ExitCode) {
    switch code {
    case .signature: self = .signature
    case .key: self = .key
    case .digest: self = .digest
    default: return nil
    }
  }

  /// The names of rules that `--skip` takes, in order.
  public static let waivable = allCases.filter { $0.isWaivable }.map { $0.rawValue }
}
