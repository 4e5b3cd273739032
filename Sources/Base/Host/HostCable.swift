internal import CHost

/// Networks of this process's own.
public enum HostNetwork {
  /// Whether this process may do what root does, be it in a namespace alone (user_namespaces(7)).
  public static var isRoot: Bool { linux_user() == 0 }

  /// Gives this thread, and every program that it starts from here on, a network with nothing in it. What was opened
  /// before stays where it was opened.
  public static func leave() throws(HostError) {
    _ = try HostError.check("create", "a network namespace", linux_own_network())
  }

  /// Lets the kernel send whole frames by a virtual card: with checksums, and no longer than its MTU.
  public static func finishFrames(of card: String) throws(HostError) {
    _ = unsafe try card.check("set up interface") { unsafe linux_finish_frames($0) }
  }

  /// Holds each packet that is routed to a TUN device back for a time, until the device is deleted.
  public static func delayPackets(of device: String, milliseconds: Int) throws(HostError) {
    _ = unsafe try device.check("use interface") {
      unsafe linux_delay_packets($0, Int32(clamping: milliseconds))
    }
  }
}

/// A cable between a card of this host and a network of QEMU's: a multicast group, to which each frame is sent as a
/// datagram (qemu(1), `-netdev socket,mcast=`). Unplugged and closed when this value ends.
public struct HostCable: ~Copyable {
  private var cable: linux_cable

  /// Joins the group, in the network that this thread is in now.
  ///
  /// - Parameter local: The host's address that the group is joined on; with 127.0.0.1 nothing leaves this host.
  public init(group: String, port: UInt16, local: String) throws(HostError) {
    var cable = linux_cable()
    let result = unsafe try group.call("join the multicast group", and: local) { group, local in
      unsafe linux_cable_open(&cable, group, port, local)
    }
    if result < 0 { unsafe linux_cable_close(&cable) }
    _ = try HostError.check("join the multicast group", group, result)
    self.cable = cable
  }

  deinit {
    var cable = cable
    unsafe linux_cable_close(&cable)
  }

  /// Plugs the cable into a card of the network that this thread is in now.
  public mutating func plug(into card: String) throws(HostError) {
    _ = unsafe try card.check("use interface") { unsafe linux_cable_plug(&cable, $0) }
  }

  /// What is to be closed by whoever takes it.
  consuming func taken() -> linux_cable {
    let cable = cable
    discard self
    return cable
  }
}
