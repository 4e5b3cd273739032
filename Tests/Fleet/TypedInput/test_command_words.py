"""Arguments and variables that a program gets differently from what was meant, and the help for each."""

import json
import re
import shlex
import subprocess

from typed_fleet import COMMAND, TypedFleetCase

VARIABLES = 'environment: {PORT: "8000", OPTS: "-a -b", NAME: {node: name}}\n'


class CommandWordCase(TypedFleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.program = "/usr/bin/printenv"

    def write_command(self, items: str, more: str = "") -> None:
        self.write_service(f"{VARIABLES}{more}command: [{{program: p}}, {items}]")

    def arguments(self, directive: str = "ExecStart") -> list[str]:
        """Returns what the unit passes to the program. If that is a shell, the shell runs and reports them."""
        lines = self.built("web*.service").read_text().splitlines()
        variables = dict(word.split("=", 1) for line in lines if line.startswith("Environment=")
                         for word in shlex.split(line.removeprefix("Environment=").replace("%i", "eu")))
        variables |= {"MAINPID": "4711"}
        line = next(line for line in lines if line.startswith(directive + "=")).removeprefix(directive + "=")
        words = [re.sub(r"\$\$|%%|\$\{(\w+)\}", lambda match: variables[match[1]] if match[1] else match[0][0], word)
                 for word in shlex.split(line)]
        if words[0] != "/bin/sh":
            return words[1:]
        words[2] = words[2].replace("exec ", "exec printf '%s\\n' ", 1)
        return subprocess.run(words, env=variables, capture_output=True, text=True, check=True).stdout.splitlines()[1:]


class Warnings(CommandWordCase):
    def test_a_ported_unit_gets_four_warnings_and_keeps_its_arguments(self) -> None:
        self.write_command('--port, "${PORT}", --peers=a,b, --workers 4', "reload: [/bin/kill, -HUP, $MAINPID]\n")
        findings = self.findings()
        self.assertEqual({finding["severity"] for finding in findings}, {"warning"})
        self.assertEqual([self.advised(finding)[0] for finding in findings],
                         ["reload: SIGHUP", "{env: PORT}", '"--peers=a,b"', "--workers, 4"])
        self.assertEqual(self.arguments(), ["--port", "${PORT}", "--peers=a", "b", "--workers 4"])

    def test_a_specifier_in_a_path_moves_to_the_unit(self) -> None:
        template = f"{COMMAND}instances: [eu]\n"
        self.write_service(template + 'start: {type: forking, pid-file: "/run/web/%i.pid"}')
        self.write_service(template + "start: {type: forking}\n" + self.advised(self.only_finding("PR190"))[0])
        self.assertIn("PIDFile=/run/web/%i.pid\n", self.built("web@.service").read_text())

    def test_every_key_with_a_command_is_checked(self) -> None:
        self.write("app/main.c", "")
        self.commit()
        for template in [
            COMMAND + "reload: [/bin/web, %s]", COMMAND + "validate: [/bin/web, %s]",
            COMMAND + "health: {ready: {command: [/bin/web, %s]}}",
            "container: {archive: web.tar, entrypoint: [web, %s]}", "container: {archive: web.tar}\ncommand: [web, %s]",
            COMMAND + "program:\n  p: {source: app, build: {command: [make, %s], output: web}}",
        ]:
            for items, code in [("$PORT", "PR190"), ("--peers=a,b", "PR191"), ("--workers 4", "PR192"), ("{literal: $PORT}", None)]:
                with self.subTest(template % items):
                    self.write_service(template % items)
                    codes = [finding["code"] for finding in self.findings() if re.match("PR19|PR02[012]", finding["code"])]
                    self.assertEqual(codes, [code] if code else [])

    def test_overrides_tasks_and_kernel_arguments_are_checked(self) -> None:
        for settings, code in [
            ("override: {web: {command+: [--port, $PORT]}}", "PR190"), ("override: {web: {command+: [--peers=a,b]}}", "PR191"),
            ("override: {web: {tasks: {t: {script: ls, environment: {A: $HOME/x}}}}}", "PR190"),
            ("override: {web: {tasks: {t: {script: ls, example: [--depth 2]}}}}", "PR192"),
            ("override: {web: {environment-file: {path: /etc/web/env, entries: {A: '%t/x'}}}}", "PR190"),
            ("kernel: {arguments: [console=ttyS0,115200n8]}", "PR191"),
        ]:
            with self.subTest(settings):
                self.write_node(settings)
                self.assertEqual([finding["code"] for finding in self.findings() if finding["code"].startswith("PR19")], [code])

    def test_ordinary_commands_get_no_warning(self) -> None:
        for command in [
            "/bin/date, +%s", "/bin/date, +%H", "/usr/bin/printf, '%i', 3", "/bin/web, --log-format, '%h %l %u %t'",
            "/bin/web, '--access-logformat=%(h)s'", "/bin/web, --out, 'log-%Y-%m-%d.txt'", "/bin/web, 'frame%d.png', '50%'",
            "/bin/web, 'http://my.example/a%20b?c=%C3%A9'", "/bin/web, --match, '^a.*z$', '(b|c)$'", "/bin/web, '$remote_addr $1'",
            "/bin/sh, -c, 'exec web --port \"$PORT\" %i'", "/bin/bash, -o, pipefail, -euc, $START", "/bin/sh, -c, exec web --port 80",
            "/usr/bin/env, A=1, sh, -c, 'exec web ${PORT}'", "{program: shell}, -ec, $START", "/usr/bin/python3, -c, 'print(\"$HOME\"%n)'",
            "/usr/bin/perl, -e, 'print$ENV{A}'", "/usr/bin/awk, '{print $NF}'", "/usr/sbin/nginx, -g, 'daemon off;'",
            "/usr/sbin/nginx, -g, daemon off;", "/usr/bin/java, '-XX:ErrorFile=hs_err_%p.log', a.Outer$INNER",
            "/usr/bin/celery, worker, -n, 'w@%h', '--logfile=%n.log'", "/bin/web, '$SYS/#', '$2y$10$AB/cd'", "/bin/echo, hello world",
            "/bin/web,--port,80,-v", "/bin/web, -a,-b, --port,80", "/bin/web, '--peers=a,b', '--workers 4', --peers=a, b",
            "/usr/bin/ssh, db, 'echo $HOME'", "/usr/bin/timeout, 5, python3, -u, -c, 'x=\"$HOME\"'", "/usr/bin/awk, '$NF>1'",
            "/bin/web, --title=My shop", "/usr/bin/env, JAVA_OPTS=-Xms1g -Xmx1g, java",
        ]:
            with self.subTest(command):
                self.write_service(f"program:\n  shell: {{path: /bin/dash}}\ncommand: [{command}]")
                self.assertEqual([finding for finding in self.findings() if re.match("PR19|PR0[012]", finding["code"])], [])

    def test_arguments_beside_a_script_are_checked(self) -> None:
        for command in ["/bin/sh, -c, 'exec web $0', $PORT", "/usr/bin/python3, -m, gunicorn, -c, $CONFIG",
                        "/usr/bin/awk, -v, 'port=${PORT}', '{print $NF}'", "/bin/sh, /opt/start, $PORT", "/bin/date, -d, $WHEN",
                        "/usr/bin/ssh, -N, -L, '${PORT}:localhost:80', db", "/bin/web, watch, git, '%t/web'", "/bin/grep, -q, $WORD"]:
            with self.subTest(command):
                self.write_service(f"command: [{command}]")
                self.assertEqual([finding["code"] for finding in self.findings()].count("PR190"), 1)

    def test_literal_does_not_hide_a_secret(self) -> None:
        self.write_command("{literal: --password=hunter2}")
        self.only_finding("FL042")


class Help(CommandWordCase):
    def test_the_advised_items_give_the_meant_arguments(self) -> None:
        for typed, code, meant in [
            ('"${PORT}"', "PR190", ["8000"]), ("$NAME", "PR190", ["n1"]), ('"--port=${PORT}"', "PR190", ["--port", "8000"]),
            ("$OPTS", "PR190", ["-a", "-b"]), ('"http://a:${PORT}/"', "PR190", ["http://a:8000/"]),
            ("--socket=%t/web.sock", "PR190", ["--socket=/run/web.sock"]), ("'%n'", "PR190", ["web.service"]),
            ("'%H'", "PR190", ["n1"]), ("-c%E/web", "PR190", ["-c/etc/web"]), ("'-s %t/a'", "PR190", ["-s /run/a"]),
            ("--peers=a,b,c", "PR191", ["--peers=a,b,c"]), ('--peers="a,b"', "PR191", ["--peers=a,b"]),
            ("a,b", "PR191", ["a,b"]), ("--peers a,b", "PR191", ["--peers", "a,b"]), ("--workers 4", "PR192", ["--workers", "4"]),
            ('serve --name "My shop"', "PR192", ["serve", "--name", "My shop"]), ("-g daemon off;", "PR192", ["-g", "daemon off;"]),
        ]:
            with self.subTest(typed):
                self.write_command(typed)
                self.write_command(self.advised(self.only_finding(code))[0])
                self.assertEqual((self.findings(), self.arguments()), ([], meant))

    def test_an_instance_gets_its_name(self) -> None:
        self.write_command("'%i'", "instances: [eu]\n")
        self.write_command(self.advised(self.only_finding("PR190"))[0], "instances: [eu]\n")
        self.assertEqual((self.findings(), self.arguments()), ([], ["eu"]))

    def test_a_shell_expands_what_no_reference_can(self) -> None:
        self.write_command("\"/etc/${NAME}/%i.conf\", \"it's\", {literal: $PORT}, {node: fleet}", "instances: [eu]\n")
        self.write_service(f"{VARIABLES}instances: [eu]\ncommand: {self.advised(self.only_finding('PR190'))[0]}")
        self.assertEqual((self.findings(), self.arguments()), ([], ["/etc/n1/eu.conf", "it's", "$PORT", "shop"]))

    def test_an_unset_variable_has_to_be_set(self) -> None:
        self.write_command("$LEVEL")
        key, items = self.advised(self.only_finding("PR190"))[:2]
        self.write_service(f"{key}: {{LEVEL: info}}\ncommand: [{{program: p}}, {items}]")
        self.assertEqual((self.findings(), self.arguments()), ([], ["info"]))

    def test_a_secret_is_never_advised_into_a_command(self) -> None:
        self.write_service("credentials: {t: {secret: token}}\nenvironment: {T: {secret-value: t}}\ncommand: [{program: p}, $T]")
        self.assertIn("read T from its environment", self.only_finding("PR190")["help"])

    def test_a_credential_is_advised_as_a_reference(self) -> None:
        self.write_command("'%d/t'", "credentials: {t: {secret: token}}\n")
        self.write_command(self.advised(self.only_finding("PR190"))[0], "credentials: {t: {secret: token}}\n")
        self.assertEqual(self.findings(), [])

    def test_a_reload_reaches_the_main_process(self) -> None:
        self.write_service(COMMAND + 'reload: [/bin/kill, -s, USR1, "${MAINPID}"]')
        self.write_service(COMMAND + self.advised(self.only_finding("PR190"))[0])
        self.assertIn("kill -s USR1", self.built("web.service").read_text())
        self.write_service(COMMAND + "reload: [/bin/webctl, --pid, $MAINPID]")
        self.write_service(COMMAND + "reload: " + self.advised(self.only_finding("PR190"))[0])
        self.assertEqual((self.findings(), self.arguments("ExecReload")), ([], ["--pid", "4711"]))

    def test_a_probe_gets_the_value_of_the_variable(self) -> None:
        template = VARIABLES + COMMAND + "health: {ready: {command: [/bin/ping, %s]}}"
        self.write_service(template % "$NAME")
        self.assertEqual(self.advised(self.only_finding("PR190"))[0], "{node: name}")
        self.write_service(template % "{node: name}")
        self.assertEqual(self.findings(), [])

    def test_literal_passes_the_text_without_a_warning(self) -> None:
        for text in ["${PORT}", "%t/web.sock", 'say "$NAME"']:
            with self.subTest(text):
                self.write_command(json.dumps(text))
                self.write_command(self.advised(self.only_finding("PR190"))[-1])
                self.assertEqual((self.findings(), self.arguments()), ([], [text]))


class Variables(CommandWordCase):
    def test_a_specifier_is_replaced_by_its_directory(self) -> None:
        self.write_service(COMMAND + "environment: {SOCKET: '%t/web.sock'}")
        self.write_service(COMMAND + f"environment: {{SOCKET: {self.advised(self.only_finding('PR190'))[0]}}}")
        self.assertIn("SOCKET=/run/web.sock", self.built("web.service").read_text())

    def test_an_instance_name_moves_to_the_unit(self) -> None:
        self.write_service(COMMAND + "instances: [eu]\nenvironment: {QUEUE: 'mail-%i'}")
        self.write_service(COMMAND + "instances: [eu]\n" + self.advised(self.only_finding("PR190"))[0])
        self.assertEqual(self.findings(), [])
        self.assertIn("Environment=QUEUE=mail-%i\n", self.built("web@.service").read_text())

    def test_a_variable_gets_one_warning_without_a_specifier_and_literal_ends_it(self) -> None:
        self.write_service(COMMAND + "environment: {CACHE: $HOME/cache}")
        finding = self.only_finding("EN005")
        self.assertNotIn("%", finding["help"])
        self.write_service(COMMAND + f"environment: {{{self.advised(finding)[0].replace('…', '$HOME/cache')}}}")
        self.assertEqual(self.findings(), [])
        self.assertIn("CACHE=$HOME/cache", self.built("web.service").read_text())

    def test_formats_get_no_warning(self) -> None:
        self.write_service(COMMAND + "environment: {LOG_FORMAT: '%h', DATE: '%d/%m/%Y', URL: 'http://a/b%20c', RE: 'a$', FEE: 5%}")
        self.assertEqual(self.findings(), [])

    def test_a_comma_in_a_value_is_named_as_the_cause(self) -> None:
        self.write_service(COMMAND + "environment: {PEERS: a,b}")
        self.assertIn("put quotes around the whole value of PEERS", self.only_finding("PR022")["help"])
