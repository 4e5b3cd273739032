extension ValueReading {
  /// A unit of time, as its length in nanoseconds.
  enum TimeUnit: Int64 {
    case nanosecond = 1
    case microsecond = 1000
    case second = 1_000_000_000
  }

  /// Parses a time span such as `90`, `1min 30s`, `1.5h` or `infinity` into seconds (systemd.time(7)).
  public static func seconds(_ text: String) -> Double? {
    timeSpan(text[...]).map { $0 == .max ? .infinity : Double($0) / 1e6 }
  }

  /// Parses a time span into multiples of a resolution. The result for `infinity` is `UInt64.max`.
  ///
  /// - Parameters:
  ///   - text: The time span.
  ///   - defaultUnit: What a number without a unit counts.
  ///   - resolution: The smallest unit that the span may use.
  static func timeSpan(
    _ text: Substring, defaultUnit: TimeUnit = .second, resolution: TimeUnit = .microsecond
  ) -> UInt64? {
    var rest = text.utf8.drop(while: \.isBlank)
    if rest.starts(with: "infinity".utf8) { return rest.dropFirst(8).allSatisfy(\.isBlank) ? .max : nil }
    var total: Int128 = 0
    repeat {
      guard let number = DecimalNumber(removingFrom: &rest), !number.endsWithPoint else { return nil }
      let isSeparated = rest.first?.isBlank ?? true
      rest = rest.drop(while: \.isBlank)
      let name = rest.prefix { $0.isLetter || $0 >= 0x80 }
      // Without a unit or a space, nothing shows where the next number starts, as in `5.5.5`.
      guard isSeparated || !name.isEmpty,
        let unit = name.isEmpty ? defaultUnit.rawValue : nanoseconds(inUnit: String(Substring(name))),
        unit >= resolution.rawValue
      else { return nil }
      let factor = Int128(unit / resolution.rawValue)
      guard number.whole <= Int64.max, Int128(number.whole) < Int128(UInt64.max) / factor else { return nil }
      total += number.multiplied(by: factor)
      rest = rest[name.endIndex...].drop(while: \.isBlank)
    } while !rest.isEmpty
    return total < UInt64.max ? UInt64(total) : nil
  }

  private static func nanoseconds(inUnit name: String) -> Int64? {
    let second = TimeUnit.second.rawValue
    switch name {
    case "s", "sec", "second", "seconds": return second
    case "min", "m", "minute", "minutes": return 60 * second
    case "ms", "msec": return 1_000_000
    case "h", "hr", "hour", "hours": return 3600 * second
    case "d", "day", "days": return 86_400 * second
    case "w", "week", "weeks": return 604_800 * second
    case "M", "month", "months": return 2_629_800 * second
    case "y", "year", "years": return 31_557_600 * second
    case "us", "usec", "µs", "μs": return 1000
    case "ns", "nsec": return 1
    default: return nil
    }
  }
}
