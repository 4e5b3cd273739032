public import Encodings

extension InstallerStatus {
  /// A program that other machines can connect to.
  public struct Listener: Hashable, Sendable {
    public let transport: String
    public let port: Int
    /// The unit of the program, or `nil` if it has none or is the kernel.
    public let unit: String?

    public init(transport: String, port: Int, unit: String?) {
      self.transport = transport
      self.port = port
      self.unit = unit
    }

    init(_ json: JSONValue) {
      self.init(transport: json.text("transport"), port: json.number("port"), unit: json["unit"]?.text)
    }

    public var json: JSONValue {
      .object(["transport": .string(transport), "port": .integer(port), "unit": unit.map { .string($0) }])
    }

    /// The port and its unit, such as `tcp 9094 (prometheus-alertmanager.service)`.
    public var text: String { "\(transport) \(port)" + (unit.map { " (\($0))" } ?? "") }
  }
}
