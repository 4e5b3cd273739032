internal import BootSimulation
internal import Diagnostics
internal import Host

/// Files with times of units: estimates, and boots that took place.
enum TimesFile {
  /// A record of every unit of a large host is far smaller.
  private static let limit = 16 << 20

  static func record(_ path: String) throws(CommandFailure) -> BootRecord {
    try read(path) { text throws(TimesError) in try TimesReader.record(text) }
  }

  static func estimates(_ path: String) throws(CommandFailure) -> StartEstimates {
    try read(path) { text throws(TimesError) in
      try TimesReader.isRecord(text) ? TimesReader.record(text).estimates : TimesReader.estimates(text)
    }
  }

  private static func read<Value>(
    _ path: String, _ parse: (String) throws(TimesError) -> Value
  ) throws(CommandFailure) -> Value {
    let bytes: [UInt8]
    do throws(HostError) {
      bytes = try HostFile.read(path, limit: limit)
    } catch {
      throw CommandFailure(status: error.isAbsence ? .usage : .environment, message: error.message, help: nil)
    }
    do throws(TimesError) {
      return try parse(String(decoding: bytes, as: UTF8.self))
    } catch {
      throw CommandFailure(
        status: .findings, message: "\(path):\(error.line): \(error.message)",
        help: """
          for --estimates, use lines such as `chainfire.service 10s`; for --recorded, use the output of \
          `systemctl show '*'`
          """
      )
    }
  }
}
