internal import Power

extension BMCPinning {
  /// Trusts the given keys of BMCs, and asks about other keys at a terminal. `--yes` never accepts a key.
  ///
  /// - Parameter repeatedCommand: The running command without its pins, for messages to offer.
  init(pins: [BMCPin], consent: ConsentOptions, repeatedCommand: String) {
    let isInteractive = consent.isInteractive
    self.init(given: pins, isStored: !consent.isDryRun, again: repeatedCommand) { listing in
      isInteractive && Console.agrees(listing + "\nPin them?")
    }
  }
}
