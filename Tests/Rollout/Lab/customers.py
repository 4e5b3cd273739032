"""customers.py STOP HOST…: asks web servers until the file STOP exists, then prints how often each answer came, as JSON.

Each server also has one slow request open all the time: an upload that ends only at the stop.
"""

import collections
import concurrent.futures
import http.client
import json
import os
import sys
import time

# gunicorn reads this much with the headers. With more, it would reset the connection, as the app ignores the body.
SIZE = 2000


def answer(connection: http.client.HTTPConnection) -> str:
    response = connection.getresponse()
    response.read()
    return str(response.status)


def ask(host: str) -> str:
    connection = http.client.HTTPConnection(host, timeout=60)
    try:
        connection.request("GET", "/")
        return answer(connection)
    except (OSError, http.client.HTTPException) as error:
        return repr(error)
    finally:
        connection.close()


def keep_asking(host: str, stop: str) -> list[str]:
    answers = [ask(host)]
    while not os.path.exists(stop):
        time.sleep(0.1)
        answers.append(ask(host))
    return answers


def begin_upload(host: str) -> http.client.HTTPConnection:
    connection = http.client.HTTPConnection(host, timeout=60)
    connection.request("POST", "/", headers={"Content-Length": str(SIZE)})
    return connection


def upload(connection: http.client.HTTPConnection, stop: str) -> list[str]:
    sent = 0
    try:
        while not os.path.exists(stop):
            connection.send(b".")
            sent += 1
            time.sleep(0.5)
        connection.send(b"." * (SIZE - sent))
        return ["slow " + answer(connection)]
    except (OSError, http.client.HTTPException) as error:
        return [f"slow {error!r}"]


def main(stop: str, *hosts: str) -> None:
    with concurrent.futures.ThreadPoolExecutor(2 * len(hosts)) as pool:
        jobs = [pool.submit(upload, connection, stop) for connection in [begin_upload(host) for host in hosts]]
        jobs += [pool.submit(keep_asking, host, stop) for host in hosts]
        print("asking", flush=True)
        print(json.dumps(collections.Counter(text for job in jobs for text in job.result())))


if __name__ == "__main__":
    main(*sys.argv[1:])
