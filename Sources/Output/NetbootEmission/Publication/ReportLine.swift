internal import Encodings

/// A request that is a report: `GET /report/NODE/WHAT?KEY=VALUE&…`.
struct ReportLine {
  let node: String
  let what: String
  private let values: [Substring]
  /// What the server wrote before the request.
  private let head: Substring

  /// Seconds since 1970, from the common log format: `[24/Dec/2026:22:19:19 +0100]`.
  var time: Int? {
    let parts = head.drop { $0 != "[" }.dropFirst().prefix { $0 != "]" }.split { "/: ".contains($0) }
    let numbers = parts.compactMap { Int16($0).map(Int.init) }
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    guard parts.count == 7, numbers.count == 6, let month = months.firstIndex(of: parts[1]) else {
      return nil
    }
    let days = CalendarDate(year: numbers[1], month: month + 1, day: numbers[0]).daysSince1970
    return ((days * 24 + numbers[2] - numbers[5] / 100) * 60 + numbers[3] - numbers[5] % 100) * 60
      + numbers[4]
  }

  subscript(key: String) -> String? {
    values.first { $0.hasPrefix(key + "=") }.map { String($0.dropFirst(key.utf8.count + 1)) }
  }

  static func all(in log: String) -> [ReportLine] { log.split(separator: "\n").compactMap(ReportLine.init) }

  private init?(_ line: Substring) {
    guard let start = line.firstRange(of: "GET /report/")?.upperBound else { return nil }
    let words = line[start...].prefix { $0 != " " && $0 != "\"" }.split(separator: "?", maxSplits: 1)
    let path = (words.first ?? "").split(separator: "/", omittingEmptySubsequences: false)
    guard path.count == 2, words.count == 2 else { return nil }
    (node, what) = (String(path[0]), String(path[1]))
    head = line[..<start]
    values = words[1].split(separator: "&")
  }
}
