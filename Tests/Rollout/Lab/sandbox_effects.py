"""A probe in the running unit sees each sandbox exception and each path in `writes`, or `check` says why it cannot."""

import re
from typing import NamedTuple

from lab import ROOT
from probed_fleet import ProbedCase, following, probing, with_errors

USERS = {"dynamic": {}, "static": {"user": "shared"}}
CANCELLED = "PR170"


class Case(NamedTuple):
    exceptions: dict
    attempt: str
    result: str = "True"
    preset: str = "network-daemon"

    def service(self, excepted=True, **keys):
        exceptions = {key: {"value": value, "reason": "test"} for key, value in self.exceptions.items()}
        return probing(self.attempt, sandbox={"preset": self.preset, "except": exceptions if excepted else {}}, **keys)


def capability(name, attempt=None):
    return Case({"AmbientCapabilities+": name}, attempt or f"capable {name}")


EXCEPTIONS = [
    Case({"AmbientCapabilities": "CAP_KILL"}, "capable CAP_KILL"),
    Case({"AmbientCapabilities-": "CAP_NET_RAW"}, "socket AF_PACKET", "EPERM", "network-controller"),
    Case({"AmbientCapabilities-": "CAP_NET_ADMIN"}, "capable CAP_NET_ADMIN", "False", "virtual-machine-manager"),
    Case({"CapabilityBoundingSet": "CAP_KILL"}, "bounded CAP_KILL"),
    Case({"CapabilityBoundingSet+": "CAP_KILL"}, "bounded CAP_KILL"),
    Case({"CapabilityBoundingSet-": "CAP_KILL"}, "bounded CAP_KILL", "False", "none"),
    Case({"Delegate": "yes"}, "cgroup"),
    Case({"DeviceAllow+": "/dev/probed rw"}, "open /dev/probed"),
    Case({"LockPersonality": "no"}, "personality"),
    Case({"MemoryDenyWriteExecute": "no"}, "generate-code"),
    Case({"NoNewPrivileges": "no"}, "new-privileges"),
    Case({"NoNewPrivileges": "no"}, "new-privileges", preset="application"),
    Case({"PrivateDevices": "no"}, "exists /dev/probed"),
    Case({"PrivateMounts": "no"}, "namespace mnt"),
    Case({"PrivateTmp": "no"}, "exists /tmp/on-host"),
    Case({"PrivateTmp": []}, "exists /tmp/on-host"),
    Case({"PrivateUsers": "no"}, "namespace user"),
    Case({"ProtectClock": "no"}, "clock"),
    Case({"ProtectControlGroups": "no", "Delegate": "yes"}, "make-cgroup"),
    Case({"ProtectHome": "no"}, "write /home/open"),
    Case({"ProtectHome": "read-only"}, "exists /home/open"),
    Case({"ProtectHostname": "no"}, "namespace uts"),
    Case({"ProtectKernelLogs": "no"}, "no-mount /proc/kmsg"),
    Case({"ProtectKernelModules": "no"}, "exists /usr/lib/modules/on-host"),
    Case({"ProtectKernelTunables": "no"}, "no-mount /proc/fs"),
    Case({"ProtectProc": "default"}, "exists /proc/1"),
    Case({"ProtectSystem": "no"}, "write /srv/open"),
    Case({"ProtectSystem": "yes"}, "write /srv/open"),
    Case({"ReadOnlyPaths+": "/run"}, "write /run/open", "EROFS"),
    Case({"RestrictAddressFamilies+": "AF_PACKET"}, "socket AF_PACKET", "EPERM"),
    Case({"RestrictAddressFamilies-": "AF_NETLINK"}, "socket AF_NETLINK", "EAFNOSUPPORT"),
    Case({"RestrictAddressFamilies-": "AF_NETLINK"}, "socket AF_NETLINK", "EAFNOSUPPORT", "none"),
    Case({"RestrictAddressFamilies=": "AF_UNIX"}, "socket AF_INET", "EAFNOSUPPORT"),
    Case({"RestrictNamespaces": "no"}, "unshare", preset="application"),
    Case({"RestrictNamespaces+": "user"}, "unshare", preset="application"),
    Case({"RestrictRealtime": "no"}, "realtime"),
    Case({"RestrictSUIDSGID": "no"}, "setuid-file"),
    Case({"SupplementaryGroups+": "audio"}, "group audio", preset="application"),
    Case({"SupplementaryGroups-": "kvm"}, "group kvm", "False", "virtual-machine-manager"),
    Case({"SystemCallArchitectures+": "x86"}, "i386"),
    Case({"SystemCallErrorNumber": "EACCES"}, "chown", "EACCES"),
    Case({"SystemCallErrorNumber": "kill"}, "chown", "killed"),
    Case({"SystemCallFilter+": "@chown"}, "chown"),
    Case({"SystemCallFilter+": "@clock"}, "clock"),
    Case({"SystemCallFilter+": "~@chown"}, "chown", "EPERM", "application"),
    Case({"SystemCallFilter-": "@chown"}, "chown", "EPERM", "application"),
    Case({"SystemCallFilter-": "~@privileged"}, "chown"),
    Case({"SystemCallFilter=": "@system-service"}, "chown"),
    Case({"UMask": "0022"}, "umask", "0022"),
    capability("CAP_CHOWN", "give-away"), capability("CAP_MKNOD"), capability("CAP_NET_RAW", "socket AF_PACKET"),
    capability("CAP_SETGID", "set-group"), capability("CAP_SETUID", "set-user"), capability("CAP_SYS_CHROOT", "chroot"),
    capability("CAP_SYS_NICE", "nice"), capability("CAP_SYS_NICE", "realtime"), capability("CAP_SYS_TIME", "clock"),
    capability("CAP_SYS_TIME"), capability("CAP_SYS_MODULE"), capability("CAP_SYS_RAWIO"), capability("CAP_SYSLOG"),
    capability("CAP_WAKE_ALARM"), capability("cap_net_admin", "capable CAP_NET_ADMIN"),
]
# These have only to load. No preset sets them, except for DevicePolicy, whose BPF program a lab host may not install.
# Tests/VM/host-privileges probes that filter.
LOADED = {
    "AppArmorProfile": "probed", "BindPaths": "/srv/open:/mnt", "BindReadOnlyPaths": "/srv/open", "ExecPaths": "/usr",
    "DevicePolicy": "strict",
    "IPAddressAllow": "localhost", "IPAddressDeny": "any", "IPCNamespacePath": "/proc/1/ns/ipc", "IPEgressFilterPath": "/sys/fs/bpf/out",
    "IPIngressFilterPath": "/sys/fs/bpf/in", "InaccessiblePaths": "/srv", "KeyringMode": "private", "MountAPIVFS": "yes",
    "MountFlags": "slave", "NetworkNamespacePath": "/proc/1/ns/net", "NoExecPaths": "/srv", "NotifyAccess": "all", "PrivateIPC": "yes",
    "PrivateNetwork": "yes", "ProcSubset": "pid", "ReadOnlyPaths": "/srv", "ReadWritePaths": "/srv/open", "RestrictFileSystems": "ext4",
    "RestrictNetworkInterfaces": "lo", "RootDirectory": "/", "RootImage": "/srv/image.raw", "SELinuxContext": "a:b:c:s0",
    "SecureBits": "keep-caps", "SmackProcessLabel": "probed", "SocketBindAllow": "tcp:8000", "SocketBindDeny": "any",
    "SystemCallLog": "@chown", "TemporaryFileSystem": "/mnt",
}
WRITTEN = ["/srv/open", "/etc/open", "/usr/local/open", "/var/log/open", "/run/open", "/home/open", "/run/user/open", "/tmp/open",
           "/var/tmp/open", "/dev/shm/open", "/dev/open", "/tmp", "/home"]


class Sandboxes(ProbedCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        directories = " ".join([*WRITTEN, "/usr/lib/modules"])
        cls.lab.on("node01", f"""set -e; for d in {directories}; do mkdir -p $d; chmod 1777 $d; touch $d/on-host; done
            touch /dev/probed; mount --bind /dev/zero /dev/probed; groupadd -f kvm; readlink /proc/1/ns/* >/etc/host-namespaces""")

    def judge(self, services, expected):
        """Each service either gets its result, or `check` refuses it and its advice leads to the result."""
        findings, cures = self.declare(services), {}
        for name, service in services.items():
            for finding in [finding for finding in findings[name] if finding["code"] == CANCELLED][:1]:
                cures[name + "-cured"] = self.cure(service, finding)
        self.assertTrue(cures)
        self.assertEqual({name + "-cured" for name in with_errors(findings)}, set(cures))
        accepted = {name: service for name, service in services.items() if name + "-cured" not in cures}
        _, results = self.observe(accepted)
        self.assertFalse([(accepted[name], result) for name, result in results.items() if result != expected[name]])
        for _ in range(2):
            for name, found in self.declare(cures).items():
                for finding in [finding for finding in found if finding["code"] == CANCELLED][:1]:
                    cures[name] = self.cure(cures[name], finding)
        _, results = self.observe(cures)
        self.assertFalse([(cures[name], result) for name, result in results.items() if result != expected[name.removesuffix("-cured")]])

    @staticmethod
    def cure(service, finding):
        if "write `AmbientCapabilities+:`" in finding["help"]:
            return service | {"sandbox": {"except": {"AmbientCapabilities+": service["sandbox"]["except"]["AmbientCapabilities"]}}}
        return following(finding["help"], service)

    def test_an_exception_takes_effect_or_is_reported(self):
        cases = {f"case{number}-{kind}": (case, user) for number, case in enumerate(EXCEPTIONS) for kind, user in USERS.items()}
        _, results = self.observe({f"plain{number}": case.service(excepted=False, user="shared") for number, case in enumerate(EXCEPTIONS)})
        self.assertEqual([case for number, case in enumerate(EXCEPTIONS) if results[f"plain{number}"] == case.result], [],
                         "the probe must not succeed without the exception")
        self.judge({name: case.service(**user) for name, (case, user) in cases.items()},
                   {name: case.result for name, (case, _) in cases.items()})

    def test_a_path_in_writes_is_the_hosts_and_writable_or_is_reported(self):
        full = {"ProtectSystem": {"value": "full", "reason": "test"}, "ProtectHome": {"value": "read-only", "reason": "test"}}
        forms = {"static": {"user": "shared"}, "dynamic": {}, "full": {"user": "shared", "sandbox": {"except": full}}}
        services = {f"path{number}-{form}": probing(f"write {path}", writes=[path], **keys)
                    for number, path in enumerate(WRITTEN) for form, keys in forms.items()}
        self.judge(services, dict.fromkeys(services, "True"))

    def test_shared_memory_outlives_a_service_only_with_a_user(self):
        case = Case({"RemoveIPC": "no"}, "share-memory")
        services = {"removes": case.service(excepted=False, user="removes"), "keeps": case.service(user="keeps")}
        findings = self.declare(services | {"dynamic": case.service()})
        self.assertEqual({name: found[0]["code"] for name, found in findings.items()}, {"dynamic": CANCELLED})
        self.observe(services)
        self.assertEqual(self.on("systemctl stop removes keeps; ls /dev/shm | grep -xE 'removes|keeps'"), "keeps")

    def test_root_gets_a_capability_from_either_list_and_may_gain_privileges(self):
        cases = {key.lower(): Case({f"{key}+": "CAP_CHOWN"}, "give-away") for key in ("AmbientCapabilities", "CapabilityBoundingSet")}
        cases["gains"] = Case({"NoNewPrivileges": "no"}, "new-privileges")
        findings, results = self.observe({name: case.service(user="root") for name, case in cases.items()})
        self.assertEqual((dict(findings), results), ({}, dict.fromkeys(cases, "True")))

    def test_a_plain_list_is_reported_and_the_advice_keeps_the_preset(self):
        cases = {"calls": Case({"SystemCallFilter": "@chown"}, "chown"),
                 "families": Case({"RestrictAddressFamilies": "AF_PACKET"}, "socket AF_INET"),
                 "weaker": Case({"SystemCallFilter": "~@mount"}, "chown", "EPERM")}
        findings = self.declare({name: case.service() for name, case in cases.items()})
        advised = {}
        for name, case in cases.items():
            [help_line] = [finding["help"] for finding in findings[name] if finding["code"] == "PR088"]
            key = re.search(r"`(\w+\+):`", help_line)[1]
            advised[name] = case._replace(exceptions={key: case.exceptions[key[:-1]]}).service()
        findings, results = self.observe(advised)
        self.assertEqual((dict(findings), results), ({}, {name: case.result for name, case in cases.items()}))

    def test_no_sandbox_needs_a_user(self):
        service = probing("write /tmp", sandbox={"preset": "none"})
        [finding] = self.declare({"bare": service})["bare"]
        findings, results = self.observe({"cured": following(finding["help"], service)})
        self.assertEqual((list(findings), results), ([], {"cured": "True"}))

    def test_every_other_directive_loads(self):
        source = (ROOT / "Sources/Units/Hardening/SandboxDirectives.swift").read_text().split('"""')[1]
        probed = {key.rstrip("+-=") for case in EXCEPTIONS for key in case.exceptions} | {"RemoveIPC"}
        self.assertEqual(set(source.split()), probed | set(LOADED))
        self.declare({f"load{number}-{kind}": Case({key: value}, "home").service(**user)
                      for number, (key, value) in enumerate(LOADED.items()) for kind, user in USERS.items()})
        self.assertEqual(self.verify_written_units(), [])
        self.assert_both_lints_agree()

    def test_home_is_the_state(self):
        services = {"dynamic": probing("home"), "static": probing("home", user="static"), "as-root": probing("home", user="root"),
                    "own": probing("home", environment={"HOME": "/srv"}), "many": probing("home", instances=["one"]),
                    "housed": probing("home", user="housed", **{"working-directory": "/srv/open"})}
        _, homes = self.observe(services)
        self.assertEqual(homes, {"dynamic": "/var/lib/dynamic", "static": "/var/lib/static", "as-root": "/root", "own": "/srv",
                                 "many": "/var/lib/many/one", "housed": "/srv/open"})

    def test_state_is_executable_except_in_the_strictest_preset(self):
        _, results = self.observe({f"run-{preset}-{kind}": probing("execute", sandbox={"preset": preset}, **user)
                                   for preset in ("network-daemon", "application", "none") for kind, user in USERS.items()})
        refused = [name for name, result in results.items() if result != "True"]
        self.assertEqual(refused, ["run-network-daemon-dynamic"] if self.debian == "13" else [])

    def test_a_program_in_the_state_is_reported_and_both_cures_work(self):
        services = {name: probing("umask") for name in ("with-user", "with-exception")}
        for name, service in services.items():
            self.on(f"install -D /usr/bin/env /var/lib/private/{name}/env && chmod 700 /var/lib/private && ln -s private/{name} /var/lib/")
            service["program"]["env"] = {"path": f"/var/lib/{name}/env"}
            service["command"].insert(0, {"program": "env"})
        findings = self.declare(services)
        self.assertEqual([found["code"] for name in services for found in findings[name]], ["PR172"] * 2 if self.debian == "13" else [])
        for alternative, name in enumerate(services):
            for finding in findings[name]:
                services[name] = following(finding["help"].split(", or ")[alternative], services[name])
        findings, results = self.observe(services)
        self.assertEqual((dict(findings), set(results.values())), ({}, {"0077"}))


class Debian12(Sandboxes):
    debian = "12"


class Home(ProbedCase):
    offered = ("qbittorrent-nox",)

    def test_a_program_that_needs_a_home_starts(self):
        service = {"packages": ["qbittorrent-nox"], "program": {"client": {"path": "/usr/bin/qbittorrent-nox"}},
                   "command": [{"program": "client"}, "--webui-port=8080"], "user": "torrent", "state": {"data": "1GiB"},
                   "ports": {"web": {"tcp": 8080, "from": ["peers"]}}, "sandbox": {"preset": "application"},
                   "health": {"ready": {"tcp": "web"}}}
        self.declare({"torrent": service})
        self.deploy()
        self.assertIn(".config", self.on("ls -A /var/lib/torrent").split())
