"""Runs the manual's examples through a client that openapi-python-client has generated.

The test writes the examples to standard input as JSON. No request is made by hand: each goes
through the generated function of its operation, with the generated models.
"""

import importlib
import inspect
import json
import pkgutil
import ssl
import sys
import typing

# The client exists only while the test runs.
import cadastre_client  # type: ignore[import-not-found]
import cadastre_client.api  # type: ignore[import-not-found]


def operations() -> dict[str, typing.Callable[..., typing.Any]]:
    """Imports every generated operation, by its id in lower case."""
    found = {}
    for module in pkgutil.walk_packages(cadastre_client.api.__path__, "cadastre_client.api."):
        if not module.ispkg:
            name = module.name.rsplit(".", 1)[1].replace("_", "")
            found[name] = importlib.import_module(module.name).sync_detailed
    return found


def typed(annotation: typing.Any, value: object) -> object:
    """Converts a value to the first type of the annotation."""
    kind = (typing.get_args(annotation) or [annotation])[0]
    return kind.from_dict(value) if hasattr(kind, "from_dict") else kind(value)


def main() -> None:
    job = json.load(sys.stdin)
    functions = operations()
    trust = ssl.create_default_context(cafile=job["ca"])
    answers = []
    for example in job["examples"]:
        function = functions[example["operation"].lower()]
        parameters = inspect.signature(function).parameters
        arguments = {name: typed(parameters[name].annotation, value) for name, value in example["arguments"].items()}
        client = cadastre_client.AuthenticatedClient(
            job["url"], token=example["token"], verify_ssl=trust, raise_on_unexpected_status=True, httpx_args={"trust_env": False}
        )
        response = function(client=client, **arguments)
        answers.append({"status": response.status_code, "body": response.parsed.to_dict()})
    json.dump({"operations": len(functions), "answers": answers}, sys.stdout)


main()
