"""`python -m tests.releases.stored_records` prints what today's code reads and no reply shows.

It opens the database of CALAMARI_CONFIG, with that server's secret key.
"""

from __future__ import annotations

import json
import os

import django
import msgspec


def main() -> None:
    os.environ["DJANGO_SETTINGS_MODULE"] = "cthulhu.persistence.settings"
    django.setup()
    # These use the models, so Django must be set up first
    from cthulhu.persistence import mirror_copies, notifications, work
    from cthulhu.rados.holds.backfill_limit import BackfillLimit, steps_of
    from cthulhu.rados.holds.hold import Hold
    from cthulhu.storage.rbd.mirror_copies import Copy

    holds = msgspec.convert(work.load("hold"), list[Hold])
    limits = [hold for hold in holds if isinstance(hold.setting, BackfillLimit)]
    others = [hold for hold in holds if hold not in limits]
    copies = [
        copy
        for text in mirror_copies.load().values()
        for copy in msgspec.json.decode(text, type=dict[str, Copy]).values()
    ]
    found = {
        "histories": {
            copy.id: [mark[:2] for mark in msgspec.to_builtins(copy.marks)] for copy in copies
        },
        "restoring_commands": [hold.setting.command(hold.name, hold.before) for hold in others],
        "lifting_steps": steps_of((hold.setting, hold.before) for hold in limits),
        "secrets": {target.name: target.secrets for target in notifications.load()},
    }
    print(json.dumps(found))


if __name__ == "__main__":
    main()
