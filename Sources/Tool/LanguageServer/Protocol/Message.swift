internal import DiagnosticRendering
internal import Encodings

/// Why a message gets no result.
struct Refusal: Error {
  /// The numbers of JSON-RPC 2.0 and of the Language Server Protocol.
  enum Kind: Int {
    case notJSON = -32700
    case invalidRequest = -32600
    case unknownMethod = -32601
    case invalidParameters = -32602
    case notInitialized = -32002
  }

  let kind: Kind
  let message: String
  /// Of the request, as far as it could be read.
  let id: JSONValue

  init(_ kind: Kind, _ message: String, id: JSONValue = .null) {
    self.kind = kind
    self.message = message
    self.id = id
  }

  /// A parameter is missing, or has the wrong type.
  static func needs(_ parameter: String) -> Refusal {
    Refusal(.invalidParameters, "the parameters need \(parameter)")
  }
}

/// A message of JSON-RPC 2.0.
enum Message {
  case request(id: JSONValue, method: String, parameters: JSONValue)
  case notification(method: String, parameters: JSONValue)
  case result(id: JSONValue, JSONValue)
  case refusal(Refusal)

  /// A request or a notification; `nil` for the editor's answer to a request, which nothing waits for.
  static func read(_ body: MessageStream.Body) throws(Refusal) -> Message? {
    let json: JSONValue
    switch body {
    case .tooLarge(let count):
      throw Refusal(
        .invalidRequest, "a message of \(count) bytes is over the limit of \(MessageStream.limits.bytes)")
    case .bytes(let bytes):
      do throws(JSONError) { json = try JSONReader.parse(bytes, limits: MessageStream.limits) } catch {
        throw Refusal(.notJSON, "a message is not valid JSON: \(error)")
      }
    }
    let id = json["id"]
    if json["method"] == nil, id != nil, json["result"] != nil || json["error"] != nil { return nil }
    guard id == nil || id?.number != nil || id?.text != nil else {
      throw Refusal(.invalidRequest, "the id of a request must be a whole number or a string")
    }
    guard json["jsonrpc"]?.text == "2.0", let method = json["method"]?.text else {
      throw Refusal(
        .invalidRequest, "a message must be an object with jsonrpc 2.0 and a method", id: id ?? .null)
    }
    let parameters = json["params"] ?? .null
    guard let id else { return .notification(method: method, parameters: parameters) }
    return .request(id: id, method: method, parameters: parameters)
  }

  var json: JSONValue {
    let version = JSONValue.string("2.0")
    switch self {
    case .request(let id, let method, let parameters):
      return .object(["jsonrpc": version, "id": id, "method": .string(method), "params": parameters])
    case .notification(let method, let parameters):
      return .object(["jsonrpc": version, "method": .string(method), "params": parameters])
    case .result(let id, let value): return .object(["jsonrpc": version, "id": id, "result": value])
    case .refusal(let refusal):
      let error = JSONValue.object([
        "code": .integer(refusal.kind.rawValue), "message": .string(refusal.message),
      ])
      return .object(["jsonrpc": version, "id": refusal.id, "error": error])
    }
  }

  /// A line for the editor's log.
  static func log(_ text: String) -> Message {
    .notification(
      method: "window/logMessage",
      parameters: .object(["type": .integer(3), "message": .string(DiagnosticRenderer.harmless(text))]))
  }

  /// An error that the editor shows to its user.
  static func alert(_ text: String) -> Message {
    .notification(
      method: "window/showMessage",
      parameters: .object(["type": .integer(1), "message": .string("imagegen: " + text)]))
  }
}
