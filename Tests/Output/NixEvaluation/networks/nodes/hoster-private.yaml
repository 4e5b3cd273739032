# A second card for a private network with a small MTU.
node: hoster-private
roles: [server]
links:
  public: {mac: "52:54:00:31:08:01", addresses: {routed: dhcp}}
  inner: {mac: "52:54:00:31:08:02", addresses: {private: 10.50.0.38}}
