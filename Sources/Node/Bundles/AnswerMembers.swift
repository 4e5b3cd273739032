internal import Encodings

/// Members of the installer's answers. Installers of other versions leave some out, so none is required.
extension JSONValue {
  func text(_ key: String) -> String { self[key]?.text ?? "" }
  func number(_ key: String) -> Int { self[key]?.number ?? 0 }
  func texts(_ key: String) -> [String] { self[key]?.elements?.compactMap { $0.text } ?? [] }
}
