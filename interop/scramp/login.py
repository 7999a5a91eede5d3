"""Logs in through the JSON gateway with an independent SCRAM client, and prints the token."""

import json
import sys
from base64 import b64decode, b64encode
from urllib.request import ProxyHandler, build_opener

from scramp import ScramClient

url, user, password = sys.argv[1:]


def step(message, **fields):
    body = json.dumps({"data": b64encode(message.encode()).decode(), **fields})
    response = json.load(build_opener(ProxyHandler({})).open(f"{url}/v3/sasl/step", body.encode()))
    return response, b64decode(response["data"]).decode()


client = ScramClient(["SCRAM-SHA-256"], user, password)
first, challenge = step(client.get_client_first(), mechanism=client.mechanism_name)
client.set_server_first(challenge)
final, signature = step(client.get_client_final(), session=first["session"])
client.set_server_final(signature)
print(final["token"])
