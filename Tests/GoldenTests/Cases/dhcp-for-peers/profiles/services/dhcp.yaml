service: dhcp
existing-unit: dnsmasq.service
ports:
  dhcp: {udp: 67, from: [peers]}
