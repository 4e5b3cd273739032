"""The advice of `deploy` after a failed start, applied literally to real programs."""

import re

import yaml
from hosts import DEBIAN
from sandbox_case import ZOOKEEPER, SandboxCase, advised_keys, python_service, shell_service

UNBOUND = """
packages: [unbound]
replaces: [unbound]
program: {unbound: {path: /usr/sbin/unbound}}
command: [{program: unbound}, -d, -p, -c, {file: conf}]
start: {type: notify, timeout: 40s}
ports: {dns: {udp: 53, from: [clients]}}
files:
  conf:
    text: |
      server:
        interface: 0.0.0.0
        access-control: 0.0.0.0/0 allow
        local-data: "a.test. A 10.0.0.1"
health: {ready: {dns: dns, name: a.test, answer: 10.0.0.1}}
sandbox: {preset: application}
"""
CADDY = """
packages: [caddy]
replaces: [caddy]
program: {caddy: {path: /usr/bin/caddy}}
command: [{program: caddy}, run, --config, {file: conf}, --adapter, caddyfile]
start: {type: notify, timeout: 40s}
ports: {http: {tcp: 80, from: [clients]}, https: {tcp: 443, from: [clients]}}
state: {data: 1GiB}
files:
  conf:
    text: |
      localhost {
        tls internal
        respond ok
      }
      :80 {
        respond ok
      }
health: {ready: {http: http}}
"""
APPLICATION = {"preset": "application"}
CHANGE_OF_USER = "os.setgid(65534)\nos.setuid(65534)"


def exception(key: str, value: str) -> dict:
    return {"except": {key: {"value": value, "reason": "a test: with `marks`, and \"quotes\""}}}


def checked_call(function: str, arguments: str, name: str = "") -> str:
    """Returns Python code that calls the C library, and exits as a C program would if that is not permitted."""
    return (f"import ctypes\nif ctypes.CDLL(None, use_errno=True).{function}({arguments}) < 0 and ctypes.get_errno() == 1:\n"
            f"    raise SystemExit('{name or function}: Operation not permitted')")


class AdviceCase(SandboxCase):
    def fail_to_start(self, name: str, service: dict) -> str:
        self.describe({name: service})
        return self.deploy(status=1)

    def assert_cured(self, name: str, service: dict, *expected: str) -> str:
        """Checks that the advice has these words, and that the service runs once its YAML is pasted."""
        output = self.fail_to_start(name, service)
        keys = advised_keys(output[output.rindex("help: "):])
        for words in expected:
            self.assertIn(words, keys, output)
        self.paste({name: keys})
        self.deploy()
        return output


class Daemons(AdviceCase):
    def test_check_and_deploy_both_give_java_the_preset_application(self):
        self.describe({"zk": yaml.safe_load(ZOOKEEPER)})
        self.assertEqual(advised_keys(self.imagegen("check")), "sandbox: {preset: application}")
        self.assert_cured("zk", yaml.safe_load(ZOOKEEPER), "sandbox: {preset: application}")

    def test_unbound_is_told_not_to_change_its_user(self):
        service = yaml.safe_load(UNBOUND)
        output = self.fail_to_start("dns", service)
        self.assertIn("tries to change its user, but the unit has done so already", output)
        self.assertIn('`username: ""` under `server:`', output)
        self.assertNotIn("SystemCallFilter", output)
        service["files"]["conf"]["text"] += '  username: ""\n'
        self.describe({"dns": service})
        self.deploy()

    def test_caddy_gets_its_state_as_home(self):
        self.describe({"proxy": yaml.safe_load(CADDY)})
        self.assertNotIn("HOME", self.deploy())


class Files(AdviceCase):
    def test_a_read_only_path_needs_a_user_and_writes(self):
        self.assert_cured("uploads", shell_service("mkdir -p /srv/uploads"), "user: uploads", "writes: [/srv/uploads]")

    def test_a_further_path_keeps_the_others(self):
        service = shell_service("mkdir -p /srv/second", user="two", writes=["/srv/first"])
        self.assert_cured("two", service, "writes: [/srv/first, /srv/second]")

    def test_a_directory_in_run_becomes_the_runtime_directory(self):
        self.assert_cured("pids", shell_service("mkdir -p /run/pids"), "runtime-directory: pids")

    def test_a_pid_file_in_a_missing_directory_needs_the_runtime_directory(self):
        self.assert_cured("chat", python_service("open('/run/chat/chat.pid', 'w')"), "runtime-directory: chat")

    def test_a_pid_file_in_run_moves_to_the_runtime_directory(self):
        output = self.fail_to_start("proxy", shell_service("echo 1 >/run/proxy.pid"))
        advice = output[output.rindex("help: "):]
        moved = re.search(r"change /run/proxy.pid to (\S+)", advice)[1]
        self.describe({"proxy": shell_service(f"echo 1 >{moved}")})
        self.paste({"proxy": advised_keys(advice)})
        self.deploy()

    def test_a_missing_directory_in_writes_needs_a_user(self):
        self.assert_cured("spool", shell_service("touch /srv/spool/a", writes=["/srv/spool"]), "user: spool")

    def test_a_program_without_state_gets_a_home(self):
        self.assert_cured("cache", python_service("os.makedirs(os.path.expanduser('~/.cache/a'), exist_ok=True)"), "state:", "HOME")

    def test_a_program_in_the_state_becomes_executable(self):
        if DEBIAN == "12":
            self.skipTest("systemd 252 leaves the state executable")
        service = shell_service("cp /bin/true /var/lib/hooks/hook\n/var/lib/hooks/hook", state={"data": "1MiB"})
        self.assert_cured("hooks", service, "ExecPaths+: {value: /var/lib/hooks,")

    def test_a_home_directory_becomes_readable_even_for_a_dynamic_user(self):
        self.on_host("mkdir -m 755 /home/shared && echo a >/home/shared/a && chmod 644 /home/shared/a")
        self.assert_cured("reader", shell_service("cat /home/shared/a"), "ProtectHome: {value: read-only,")

    def test_a_device_becomes_visible(self):
        self.on_host("echo a >/dev/receiver && chmod 644 /dev/receiver")
        self.assert_cured("receiver", shell_service("cat /dev/receiver"), "PrivateDevices")

    def test_other_processes_become_visible(self):
        self.assert_cured("monitor", shell_service("cat /proc/1/stat"), "preset: application")

    def test_an_exception_that_hides_proc_is_dropped(self):
        self.assert_cured("figures", shell_service("cat /proc/stat", sandbox=exception("ProcSubset", "pid")), "sandbox: {}")

    def test_an_unknown_failure_points_to_the_drill_only_in_a_sandbox(self):
        self.assertIn("`imagegen lab drill sandbox`", self.fail_to_start("broken", shell_service("exit 3")))
        self.assertNotIn("drill", self.fail_to_start("broken", shell_service("exit 3", user="broken", sandbox={"preset": "none"})))

    def test_a_service_that_is_not_ready_points_to_the_drill_only_if_it_does_not_answer(self):
        keys = {"ports": {"http": {"tcp": 8099, "from": "clients"}}, "start": {"timeout": "5s"},
                "health": {"ready": {"http": "http", "path": "/missing"}}}
        self.assertIn("`imagegen lab drill sandbox`", self.fail_to_start("silent", python_service("", **keys)))
        server = "import http.server as web; web.HTTPServer(('', 8099), web.SimpleHTTPRequestHandler).serve_forever()"
        output = self.fail_to_start("answering", python_service(server, **keys))
        self.assertIn("GET /missing: 404", output)
        self.assertNotIn("drill", output)


class Privileges(AdviceCase):
    def test_the_filter_is_blamed_for_a_call_that_it_denies_and_other_exceptions_stay(self):
        service = shell_service('touch /tmp/a\nchown "$(id -u)" /tmp/a', sandbox=exception("UMask", "0027"))
        self.assert_cured("owner", service, 'SystemCallFilter+: {value: "@chown",', "UMask")

    def test_a_capability_is_blamed_for_a_call_that_the_filter_allows(self):
        output = self.assert_cured("giver", shell_service("touch /tmp/a\nchown nobody /tmp/a", sandbox=APPLICATION), "CAP_CHOWN")
        self.assertNotIn("SystemCallFilter", output)

    def test_a_choice_of_processors_needs_a_group_of_calls(self):
        self.assert_cured("pinned", python_service("os.sched_setaffinity(0, os.sched_getaffinity(0))"), "@resources")

    def test_chroot_needs_its_capability(self):
        self.assert_cured("jail", shell_service("/usr/sbin/chroot / true"), "CAP_SYS_CHROOT")

    def test_a_low_port_needs_its_capability(self):
        self.assert_cured("low", python_service("socket.create_server(('127.0.0.1', 81))"), "CAP_NET_BIND_SERVICE")

    def test_a_packet_socket_needs_its_capability(self):
        self.assert_cured("packets", python_service("socket.socket(socket.AF_PACKET, socket.SOCK_RAW)"), "CAP_NET_RAW")

    def test_marked_packets_need_their_capability(self):
        self.assert_cured("marks", python_service("socket.socket().setsockopt(socket.SOL_SOCKET, socket.SO_MARK, 1)"), "CAP_NET_ADMIN")

    def test_a_family_that_an_exception_removes_comes_back(self):
        sandbox = exception("RestrictAddressFamilies-", "AF_INET6 AF_NETLINK")
        service = python_service("socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)", sandbox=sandbox)
        self.assert_cured("routes", service, "RestrictAddressFamilies-: {value: AF_INET6,")

    def test_a_program_may_change_its_user_with_two_capabilities(self):
        self.assert_cured("switch", python_service(CHANGE_OF_USER), "CAP_SETGID CAP_SETUID")

    def test_root_needs_them_too(self):
        self.assert_cured("dropper", python_service(CHANGE_OF_USER, user="root", sandbox=APPLICATION), "CAP_SETGID CAP_SETUID")

    def test_a_service_with_the_name_of_a_group_gets_another_user(self):
        self.assert_cured("video", shell_service("true"), "user: video-service")

    def test_a_program_that_demands_root_gets_it(self):
        self.assert_cured("strict", python_service("assert os.getuid() == 0, 'must be run as root'"), "user: root")

    def test_calls_that_an_exception_removes_come_back(self):
        for name, group, code in (("locks", "@memlock", checked_call("mlock", "ctypes.create_string_buffer(1), 1")),
                                  ("limits", "setrlimit", checked_call("syscall", "160, 4, (ctypes.c_ulong * 2)(0, 0)", "setrlimit"))):
            with self.subTest(group):
                self.assert_cured(name, python_service(code, sandbox=exception("SystemCallFilter-", group)), "sandbox")

    def test_a_program_that_drops_its_capabilities_needs_capset(self):
        code = checked_call("capset", "(ctypes.c_uint32 * 2)(0x20080522, 0), (ctypes.c_uint32 * 6)()")
        self.assert_cured("modest", python_service(code), "SystemCallFilter+: {value: capset,")
