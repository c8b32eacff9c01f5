import { useEffect, useMemo, useRef } from "react";
import { useTranslation } from "react-i18next";
import { type Shortcut, useShortcuts } from "@/app/shortcuts";

interface Handlers {
  move: (step: 1 | -1) => void;
  toggle: () => void;
  open: () => void;
  /** Of tables whose rows can be changed. */
  edit?: () => void;
}

const NONE: Shortcut[] = [];

/** The keys of a page's main table. */
export function useRowKeys(active: boolean, handlers: Handlers): void {
  const { t } = useTranslation();
  const latest = useRef(handlers);
  const editable = handlers.edit !== undefined;
  useEffect(() => {
    latest.current = handlers;
  });
  const shortcuts = useMemo<Shortcut[]>(
    () =>
      active
        ? [
            { keys: "j", label: t("keys.down"), group: "table", run: () => latest.current.move(1) },
            { keys: "k", label: t("keys.up"), group: "table", run: () => latest.current.move(-1) },
            { keys: "x", label: t("keys.select"), group: "table", run: () => latest.current.toggle() },
            { keys: "Enter", label: t("keys.openRow"), group: "table", run: () => latest.current.open() },
            ...(editable
              ? [{ keys: "e", label: t("keys.edit"), group: "table" as const, run: () => latest.current.edit?.() }]
              : []),
          ]
        : NONE,
    [active, editable, t],
  );
  useShortcuts(shortcuts);
}
