"""The backup script with the real restic, for data behind symbolic links. This needs root."""

import json
import pathlib
import re
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Output/Shipping"))
from shop import ShopCase

# The namespaces hide this machine's processes and directories.
PREPARATION = """
for place in /var/cache /var/lib /var/log /run /srv; do mount -t tmpfs none $place; done
restic --quiet --no-cache init
mkdir -p /var/lib/shop /srv/big/uploads /srv/empty; echo a >/var/lib/shop/settings; echo photo >/srv/big/uploads/1.jpg
cd /var/lib/shop
job() { unshare --mount bash "$0" "$@" >&2; echo "status $?"; }
"""


class Links(ShopCase):
    def play(self, script):
        """Returns the statuses of the jobs, the tags of the snapshots, and the log."""
        self.write("profiles/shop/services/backup.yaml", "service: backup\nfiles: {script: {path: /etc/backup.sh, builtin: backup}}\n")
        self.user.edit("[shop]", "[backup, shop]", "nodes/web1.yaml")
        self.user.commit()
        backup = self.root / "backup.sh"
        backup.write_text(self.content("etc/backup.sh"))
        environment = {"PATH": "/usr/bin:/usr/sbin", "NODE": "web1", "DIRECTORIES": "/var/lib/shop", "KEEP": "--keep-last 5",
                       "RESTIC_REPOSITORY": "/var/cache/repository", "RESTIC_PASSWORD": "password", "SKIP": "/postgresql/main.sql"}
        result = subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "--mount-proc", "bash", "-c",
                                 f"{PREPARATION}{script}\nrestic snapshots --no-cache --json", backup],
                                env=environment, input="", capture_output=True, text=True, check=True)
        *lines, snapshots = result.stdout.splitlines()
        return lines, [snapshot["tags"][0] for snapshot in json.loads(snapshots)], result.stderr

    def test_the_rest_is_saved_and_restored_and_the_job_fails(self):
        lines, tags, log = self.play("""ln -s /srv/big/uploads uploads; job save
            rm -r /var/lib/shop/*; job save; job restore /var/lib/shop; cat settings""")
        self.assertEqual((lines, tags), (["status 1", "status 1", "status 0", "a"], ["partial"]), log)
        self.assertIn("/var/lib/shop/uploads leads to /srv/big/uploads", log)
        self.assertIn("/var/lib/shop is empty", log)
        self.assertIn("the snapshot lacks the data behind the link /var/lib/shop/uploads", log)

    def test_each_printed_line_ends_the_failure(self):
        # The script reads the two lines from its own log.
        lines, tags, log = self.play(r"""ln -s ../../../srv/big/uploads uploads; job save 2>/run/log
            SKIP=$(sed -n 's/.*`SKIP: \([^`]*\)`.*/\1/p' /run/log) job save
            export DIRECTORIES=$DIRECTORIES$'\n'$(sed -n 's/.*`writes: \[\([^]]*\)\]`.*/\1/p' /run/log); job save
            rm -r /var/lib/shop/* /srv/big/uploads/*; job restore $DIRECTORIES; cat uploads/1.jpg""")
        self.assertEqual(lines, ["status 1", "status 0", "status 0", "status 0", "photo"], log)
        self.assertEqual(tags, ["partial", "complete", "complete"])

    def test_a_directory_whose_only_content_moved_behind_a_link_is_not_empty(self):
        lines, tags, log = self.play(r"""job save; rm settings; ln -s /srv/big/uploads uploads; job save
            export DIRECTORIES=$DIRECTORIES$'\n'/srv/big/uploads; job save
            ln -sfn /usr/share uploads; job save""")
        self.assertEqual(lines, ["status 0", "status 1", "status 0", "status 1"], log)
        self.assertEqual((tags, log.count("/var/lib/shop is empty")), (["complete", "partial", "complete"], 1), log)

    def test_a_link_to_a_single_data_file_counts_too(self):
        lines, _, log = self.play("mkdir a; ln -s /srv/big/uploads/1.jpg 'a/my logo'; job save")
        self.assertEqual(lines, ["status 1"])
        self.assertEqual(re.findall("`(writes: .*?)`", log), ["writes: [/srv/big/uploads]"])

    def test_links_to_programs_logs_sockets_and_saved_data_are_no_fault(self):
        lines, tags, log = self.play("""mkdir own /var/log/shop /run/shop; touch own/a /var/log/shop/log /run/shop/pid
            ln -s /usr/bin/sh /usr/share /var/log/shop /dev/null /etc /srv/empty /srv/missing .
            ln -s /run/shop sockets; ln -s /var/lib/shop/own absolute; ln -s own relative; ln -s loop loop; job save""")
        self.assertEqual((lines, tags), (["status 0"], ["complete"]), log)
