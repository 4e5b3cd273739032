"""`deploy` and `rollback` at a terminal, and the hook that gets their results."""

import json
import os
import pty
import re
import select
import signal
import subprocess

from lab import Lab, LabCase

SERVERS = {"web1": "10.77.0.11", "web2": "10.77.0.12"}
QUESTION = "Carry out this plan? [y/N] "


class Terminal:
    """A command whose standard streams are a terminal."""

    def __init__(self, lab: Lab, line: str) -> None:
        self.screen, other = pty.openpty()
        # A shell lets what it starts in the background, as CI does this test, ignore Ctrl-C.
        words = ["env", "--default-signal=INT", "setsid", "--ctty", "bash", "-ec", line]
        self.process = subprocess.Popen(words, cwd=lab.project, env=lab.environment, stdin=other, stdout=other, stderr=other)
        os.close(other)
        self.said = b""

    def read(self) -> bool:
        assert select.select([self.screen], [], [], 300)[0], self.text()
        try:
            self.said += os.read(self.screen, 65536)
        except OSError:
            return False
        return True

    def text(self) -> str:
        """What stays on the screen."""
        lines = re.sub(r"\x1b\[[\d;?]*[a-zA-Z]", "", self.said.decode(errors="replace")).split("\r\n")
        return "\n".join(line.split("\r")[-1] for line in lines)

    def until(self, text: str) -> "Terminal":
        while text not in self.text():
            assert self.read(), f"no '{text}' in\n{self.text()}"
        return self

    def type(self, keys: str) -> "Terminal":
        os.write(self.screen, keys.encode())
        return self

    def end(self, status: int = 0) -> str:
        while self.read():
            pass
        os.close(self.screen)
        if os.environ.get("VERBOSE"):
            print(self.text())
        assert self.process.wait() == status, f"status {self.process.returncode}\n{self.text()}"
        wide = [line for line in self.text().splitlines() if len(line) > 80 and not re.fullmatch(r" *`[^`]*`\W?", line)]
        assert not wide, wide
        return self.text()


class Asking(LabCase):
    example, nodes = "Tests/Rollout/Lab/shop", SERVERS

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.lab.run("cd profiles/shop; rm nodes/web[34].yaml; echo 'rollout: {after: ./notify}' >>fleet.yaml")
        cls.hook("")
        cls.lab.run("imagegen secrets")

    @classmethod
    def hook(cls, rest: str) -> None:
        path = cls.lab.profiles / "notify"
        path.write_text(f'#!/bin/sh\ncat >>"$LAB/told"\n{rest}\n')
        path.chmod(0o755)

    def told(self) -> list[dict]:
        """The results since the last call."""
        path = self.lab.directory / "told"
        lines = path.read_text().splitlines() if path.exists() else []
        path.unlink(missing_ok=True)
        return [json.loads(line) for line in lines]

    def outcome(self) -> tuple:
        (result,) = self.told()
        return result["action"], result["outcome"], [(node["result"], node["active"]) for node in result["nodes"]]

    def asked(self, line: str = "imagegen deploy") -> Terminal:
        return Terminal(self.lab, line).until(QUESTION)

    def release(self, fault: str = "") -> str:
        self.lab.edit("services/web.yaml", r"FAULT: \w+", f"FAULT: {fault or f'none{self.lab.sequence}'}")
        return self.lab.next_version()

    def test_1_host_keys_and_the_first_plan_are_asked_for(self) -> None:
        Terminal(self.lab, "imagegen deploy").until("Pin them?").type("n\n").end(1)
        terminal = Terminal(self.lab, "imagegen deploy").until("Pin them?")
        self.assertIn(f"web2  {self.lab.fingerprint('web2')}", terminal.text())
        said = terminal.type("y\n").until(QUESTION).type("y\n").end()
        self.assertRegex(said, r"\n +\d+ s  web1: all services ready")
        self.assertNotRegex(said, "cluster|quorum|majority|join|voter")
        (result,) = self.told()
        self.assertEqual([result[key] for key in ("fleet", "outcome", "version", "lab")], ["shop", "done", "0.1.0", False])
        self.assertIn("nothing to do", Terminal(self.lab, "imagegen deploy").end())
        for verb in ("status", "history"):
            self.assertIn("0.1.0", Terminal(self.lab, f"imagegen {verb}").end())

    def test_2_only_yes_changes_anything(self) -> None:
        self.release()
        for keys in ("\n", "yy\n", "\x04"):
            self.assertIn("nothing was changed", self.asked().type(keys).end(1))
        self.asked("exec imagegen deploy").type("\x03").end(-signal.SIGINT)
        self.assertIn("~ /etc/systemd/system/web.service", self.asked("imagegen deploy >/dev/null").type("n\n").end(1))
        for rest, status in ("--dry-run", 0), ("--offline", 0), ("--format json >/dev/null", 1), ("</dev/null", 1):
            self.assertNotIn(QUESTION, Terminal(self.lab, f"imagegen deploy {rest}").end(status))
        self.assertIn("~ /etc/systemd/system/web.service", self.lab.run("yes | imagegen deploy", 1))
        self.assertEqual((self.lab.versions(), self.told()), (["0.1.0"] * 2, []))

    def test_3_a_plan_that_no_longer_holds_is_not_carried_out(self) -> None:
        terminal = self.asked()
        self.lab.on("web2", "systemctl stop web")
        self.assertIn("web2 has a service that went down", terminal.type("y\n").end(3))
        self.lab.on("web2", "systemctl start web")
        self.lab.wait_until_well()
        terminal = self.asked()
        self.release()
        self.lab.run("imagegen build")
        self.assertIn("web1 was built again", terminal.type("y\n").end(3))
        self.assertEqual((self.lab.versions(), self.told()), (["0.1.0"] * 2, []))

    def test_4_yes_carries_out_what_was_shown_and_an_interruption_is_told(self) -> None:
        shown = self.release()
        terminal, late = self.asked("exec imagegen deploy"), self.asked()
        self.release()
        terminal.type("y\n").until("web1: switches").type("\x03").end(1)
        self.assertEqual(self.outcome(), ("deploy", "interrupted", [("done", shown), ("not-started", "0.1.0")]))
        self.assertIn("web1 has got another release", late.type("y\n").end(3))
        said = self.asked("imagegen rollback --skip ND035").type("yes\n").end()
        self.assertIn(f"web1  {shown} -> 0.1.0  restarts web.service", said)
        self.assertEqual(self.outcome(), ("rollback", "done", [("done", "0.1.0")]))

    def test_5_a_failure_is_told_and_a_failing_hook_changes_no_status(self) -> None:
        self.hook("echo no chat; exit 9")
        self.release("refuses")
        said = self.asked("imagegen deploy --confirm-within 15").type("y\n").end(1)
        self.assertRegex(said, r"(?s)RO020.*`imagegen deploy shop.*RO091.*exited with 9\n  \| no chat")
        (result,) = self.told()
        self.assertEqual((result["outcome"], result["lab"]), ("failed", False))
        self.assertIn("GET /up: 400", result["error"])
        self.assertEqual([(node["result"], node["active"]) for node in result["nodes"]],
                         [("failed", "0.1.0"), ("not-started", "0.1.0")])
        version = self.release()
        answer = json.loads(self.lab.run("imagegen deploy web1 --yes --format json"))
        self.assertIn("RO091", [finding["code"] for finding in answer["diagnostics"]])
        self.assertEqual(self.outcome(), ("deploy", "done", [("done", version)]))
