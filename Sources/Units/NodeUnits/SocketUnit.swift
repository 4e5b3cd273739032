import Diagnostics
import FleetModel
import SystemdUnits

extension Service {
  /// A unit for each port that systemd listens on. The program finds them by the ports' names, in `LISTEN_FDNAMES`.
  var socketFiles: [UnitFile] {
    ports.compactMap { port in
      guard let socket = port.socket else { return nil }
      let origin: Origin = socket.address.origin
      var (head, lines, install): (UnitLines, UnitLines, UnitLines) = (UnitLines(), UnitLines(), UnitLines())
      // Not the service's description, whose change would close the socket.
      head.addText("Description", "Port \(port.name.value) of \(name.value)", origin)
      lines.add(port.transport == .tcp ? "ListenStream" : "ListenDatagram", socket.address.value, origin)
      // Sockets start before the network has its addresses.
      if port.network != nil { lines.add("FreeBind", "yes", origin) }
      lines.add("FileDescriptorName", port.name.value.description, origin)
      lines.add("Service", unit, origin)
      install.add("WantedBy", "sockets.target", origin)
      return UnitFile(
        name: socket.unit, comments: [NodeUnits.comment],
        sections: [("Unit", head), ("Socket", lines), ("Install", install)].map {
          UnitFile.Section($0, $1.directives)
        })
    }
  }
}
