import { ActionIcon, Popover } from "@mantine/core";
import { lazy, Suspense, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { useShortcuts } from "@/app/shortcuts";
import { Icon } from "@/icons";
import { rememberSeen, useUnseenFailures } from "./data";
import classes from "./RequestTray.module.css";

const TrayPanel = lazy(() => import("./TrayPanel"));

/** In every page's header: the number of running and failed requests, and on demand the list. */
export function RequestTray({ fsid }: { fsid: string }) {
  const { t } = useTranslation();
  const button = useRef<HTMLButtonElement>(null);
  const [opened, setOpened] = useState(false);
  const { rows, running, failed, everyFailure, seen } = useUnseenFailures(fsid);

  function turn(open: boolean) {
    setOpened(open);
    const last = everyFailure
      .map(({ completed_at: ended }) => ended!)
      .toSorted()
      .at(-1);
    if (open || !last) return;
    // What was shown has been seen.
    rememberSeen(fsid, last);
  }

  useShortcuts(
    useMemo(() => [{ keys: "t", label: t("tray.key"), group: "everywhere", run: () => button.current?.click() }], [t]),
  );

  const parts = [
    running.length > 0 ? t("tray.running", { count: running.length }) : t("tray.idle"),
    failed.length > 0 && t("tray.failed", { count: failed.length }),
  ];
  const label = rows ? parts.filter(Boolean).join(", ") : t("tray.label");
  return (
    <div className={classes.anchor}>
      <Popover
        opened={opened}
        onChange={turn}
        width="min(27rem, calc(100vw - 1.5rem))"
        position="bottom-end"
        shadow="md"
        trapFocus
        returnFocus
      >
        <Popover.Target>
          <ActionIcon
            ref={button}
            variant="default"
            size={30}
            aria-label={label}
            title={label}
            onClick={() => turn(!opened)}
          >
            <Icon name="requests" />
          </ActionIcon>
        </Popover.Target>
        <Popover.Dropdown className={classes.panel}>
          <Suspense fallback={t("loading")}>
            <TrayPanel fsid={fsid} seen={seen} returnTo={button} onClose={() => turn(false)} />
          </Suspense>
        </Popover.Dropdown>
      </Popover>
      {(failed.length > 0 || running.length > 0) && (
        <span className={classes.count} data-failed={failed.length > 0 || undefined} aria-hidden="true">
          {failed.length > 0 ? "!" : Math.min(running.length, 99)}
        </span>
      )}
    </div>
  );
}
