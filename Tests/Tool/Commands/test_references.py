"""The help for a reference to a name that a service does not declare."""

from project import ProjectCase


class UndeclaredNames(ProjectCase):
    def check_worker(self, text, status):
        (self.profiles / "services/worker.yaml").write_text(f"service: worker\nprogram: {{main: {{path: /bin/sleep}}}}\n{text}\n")
        return self.type("imagegen check", status)

    def test_the_key_that_the_help_names_declares_the_name(self):
        self.edit("nodes/node01.yaml", "addresses:", "services+: [worker]\naddresses:")
        for reference, key, declaration in [
            ("{file: settings}", "files", "{settings: {json: {level: info}}}"),
            ("{port: api}", "ports", "{api: {tcp: 9090, from: clients}}"),
        ]:
            command = f"command: [{{program: main}}, {reference}]"
            self.assertIn(f"declare it under `{key}` in the service", self.check_worker(command, 1))
            self.check_worker(f"{command}\n{key}: {declaration}", 0)
