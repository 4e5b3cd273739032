internal import FleetModel

/// The names and addresses for which a node's certificates are valid.
struct CertificateNames {
  let hostNames: [String]
  let addresses: [IPAddress]
}
