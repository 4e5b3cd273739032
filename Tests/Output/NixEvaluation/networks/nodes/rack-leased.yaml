# A bond that asks for its addresses.
node: rack-leased
roles: [server]
links:
  bond0: {bond: ["52:54:00:31:13:01", "52:54:00:31:13:02"], addresses: {lan: dhcp, six: slaac}}
