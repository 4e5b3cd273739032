"""Holds the linter against Podman's generator. Tests/Interop/quadlet-generator runs this."""
import json
import os
import re
from pathlib import Path

from agreement import Systemd, errors, refused_quadlets
from linter import CONTAINER, LintCase
from quadlet import LEAST, Generator

PREFIX = Path(os.environ["PODMAN_PREFIX"])
OTHERS = {"n.network": "[Network]\n", "v.volume": "", "p.pod": "[Pod]\n", "i.image": LEAST["image"],
          "b.build": LEAST["build"], "c.container": CONTAINER + "ServiceName=other\n"}
CASES = {
    "container": ["[Container]\n", "A=1\n" + CONTAINER, "\ufeff" + CONTAINER, "[Container]\nRootfs=/a\n", *(
        CONTAINER + rest + "\n" for rest in [
            "word", "=a", "X-Own=1", "[X-Own]\nA=1", "[Broken", "Label = a=b", "; note", "Label=a \\\n# note\n b", "Image=",
            "Label=a \\ \n b", "Label=a \\\n\n b", "Label=a\r\nUser=b\r", "Rootfs=/a", "Group=1", "User=1\nGroup=1",
            "[Quadlet]\nA=1", "[Quadlet]\nDefaultDependencies=no", "Restart=always", "ReloadCmd=a\nReloadSignal=HUP",
            *(f"[Service]\n{line}" for line in ["KillMode=process", "KillMode=mixed", "Type=simple", "Type=oneshot"]),
            *(f"[Unit]\n{key}={name}" for key in ["After", "Requires", "Wants", "PartOf"] for name in ["c.container", "x.pod"]),
            *(f"Network={name}" for name in ["n.network", "x.network", "n.network:ip=10.0.0.2", "c.container", "x.container",
                                             "host", "x.network\nNetwork="]),
            *(f"Volume={name}" for name in ["v.volume:/a", "x.volume:/a", "x.volume", "./x.volume:/a", "data:/a"]),
            *(f"Mount={name}" for name in ["type=volume,source=v.volume,dst=/a", "type=volume,src=x.volume,dst=/a",
                                           "type=bind,dst=/a", "type=tmpfs,dst=/a", "type=image,source=i.image,dst=/a"]),
            *(f"Image={name}" for name in ["i.image", "x.image", "b.build", "x.build"]),
            *(f"Pod={name}" for name in ["p.pod", "x.pod", "p", ""]),
            *(f"ExposeHostPort={port}" for port in ["80", "1-2/udp", "http", "80/sctp"]),
            "RemapUsers=auto", "RemapUsers=all", "RemapUid=1"])],
    "build": ["[Build]\n" + rest for rest in [
        "File=/a\n", "ImageTag=a.b/c\n", "ImageTag=a.b/c\nFile=C\n", "ImageTag=a.b/c\nFile=C\nSetWorkingDirectory=unit\n",
        "ImageTag=a.b/c\nFile=C\n[Service]\nWorkingDirectory=/a\n", "ImageTag=a.b/c\nFile=%h/C\n"]],
    "volume": ["[Volume]\n" + rest for rest in [
        "Driver=image\n", "Driver=image\nImage=i.image\n", "Driver=image\nImage=x.image\n", "Type=a\n", "Device=/a\nType=a\n"]],
    "network": ["[Network]\nDriver=bridge\n" + rest for rest in ["Gateway=a\n", "Subnet=a\nGateway=a\n", "IPRange=a\n"]],
    "kube": ["[Kube]\n", *(LEAST["kube"] + rest for rest in ["SetWorkingDirectory=here\n", "[Service]\nType=simple\n"])],
    "pod": ["[Pod]\nNetwork=x.network\n", "[Pod]\nVolume=v.volume:/a\nNetwork=n.network\n"],
    "image": ["[Image]\n"],
    "artifact": ["[Artifact]\n"],
}


class Quadlets(LintCase):
    generator = Generator(PREFIX)

    def compare(self, name: str, cases: list[tuple[str, str]]) -> None:
        files = {**OTHERS, **{f"q{number}.{kind}": text for number, (kind, text) in enumerate(cases)}}
        self.write({"etc/containers/systemd/" + file: text for file, text in files.items()})
        errors = {Path(one["file"]).name: one["message"] for one in self.lint("--package", ".")
                  if one["code"].startswith("QD") and one["severity"] == "error"}
        # One by one: after a line that it cannot read, the generator gives up the whole directory.
        refused = {file: said for file, text in files.items()
                   for said in self.generator.run({**OTHERS, file: text}).refused.items() if said[0] == file}
        print(f"figure: {name} {len(files)}\nfigure: {name}-refused {len(refused)}")
        self.assertGreater(min(len(refused), len(files) - len(refused)), 30)
        self.assertEqual([(files[file], errors.get(file), refused.get(file)) for file in errors.keys() ^ refused.keys()], [])

    def test_a_line_for_systemd_is_an_error_only_if_it_reaches_systemd(self):
        lines = ['Type="notify"', "Type=notify", 'Type="oneshot"', 'NotifyAccess="all"', "Type=oneshot\nNotifyAccess=al",
                 "Restart=allways", 'KillMode="mixed"', 'RemainAfterExit="yes"']
        cases = [(kind, f"{text}[Service]\n{line}\n") for kind, text in LEAST.items() for line in lines]
        files = {f"s{number}x.{kind}": text for number, (kind, text) in enumerate(cases)}
        refused = refused_quadlets(Systemd(), self.generator, files)
        reported = errors(Systemd(), "containers/systemd", files, {})
        self.assertGreater(min(len(refused), len(files) - len(refused)), 10)
        self.assertEqual({name: refused.get(name) or reported[name] for name in refused.keys() ^ reported.keys()}, {})

    def test_errors_are_what_the_generator_refuses(self):
        self.compare("quadlets", [(kind, text) for kind, texts in CASES.items() for text in texts])

    def test_every_key_of_the_manual_in_every_type(self):
        manual = (PREFIX / "share/man/man5/podman-systemd.unit.5").read_text()
        keys = sorted(set(re.findall(r"(?:\b|\\fB)([A-Z][A-Za-z0-9]+)=", manual)))
        # The least that it needs comes last, so that the empty key does not take it back.
        self.compare("keys", [(kind, f"[{kind.capitalize()}]\n{key}=\n{text}") for kind, text in LEAST.items() for key in keys])

    def test_services_have_the_generator_s_names_and_dependencies(self):
        files = {**OTHERS, "k.kube": LEAST["kube"] + "Network=n.network\n", "r.artifact": LEAST["artifact"],
                 "a.container": "[Unit]\nWants=c.container\n[Container]\nImage=b.build\nPod=p.pod\nVolume=v.volume:/a\n",
                 "d.container": "[Container]\nImage=i.image\nNetwork=c.container\n[Quadlet]\nDefaultDependencies=no\n"}
        self.write({**files, "all.target": "[Unit]\n"})
        texts = {text.split()[1]: text for text in self.generator.run(files).services.values()}
        self.write({"all.target": f"[Unit]\nWants={' '.join(texts)}\n"}, fresh=False)
        ours = json.loads(self.imagegen("simulate", ".", "--target", "all.target", "--format", "json").stdout)["units"]
        self.assertEqual(len(texts), len(files))
        for name, text in texts.items():
            for key in "Wants", "Requires", "BindsTo":
                expected = {word for line in re.findall(f"^{key}=(.*)", text, re.MULTILINE) for word in line.split()}
                written = {other for other, origin in ours[name]["dependencies"].get(key, {}).items()
                           if origin == "file" and not other.endswith(".slice")}
                self.assertEqual(written, expected, f"{name} {key}")

    def test_a_dropped_word_is_one_that_the_generator_leaves_to_systemd(self):
        lines = [f"{key}={value}" for key in ["Volume", "Exec", "HostName", "PublishPort", "EnvironmentFile", "PodmanArgs"]
                 for value in ["$A/a:/a", "${A}/a:/a", "/a/$A:/a", "$$A/a:/a"]]
        files = {f"q{number}.container": f"{CONTAINER}{line}\n" for number, line in enumerate(lines)}
        self.write(files)
        expected = {name for name, text in self.generator.run(files).services.items() if re.search(r'(?m)^ExecStart=.* "?\$A', text)}
        self.assertGreater(len(expected), 3)
        self.assertEqual({one["file"] for one in self.lint(".") if one["code"] == "QD005"}, expected)
