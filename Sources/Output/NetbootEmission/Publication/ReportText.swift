internal import Encodings

/// What a machine has reported, for people. Nothing in it means anything to a terminal.
public enum ReportText {
  /// - Parameter request: `NODE/WHAT?KEY=VALUE&…`.
  public static func summary(of request: String) -> String {
    guard let line = ReportLine.all(in: "GET /report/" + request).first else { return sentence(request) }
    switch line.what {
    case "fit" where line.node == "unknown": return "has no profile; `imagegen boot list` shows its hardware"
    case "fit" where line["fit"] == "yes": return "matches its profile"
    case "fit": return "does not match its profile: " + sentence(line["reason"] ?? "")
    case "left": return "restarts to install"
    case "claimed": return "has claimed its disks"
    case "stage": return "installation: " + sentence(line["stage"] ?? "")
    case "installed": return "is installed"
    default: return sentence(request)
    }
  }

  /// Reads what `imagegen-quote` has written.
  static func sentence(_ value: String) -> String {
    let spaced: String = value.replacing("+", with: " ")
    return PercentEncoding.decode(spaced[...]).filter(isPrintable)
  }

  static func isPrintable(_ character: Character) -> Bool { (32...126).contains(character.asciiValue ?? 0) }
}
