"""An SMTP server, on loopback unless at=HOST:PORT is given, that writes each mail to a file and relays nothing.

It ends when its standard input does. Python's own parser reads the mail, so that tests compare with
what another program makes of it.
"""
import asyncio
import base64
import email
import email.policy
import json
import logging
import os
import ssl
import sys
import warnings
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, Session

directory, user, password, *options = sys.argv[1:]
warnings.simplefilter("ignore")
logging.disable(logging.CRITICAL)


def text(value: object) -> str:
    # Python 3.11 keeps the blank before a value that begins on the line after its name.
    return str(value).removeprefix(" ").encode("utf-8", "surrogateescape").decode("utf-8", "replace")


class Handler:
    count = 0
    deferred: set[str] = set()
    begun: dict[Session, int] = {}

    async def handle_MAIL(self, server: SMTP, session: Session, envelope: Envelope, address: str, mail_options: list[str]) -> str:
        self.begun[session] = self.begun.get(session, 0) + 1
        if "busy" in options or "three-mails" in options and self.begun[session] > 3:
            return "421 4.4.2 no more mail in this session"
        envelope.mail_from = address
        envelope.mail_options.extend(mail_options)
        return "250 OK"

    async def handle_RCPT(self, server: SMTP, session: Session, envelope: Envelope, address: str, rcpt_options: list[str]) -> str:
        if address.startswith("unknown"):
            return f"550 5.1.1 <{address}> is not known here"
        if address.startswith("later") and address not in self.deferred:
            self.deferred.add(address)
            return f"451 4.7.1 <{address}> try again later"
        if address.startswith("closing") and self.begun[session] > 1 or address.startswith("poison"):
            return "421 4.7.0 closing the connection"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: SMTP, session: Session, envelope: Envelope) -> str:
        if envelope.rcpt_tos[0].startswith("spam"):
            return "554 5.7.1 the content is refused"
        assert isinstance(envelope.content, bytes)
        raw = envelope.content.decode("utf-8")
        message: Any = email.message_from_string(raw, policy=email.policy.default)
        self.count += 1
        path = os.path.join(directory, f"{self.count:06}")
        with open(path, "w") as file:
            json.dump({
                "From": envelope.mail_from,
                "To": envelope.rcpt_tos,
                "SMTPUTF8": envelope.smtp_utf8,
                "Raw": raw,
                "Header": {name: text(value) for name, value in message.items()},
                "Body": message.get_body().get_content().replace("\r\n", "\n"),
                "Attachments": {part.get_filename(): base64.b64encode(part.get_payload(decode=True)).decode() for part in message.iter_attachments()},
            }, file)
        os.rename(path, path + ".json")
        return "250 OK"


def authenticate(server: SMTP, session: Session, envelope: Envelope, mechanism: str, data: Any) -> AuthResult:
    return AuthResult(success=(data.login, data.password) == (user.encode(), password.encode()), handled=False)


async def main() -> None:
    loop, handler = asyncio.get_running_loop(), Handler()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(os.path.join(directory, "cert.pem"), os.path.join(directory, "key.pem"))
    implicit = "implicit-tls" in options
    starttls = not implicit and "no-tls" not in options and "local" not in options
    host, _, port = next((o[3:] for o in options if o.startswith("at=")), "127.0.0.1:0").partition(":")
    server = await loop.create_server(lambda: SMTP(
        handler, hostname="relay.test", tls_context=tls if starttls else None, require_starttls=starttls,
        authenticator=authenticate, auth_required="local" not in options, auth_require_tls=starttls,
        auth_exclude_mechanism=["PLAIN"] if "login-only" in options else [], enable_SMTPUTF8="no-smtputf8" not in options,
    ), host, int(port), ssl=tls if implicit else None)
    print(server.sockets[0].getsockname()[1], flush=True)
    await loop.run_in_executor(None, sys.stdin.read)


asyncio.run(main())
