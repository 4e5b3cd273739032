# A private VLAN on the public card.
node: hoster-switch
roles: [server]
links:
  public: {mac: "52:54:00:31:09:01", addresses: {routed: 203.0.113.72}}
  inner: {vlan: 4000, on: public, addresses: {private: 10.50.0.39}}
