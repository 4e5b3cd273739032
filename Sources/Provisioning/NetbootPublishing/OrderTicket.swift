package import Diagnostics
internal import Encodings
internal import Host
package import NetbootEmission

/// What an order is known by before it is given. Whoever keeps it can end the order even if the root's answer is lost.
package struct OrderTicket: Sendable {
  /// One that no machine ever had: what a disk holds of former ones is different.
  package let nonce: String
  /// The root refuses the order if the machine's has changed.
  let standing: String

  package init(for machine: BootMachine) throws(CommandFailure) {
    standing = machine.standing
    do throws(HostError) { nonce = Hexadecimal.text(try HostRandom.bytes(16)) } catch {
      throw .environment(error)
    }
  }
}
