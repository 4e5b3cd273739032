internal import Bundles
internal import InstallerCalls

extension ParsedArguments {
  /// Throws a usage error unless the operands, or the options that replace them, suit the command.
  func validateOperands(for command: CommandName) throws(InstallerError) {
    let count = operands.count
    let message = "\(command.rawValue) takes \(command.operands.description)"
    try reject(message, if: !command.operands.allowedCount.contains(count))
    switch command {
    case .kexec:
      try reject(message, if: count != 3 && operands != ["start"])
    case .verify, .stage, .install:
      try reject("--manifest is an option of check and plan", if: install.manifestPath != nil)
    case .check, .plan:
      let hasManifest = install.manifestPath != nil
      try reject("--manifest cannot be combined with a bundle", if: hasManifest && count == 1)
      try reject("\(command.rawValue) takes one bundle, or --manifest FILE", if: !hasManifest && count == 0)
    case .hold:
      let takesLease = count == 1 && leaseSeconds != nil && endedRolloutID == nil
      let endsLease = count == 0 && leaseSeconds == nil && endedRolloutID != nil
      try reject("hold needs RUN and --for TIME, or --end RUN", if: !takesLease && !endsLease)
      try reject(
        "a run has up to 200 printable ASCII characters without spaces",
        if: takesLease && !Lease.isValidRolloutID(operands[0]))
    default: break
    }
  }

  /// Throws a usage error if an option belongs to another command or contradicts another option.
  func validateOptions(for command: CommandName) throws(InstallerError) {
    try validateRollbackOptions(for: command)
    try validateActivationOptions(for: command)
    try reject(
      "--dry-run is an option of remove and eject", if: isDryRun && command != .remove && command != .eject)
    try validateInstallOptions(for: command)
    try reject("--layers is an option of view", if: layersDirectory != nil && command != .view)
    try reject("--check is an option of plan", if: alsoChecks && command != .plan)
  }

  /// Throws a usage error if an option of `rollback` is given to another command or contradicts another one.
  private func validateRollbackOptions(for command: CommandName) throws(InstallerError) {
    let isRollback = command == .rollback
    let hasTarget = rollback.target != nil
    try reject("--for-good is an option of rollback", if: rollback.isPermanent && !isRollback)
    try reject(
      "--if-unconfirmed is an option of rollback", if: rollback.requiresUnconfirmedRelease && !isRollback)
    try reject(
      "--unless-confirmed needs --for-good", if: rollback.waitsForConfirmation && !rollback.isPermanent)
    try reject("--to is an option of rollback", if: hasTarget && !isRollback)
    try reject(
      "--to cannot be combined with --if-unconfirmed or --unless-confirmed",
      if: hasTarget && (rollback.requiresUnconfirmedRelease || rollback.waitsForConfirmation))
  }

  /// Throws a usage error if an option for starting, watching or confirming services does not suit the command.
  private func validateActivationOptions(for command: CommandName) throws(InstallerError) {
    let installs = command == .install || command == .secrets
    let watchesServices = installs || (rollback.target != nil && !rollback.isPermanent)
    let isReleaseHealth = command == .health && operands.isEmpty
    if activation.confirmationSeconds != nil {
      try reject("--for-good cannot be combined with --confirm-within", if: rollback.isPermanent)
      try reject(
        "--confirm-within is an option of install and secrets, and of rollback with --to",
        if: !watchesServices)
    }
    try reject(
      "--steady is an option of health without STEP, of install and secrets, and of rollback with --to",
      if: activation.steadySeconds != nil && !watchesServices && !isReleaseHealth)
    try reject(
      "--fail-fast is an option of install", if: !activation.failFastUnits.isEmpty && command != .install)
    try reject("--new is an option of health without STEP", if: health.isNewRelease && !isReleaseHealth)
    try reject(
      "--except-held is an option of health without STEP", if: health.exceptsHeldUnits && !isReleaseHealth)
    let canDeferUnits = (installs || command == .recover) && global.managesUnits
    try reject(
      "--only is an option of install, secrets and recover, without --no-start",
      if: !activation.onlyUnits.isEmpty && !canDeferUnits)
    let movesUnits = !activation.unitsToStartFirst.isEmpty || !activation.unitsToReloadFirst.isEmpty
    try reject(
      "--start-first and --reload-first are options of install and rollback",
      if: movesUnits && command != .install && command != .rollback)
  }

  /// Throws a usage error if an option about the bundle or the node's data does not suit the command.
  private func validateInstallOptions(for command: CommandName) throws(InstallerError) {
    let writesRelease = command == .stage || command == .install
    if !writesRelease, command != .check, command != .plan {
      try reject(
        "--overwrite-kept is an option of check, plan, stage and install",
        if: !install.overwrittenEntries.isEmpty)
      try reject(
        "--\(install.dataChoice?.rawValue ?? "adopt") is an option of check, plan, stage and install",
        if: install.dataChoice != nil || !install.adoptedDirectories.isEmpty)
    }
    if !writesRelease, command != .verify {
      try reject("--partial is an option of verify, stage and install", if: install.isPartial)
      try reject("--release is an option of verify, stage and install", if: install.expectedDigest != nil)
    }
    try reject(
      "--attested-at is an option of plan and stage",
      if: install.attestationTime != nil && command != .plan && command != .stage)
    try reject(
      "--set-aside needs --restore",
      if: !install.directoriesToSetAside.isEmpty && install.dataChoice != .restore)
  }

  /// Throws a usage error with the message if the condition holds.
  private func reject(_ message: String, if isInvalid: Bool) throws(InstallerError) {
    if isInvalid { throw InstallerError(.usage, message) }
  }
}
