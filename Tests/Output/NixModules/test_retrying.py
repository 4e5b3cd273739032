"""Encrypted ZFS asks until it has the passphrase: the initrd's scripts, run with a stand-in for zfs and for the person."""

import os
import re

from flakes import HAS_NIXOS, FleetCase

# pool/root is locked until the seventh answer. `zfs list -o` chooses the columns.
ZFS = r"""#!/bin/bash
case $1 in
  list)
    [[ -e imported ]] || exit 1
    declare -A row=([name]=pool/root [keylocation]=$(<place) [keystatus]=unavailable)
    [[ ! -e open ]] || row[keystatus]=available
    IFS=, read -r a b c <<<"$3"
    printf '%s\t%s\t%s\n' "${row[$a]}" "${row[$b]}" "${row[$c]}" ;;
  load-key) echo >>answers; [[ $(<place) == prompt && $(wc -l <answers) == 7 ]] && : >open ;;
esac
"""
# What NixOS adds to the unit's script, where its modules are stand-ins too.
IMPORT = "zpool list; for _ in 1 2 3; do zfs load-key && exit; [[ $(<place) == prompt ]] || break; done; exit 1"


class WrongPassphrases(FleetCase):
    def setUp(self) -> None:
        super().setUp()
        self.edit("nodes/zfs.yaml", "{secret: disk}", "{secret: disk, type: zfs}")
        for name, text in {"zfs": ZFS, "zpool": "#!/bin/sh\ntest -e imported", "sleep": "#!/bin/sh", "awk": "#!/bin/sh",
                           "systemd-ask-password": "#!/bin/sh"}.items():
            self.program(name, text)

    def program(self, name: str, text: str) -> None:
        (self.work / name).write_text(text)
        (self.work / name).chmod(0o755)

    def answers(self, status: int, place: str = "prompt", is_imported: bool = True) -> int:
        """How often the script has tried to load a key."""
        for name in ("open", "imported"):
            (self.work / name).unlink(missing_ok=True)
        (self.work / "answers").write_text("")
        (self.work / "place").write_text(place)
        if is_imported:
            (self.work / "imported").touch()
        self.call("timeout", "20", self.work / "script", status=status, PATH=f"{self.work}:{os.environ['PATH']}")
        return len((self.work / "answers").read_text())

    def test_the_import_asks_again_but_not_for_what_no_passphrase_cures(self) -> None:
        [script] = self.ask("system [ zfs { boot.initrd.systemd.enable = true; } ]", "boot.initrd.systemd.services.zfs-import-pool.script")
        self.program("script", "#!/bin/bash\nset -e\n" + re.sub(r"/[\w./+-]*/s?bin/", "", script) + ("" if HAS_NIXOS else IMPORT))
        self.assertEqual(self.answers(0), 7)
        self.assertEqual(self.answers(1, place="file:///lost"), 1)
        self.assertEqual(self.answers(1, is_imported=False), 0)

    def test_the_initrd_without_systemd_asks_again(self) -> None:
        # NixOS warns about this choice itself, so `ask` would fail.
        script = self.value("(system [ zfs { boot.initrd.systemd.enable = false; } ]).boot.initrd.postResumeCommands")
        self.program("script", "#!/bin/sh\n" + script[script.index("awaited() {"):])
        self.assertEqual(self.answers(0), 7)
        self.assertEqual(self.answers(0, place="file:///lost"), 0)

    def test_a_user_who_chooses_the_datasets_is_not_asked_for_others(self) -> None:
        [script] = self.ask("system [ zfs { boot.zfs.requestEncryptionCredentials = [ ]; } ]", "boot.initrd.postResumeCommands")
        self.assertNotIn("awaited", script)
