"""The calamari-ctl command lines that are equivalent to an API call."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cthulhu.manager import Manager
from cthulhu.orchestrator.actions.services import checked
from cthulhu.orchestrator.specs import write_specs
from cthulhu.resource import ServiceResource


class TypedResource(ServiceResource):
    """A resource whose calls have equivalent calamari-ctl commands."""

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: dict[str, Any],
    ) -> Sequence[str]:
        """Empty if calamari-ctl has no such command. Raises Invalid for an invalid service spec."""
        chosen = ["--cluster", fsid] if fsid is not None and len(manager.clusters()) > 1 else []
        return [
            _line([*words, *chosen], text)
            for words, text in lines_for(self.name, method, rest, attributes)
        ]


def lines_for(
    resource: str, method: str, rest: Sequence[str], given: Mapping[str, Any]
) -> Iterator[tuple[list[str], str]]:
    """The words of each command, and what it reads from standard input."""
    force = ["--force"] if given.get("force") else []
    plan = ["--plan-id", given["plan_id"]] if given.get("plan_id") else []
    match (resource, method, *rest):
        case ("host", "POST"):
            labels = [word for label in given.get("labels") or () for word in ("--label", label)]
            yield ["host", "add", str(given["name"]), *labels], ""
        case ("host", "DELETE", name):
            yield ["host", "remove", name], ""
        case ("host", "POST", name, _, "give_up"):
            yield ["host", "remove", "--dead", name], ""
        case ("host", "POST", name, _, verb):
            yield ["host", verb.replace("_", "-"), *force, name], ""
        case ("daemon", "POST", name, _, verb):
            yield ["daemon", verb, *force, name], ""
        case ("service", "POST", name, _, "restart"):
            yield ["service", "restart", name], ""
        case ("service", "POST" | "PUT", *_):
            yield _apply(given["spec"])
        case ("service", "DELETE", name):
            yield ["service", "remove", name], ""
        case ("osd_removal", "POST"):
            verb = "replace" if given.get("replace") else "remove"
            wipe = ["--zap"] if given.get("zap") else []
            osds = given["osd"], *given.get("others", ())
            yield ["osd", verb, *wipe, *force, *map(str, osds)], ""
        case ("osd_removal", "PATCH", osd) if given.keys() == {"new_disk"}:
            yield ["osd", "new-disk", osd, str(given["new_disk"])], ""
        case ("disk", "POST", disk, _, "zap"):
            host, _, name = disk.partition(":")
            one = ["--uuid", str(given["uuid"])] if given.get("uuid") else []
            yield ["disk", "zap", host, f"/dev/{name.replace('!', '/')}", *one], ""
        case ("osd_removal", "DELETE", osd):
            yield ["osd", "keep", osd], ""
        case ("cluster_spec", "PUT", name):
            text = given["document"]
            yield (
                ["apply", "--name", name, *plan, "-f", "-"],
                (text if isinstance(text, str) else json.dumps(text)).rstrip() + "\n",
            )
        case ("cluster_spec", "DELETE", name):
            yield ["declared", "delete", name], ""
        case ("cluster_spec", "POST", name, _, "purge"):
            yield ["declared", "delete", name, "--confirm", name], ""
        case ("cluster_spec", "POST", name, _, "adopt"):
            storage = ["--storage"] if given.get("storage") else []
            yield ["declared", "adopt", name, *storage, "--cluster", given["fsid"]], ""
        case ("cluster_spec", "POST", name, _, "revert"):
            yield ["declared", "revert", name, str(given["version"]), *plan], ""
        case ("cluster_spec", "POST", name, _, "release"):
            yield ["declared", "release", name], ""
        case ("orchestrator", "POST", fsid, _, "give_up"):
            yield ["cluster", "give-up", *force, fsid], ""
        case ("cluster", "POST") if not given.get("settings"):
            join = ["--join", *given["join"]] if given.get("join") else []
            address = ["--address", str(given["address"])] if given.get("address") else []
            yield ["cluster", "create", str(given["host"]), *address, *join], ""
            yield from map(_apply, given.get("services") or ())


def _apply(spec: Any) -> tuple[list[str], str]:
    return ["service", "apply", "-f", "-"], write_specs([checked(spec)])


def _line(words: Sequence[str], text: str) -> str:
    line = shlex.join(["calamari-ctl", *words])
    end, taken = "END", set(text.splitlines())
    while end in taken:
        end += "_"
    return f"{line} <<'{end}'\n{text}{end}" if text else line
