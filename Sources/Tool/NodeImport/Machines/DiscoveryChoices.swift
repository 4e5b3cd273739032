public import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission

/// What the operator decides for discovered machines. Names and addresses are handed out in order, each once.
public struct DiscoveryChoices {
  private var pattern: (start: String, digits: Int, end: String)?
  private var number: Int = 0
  private var addresses: ClosedRange<UInt32>.Iterator?
  /// About the size of the system disk.
  let disk: ByteCount?

  public init(name: String?, addresses range: String?, disk size: String?) throws(CommandFailure) {
    disk = size.flatMap { ByteCount($0) }
    if let size, disk == nil {
      throw .usage("--disk \(shellWord(size)) is not a size", help: "write it with its unit, such as 480GB")
    }
    if let range {
      guard case .addresses(let all)? = DiscoveryRange(range) else {
        throw .usage(
          "--addresses \(shellWord(range)) is not a range of IPv4 addresses",
          help: "write the first and the last, such as 192.168.100.11-192.168.100.50")
      }
      addresses = all.makeIterator()
    }
    guard let name else { return }
    let start: Substring = name.prefix { $0 != "%" }
    let rest: Substring = name.dropFirst(start.count)
    for (digits, form) in zip(1..., ["%d"] + (2...9).map { "%0\($0)d" }) where rest.hasPrefix(form) {
      pattern = (String(start), digits, String(rest.dropFirst(form.count)))
    }
    guard self.name(99_999) != nil else {
      throw .usage(
        "--name \(shellWord(name)) does not give names of nodes",
        help: "write lower-case letters, digits and hyphens with one %d or %02d, such as 'r1-%02d'")
    }
  }

  var makesNodes: Bool { pattern != nil }

  private func name(_ number: Int) -> Name? {
    pattern.flatMap {
      let zeros: String = String(repeating: "0", count: max(0, $0.digits - String(number).count))
      return Name("\($0.start)\(zeros)\(number)\($0.end)")
    }
  }

  /// `nil` without `--name`.
  mutating func nextName(where isFree: (Name) -> Bool) -> Name? {
    repeat { number += 1 } while name(number).map(isFree) == false
    return name(number)
  }

  /// `nil` without `--addresses`.
  mutating func nextAddress(for node: Name, where isFree: (IPAddress) -> Bool) throws(CommandFailure)
    -> IPAddress?
  {
    guard addresses != nil else { return nil }
    while let next = addresses?.next() {
      if isFree(.v4(next)) { return .v4(next) }
    }
    throw CommandFailure(
      status: .findings, message: "--addresses has no free address left for \(node)",
      help: "give a larger range, outside that of `publish --discover`")
  }
}
