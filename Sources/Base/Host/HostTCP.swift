internal import CHost

/// TCP connections, in the network that this process is in.
public enum HostTCP {
  /// An address and a port.
  public struct Place: Hashable, Sendable {
    /// IPv4 or IPv6, as text.
    public let address: String
    /// The port.
    public let port: UInt16

    /// Names a place.
    public init(address: String, port: UInt16) { (self.address, self.port) = (address, port) }
  }

  /// Those of the places that take a connection within the time. All are asked at once.
  public static func answering(_ places: [Place], within milliseconds: Int) async -> [Place] {
    let sockets: [Int32] = places.map { unsafe linux_begin_connection($0.address, $0.port) }
    defer { for socket in sockets where socket >= 0 { linux_close(socket) } }
    try? await Task.sleep(for: .milliseconds(milliseconds))
    return zip(places, sockets).filter { linux_is_connected($1) }.map(\.0)
  }

  /// Sends a request, and reads the answer until the other side closes. An empty request only connects.
  ///
  /// - Parameter limits: Milliseconds for the connection, and for all.
  /// - Returns: The beginning of the answer; `nil` if the connection fails, or if time is up.
  public static func exchange(_ request: [UInt8], with place: Place, limits: (connection: Int, all: Int))
    async
    -> [UInt8]?
  {
    let (socket, start): (Int32, Int) = (
      unsafe linux_begin_connection(place.address, place.port), HostClock.milliseconds
    )
    guard socket >= 0 else { return nil }
    defer { linux_close(socket) }
    var (isSent, answer, buffer): (Bool, [UInt8], [UInt8]) = (
      false, [], [UInt8](repeating: 0, count: 16 << 10)
    )
    while HostClock.milliseconds - start < (isSent ? limits.all : limits.connection), !Task.isCancelled {
      if !isSent, linux_is_connected(socket) {
        guard !request.isEmpty else { return [] }
        guard unsafe linux_write(socket, request, request.count) == request.count else { return nil }
        isSent = true
      }
      let count: Int = unsafe linux_read(socket, &buffer, buffer.count)
      guard count > 0 || count == -Int(linux_EAGAIN) else { return count == 0 && isSent ? answer : nil }
      if count < 0 {
        try? await Task.sleep(for: .milliseconds(5))
      } else if answer.count < buffer.count {
        answer += buffer.prefix(count)
      }
    }
    return nil
  }

  /// The descriptor of a socket that listens on 127.0.0.1. A program that replaces this one inherits it, also in another
  /// network.
  public static func listen(on port: UInt16) throws(HostError) -> Int32 {
    try HostError.check("listen on", "127.0.0.1:\(port)", linux_listen(port))
  }

  /// Passes each connection of a listening socket on; returns only where that fails.
  public static func relay(from listener: Int32, to place: Place) -> HostError {
    let result: Int32 = unsafe linux_relay(listener, place.address, place.port)
    return HostError(operation: "take connections for", path: place.address, errno: -result)
  }
}
