"""emulator_process.py redfish|ipmi: an emulator whose machine is at the other end of its standard streams."""
import json
import logging
import os
import sys
import uuid
from pathlib import Path
from unittest import mock

SETTINGS, FIRST_FACTS = json.loads(input()), json.loads(input())


def call(*words):
    print(json.dumps(words), flush=True)
    return json.loads(input())


def facts():
    return call("note")


def redfish():
    import bcrypt
    from sushy_tools.emulator import main
    from sushy_tools.emulator.resources.systems.fakedriver import FakeDriver
    from werkzeug.serving import make_server

    signals = {"On": "on", "ForceOff": "off", "GracefulShutdown": "shutdown", "ForceRestart": "reset"}
    FakeDriver.get_power_state = lambda *_: "On" if facts()["is_on"] else "Off"
    FakeDriver.set_power_state = lambda _, __, kind: call("signal", signals[kind])
    FakeDriver.get_boot_device = lambda *_: "Pxe" if facts()["override"] == "network" else "Hdd"
    FakeDriver.set_boot_device = lambda _, __, name: call("set_boot", {"Pxe": "network", "Hdd": "disk"}[name], True)
    digest = bcrypt.hashpw(SETTINGS["password"].encode(), bcrypt.gensalt(4)).decode()
    Path("users").write_text(f"{SETTINGS['user']}:{digest}\n")
    system = {"uuid": FIRST_FACTS["uuid"], "name": "machine", "nics": [{"mac": FIRST_FACTS["mac"]}]}
    main.app.configure(extra_config={
        "SUSHY_EMULATOR_FAKE_DRIVER": True, "SUSHY_EMULATOR_FAKE_SYSTEMS": [system],
        "SUSHY_EMULATOR_STATE_DIR": os.getcwd(), "SUSHY_EMULATOR_AUTH_FILE": os.path.abspath("users")})
    logging.disable(logging.ERROR)
    server = make_server("127.0.0.1", 0, main.app, ssl_context=tuple(SETTINGS["tls"]))
    print(server.server_port, flush=True)
    server.serve_forever()


def inventory(serial):
    """A FRU with only a product area, whose fifth field is the serial number."""
    def summed(data):
        return data + bytes([-sum(data) % 256])
    area = b"\x01\x08\x00" + b"\xc0" * 4 + bytes([0xc0 + len(serial)]) + serial.encode() + b"\xc0\xc0\xc1"
    return summed(bytes([1, 0, 0, 0, 1, 0, 0])) + summed(area.ljust(63, b"\0"))


def ipmi():
    from pyghmi.ipmi import bmc
    from pyghmi.ipmi.private import serversession

    class Accounts(dict):
        def get(self, user):
            call("note", "login")
            return super().get(user)

    class Controller(bmc.Bmc):
        def get_system_guid(self):
            return uuid.UUID(facts()["uuid"])

        def get_power_state(self):
            return int(facts()["is_on"])

        def get_boot_device(self):
            return {"network": "network", "disk": "hd", None: "default"}[facts()["override"]]

        def set_boot_device(self, device):
            call("set_boot", {"network": "network", "hd": "disk", "default": None}[device])

        def control_chassis(self, request, session):
            name = {0: "off", 1: "on", 3: "reset", 5: "shutdown"}[request["data"][0]]
            call("signal", name)
            if name not in SETTINGS["unanswered"]:
                session.send_ipmi_response()

        def set_system_boot_options(self, request, session):
            if request["data"][0] == 5:
                call("note", "efi" if request["data"][1] & 0x20 else "bios")
                session = mock.Mock() if "boot" in SETTINGS["unanswered"] else session
            super().set_system_boot_options(request, session)

        def handle_raw_request(self, request, session):
            if request["netfn"] != 10 or not facts()["serial"]:
                return super().handle_raw_request(request, session)
            fru = inventory(facts()["serial"])
            if request["command"] == 0x10:
                return session.send_ipmi_response(data=[len(fru), 0, 0])
            _, start, _, count = request["data"][:4]
            return session.send_ipmi_response(data=[count, *fru[start:start + count]])

    if not SETTINGS["has_suite_17"]:
        del serversession.CIPHER_SUITE_MAP[3, 4]
    controller = Controller(Accounts({SETTINGS["user"]: SETTINGS["password"]}), port=0, address="::ffff:127.0.0.1")
    controller.port = controller.serversocket.getsockname()[1]
    print(controller.port, flush=True)
    controller.listen()


{"redfish": redfish, "ipmi": ipmi}[sys.argv[1]]()
