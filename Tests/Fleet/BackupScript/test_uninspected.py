"""The backup script with the real restic, beside a process whose open files it may not see. This needs root."""

import json
import pathlib
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Output/Shipping"))
from shop import ShopCase

# The namespaces hide this machine's processes and directories. The stand-in only acts before the real restic reads the files.
RUN = """
mount -t tmpfs none /var/cache; mount -t tmpfs none /var/lib; mount -t tmpfs none /run
install -d -o 901 /var/lib/shop; mkdir /run/bin
for file in pages log; do echo first | install -o 901 -m 644 /dev/stdin /var/lib/shop/$file; done
printf '#!/bin/sh\\n[ "$2" != backup ] || { cd /var/lib/shop; %s; cd - >/dev/null; }\\nexec /usr/bin/restic "$@"' "$2" >/run/bin/restic
chmod +x /run/bin/restic
restic --quiet --no-cache init
setpriv --reuid "$1" --regid "$1" --clear-groups sleep 600 3<>/run/other &
until [ "$(cat /proc/$!/comm)" = sleep ]; do sleep 0.1; done
PATH=/run/bin:$PATH setpriv --bounding-set -sys_ptrace unshare --mount bash "$0" save >&2
echo $?
restic snapshots --no-cache --json
"""


class UninspectedProcess(ShopCase):
    def save(self, user, change):
        """Returns the status of a backup during which a command changes the files, the snapshot's tags, and the log."""
        self.write("profiles/shop/services/backup.yaml", "service: backup\nfiles: {script: {path: /etc/backup.sh, builtin: backup}}\n")
        self.user.edit("[shop]", "[backup, shop]", "nodes/web1.yaml")
        self.user.commit()
        script = self.root / "backup.sh"
        script.write_text(self.content("etc/backup.sh"))
        environment = {"PATH": "/usr/bin:/usr/sbin", "NODE": "web1", "DIRECTORIES": "/var/lib/shop", "KEEP": "--keep-last 1",
                       "RESTIC_REPOSITORY": "/var/cache/repository", "RESTIC_PASSWORD": "password", "SKIP": "/postgresql/main.sql"}
        result = subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "--mount-proc", "bash", "-c", RUN, script, str(user), change],
                                env=environment, input="", capture_output=True, text=True, check=True)
        status, snapshots = result.stdout.splitlines()
        self.assertRegex(result.stderr, "cannot see which files .* has open")
        return int(status), [snapshot["tags"] for snapshot in json.loads(snapshots)], result.stderr

    def test_one_that_cannot_write_there_leaves_the_snapshot_complete(self):
        status, tags, log = self.save(900, "echo other >pages")
        self.assertEqual((status, tags), (0, [["complete"]]), log)

    def test_appended_and_replaced_files_leave_it_complete(self):
        self.assertEqual(self.save(901, "echo more >>log; echo other >new; mv new pages")[:2], (0, [["complete"]]))

    def test_an_overwritten_file_that_it_can_write_makes_it_partial(self):
        status, tags, log = self.save(901, "echo other and longer 1<>pages")
        self.assertEqual((status, tags), (1, [["partial"]]), log)
        self.assertIn("cannot be inspected, and may have written to /var/lib/shop/pages", log)
