"""The switch, routers and servers that a node's profile counts on. Read from the profiles, not from what imagegen wrote."""

import ipaddress
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from guest import CABLES

INTERNET = {4: "198.51.100.1", 6: "2001:db8:ffff::1"}
# In the other modes the switch does not know of the bond.
CHANNELS = {"802.3ad", "balance-rr", "balance-xor", "broadcast"}


class Attachment(NamedTuple):
    """A link's place in a network."""

    link: str
    network: dict[str, Any]
    addresses: list[str]

    @property
    def block(self) -> ipaddress.IPv4Network | ipaddress.IPv6Network:
        return ipaddress.ip_network(self.network["cidr"])

    @property
    def neighbour(self) -> str | None:
        return str(self.block[-3]) if self.block.num_addresses > 4 else None

    @property
    def routes(self) -> dict[str, str]:
        """Hosts elsewhere, each with the router that leads to it."""
        routes = {str(ipaddress.ip_network(block)[1]): router for block, router in self.network.get("routes", {}).items()}
        return routes | ({INTERNET[self.block.version]: self.network["gateway"]} if "gateway" in self.network else {})


class Site:
    def __init__(self, node: dict[str, Any], networks: dict[str, Any]) -> None:
        self.name: str = node["node"]
        self.links: dict[str, Any] = node.get("links", {"only": node})
        self.cards = [mac for link in self.links.values() for mac in link.get("bond", [link.get("mac")]) if mac]
        self.attachments = [
            Attachment(name, networks[network], [value] if isinstance(value, str) else value)
            for name, link in self.links.items()
            for network, value in link.get("addresses", {}).items()
        ]

    def interface(self, name: str) -> str:
        link = self.links[name]
        return f"eth{self.cards.index(link['mac'])}" if "mac" in link else name

    def far_end(self, name: str) -> str | None:
        """The interface of the switch that a link's frames arrive at."""
        link = self.links[name]
        if "bridge" in link:
            return self.far_end(link["bridge"][0]) if link["bridge"] else None
        return f"eth{self.cards.index(link['mac']) + CABLES}" if "mac" in link else name

    def switch(self) -> list[str]:
        """Lines for `ip -batch`."""
        lines = ["link set lo up"]
        for name, link in self.links.items():
            if "bond" in link:
                mode = link.get("mode")
                kind = f"bond mode {mode} miimon 100" if mode in CHANNELS else "bridge mcast_snooping 0"
                lines.append(f"link add name {name} type {kind}" + (" lacp_rate fast" if mode == "802.3ad" else ""))
                for port in (f"eth{self.cards.index(mac) + CABLES}" for mac in link["bond"]):
                    lines += [f"link set {port} mtu 9000 master {name}", f"link set {port} up"]
            elif "vlan" in link:
                lines.append(f"link add link {self.far_end(link['on'])} name {name} type vlan id {link['vlan']}")
            if "bridge" not in link:
                lines.append(f"link set dev {self.far_end(name)} mtu 9000 up")
        for one in self.attachments:
            if not (end := self.far_end(one.link)):
                continue
            for host in filter(None, [one.neighbour, *one.routes.values(), *one.routes, *one.network.get("dns", [])]):
                prefix = f"/{one.block.prefixlen}" if ipaddress.ip_address(host) in one.block else ""
                lines.append(f"address replace {host}{prefix} dev {end if prefix or host in one.routes.values() else 'lo'}")
            lines.append(f"route replace {one.block} dev {end}")
        return lines

    def servers(self) -> list[str]:
        """Lines for dnsmasq. Routers announce themselves everywhere: a node with fixed addresses must not mind."""
        lines = ["user=root", "pid-file=", "log-facility=/run/dnsmasq", "leasefile-ro", "no-resolv", "no-ping", "enable-ra"]
        lines += [f"host-record=far.example,{INTERNET[4]},{INTERNET[6]}", "ra-param=*,mtu:off,4,600"]
        for one in self.attachments:
            if "dhcp" in one.addresses:
                lines.append(f"dhcp-range={one.block[-20]},{one.block[-10]},1h")
                if one.block.version == 4:
                    lines.append(f"dhcp-option=option:router,{one.network['gateway']}")
            elif one.block.prefixlen == 64:
                lines.append(f"dhcp-range={one.block[0]},ra-only,1h")
        return lines


def read(path: Path) -> dict[str, Any]:
    # Every value stays a string: to YAML 1.1 the key `on` is a boolean.
    return dict(yaml.BaseLoader(path.read_text()).get_single_data())


def sites(fleet: Path) -> list[Site]:
    networks = read(fleet / "fleet.yaml")["networks"]
    return [Site(read(path), networks) for path in sorted(fleet.glob("nodes/*.yaml"))]
