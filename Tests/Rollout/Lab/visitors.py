"""What `init` writes, with a site that redirects to its login and has more than one visitor."""

from projects import COMMIT, ProjectCase

APP = """def app(environ, start_response):
    if environ["PATH_INFO"] == "/":
        start_response("302 Found", [("Location", "https://" + environ["HTTP_HOST"] + "/login")])
        return []
    print("a visitor has come")
    page = b"Please log in."
    start_response("200 OK", [])
    return [page]
"""


class Visitors(ProjectCase):
    def test_an_idle_connection_blocks_nobody_and_a_broken_login_is_rolled_back(self):
        self.begin({"app.py": APP, "requirements.txt": "gunicorn\n"}, "--app .")
        self.addCleanup(self.type, "imagegen lab down")
        self.type(f"{COMMIT}; imagegen lab up; imagegen lab deploy shop --yes")
        # A blocked worker would be killed before it answered the second visitor, and the first would lose the connection.
        answers = self.type(r"""imagegen lab exec -- bash -c 'exec 3<>/dev/tcp/web1/8000; printf "GET /login" >&3; sleep 1
            curl -fsS --noproxy web1 http://web1:8000/login; printf " HTTP/1.0\r\n\r\n" >&3; cat <&3'""")
        self.assertEqual(answers.count("Please log in."), 2)
        self.assertIn("a visitor has come", self.type("imagegen lab logs shop"))
        said = self.type(f"sed -i 's/page]/pgae]/' app.py; {COMMIT}; ! imagegen lab deploy shop --yes")
        self.assertIn("GET / -> /login: 500", said)
        self.assertEqual(self.get("login"), "Please log in.")
