"""load.py HOST PORT: asks for / until standard input ends, and prints what its clients have met, as JSON."""

import http.client
import json
import sys
import threading
import time


class Client(threading.Thread):
    """It never repeats a request."""

    def __init__(self, host: str, port: int, keeps_alive: bool = False) -> None:
        super().__init__(daemon=True)
        self.link, self.keeps_alive = http.client.HTTPConnection(host, port, timeout=30), keeps_alive
        self.requests, self.failed, self.gap, self.over = 0, 0, 0.0, threading.Event()
        self.start()

    def is_answered(self) -> bool:
        try:
            self.link.request("GET", "/")
            answer = self.link.getresponse()
            answer.read()
        except (OSError, http.client.HTTPException):
            self.link.close()
            return False
        if not self.keeps_alive:
            self.link.close()
        return answer.status == 200

    def run(self) -> None:
        last = time.monotonic()
        while not self.over.wait(0.05):
            self.requests += 1
            if self.is_answered():
                self.gap, last = max(self.gap, time.monotonic() - last), time.monotonic()
            else:
                self.failed += 1
        self.link.close()

    def end(self) -> dict[str, float]:
        self.over.set()
        self.join()
        return {"requests": self.requests, "failed": self.failed, "gap": round(self.gap, 1)}


if __name__ == "__main__":
    client = Client(sys.argv[1], int(sys.argv[2]))
    sys.stdin.read()
    print(json.dumps(client.end()))
