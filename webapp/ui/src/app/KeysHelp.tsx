import { useTranslation } from "react-i18next";
import { Dialog } from "@/components/Dialog";
import classes from "./KeysHelp.module.css";
import { type Shortcut, type ShortcutGroup, useRegisteredShortcuts } from "./shortcuts";

const ORDER: ShortcutGroup[] = ["everywhere", "go", "table", "page"];

/** `?`: the active keyboard shortcuts. */
export default function KeysHelp({ opened, onClose }: { opened: boolean; onClose: () => void }) {
  const { t } = useTranslation();
  const all = useRegisteredShortcuts().flat();
  const groups = ORDER.map((group) => {
    const keys = new Map<string, Shortcut>();
    for (const one of all) if (one.group === group) keys.set(one.keys, one);
    return { group, keys: [...keys.values()] };
  }).filter(({ keys }) => keys.length > 0);
  return (
    <Dialog opened={opened} onClose={onClose} title={t("keys.title")} size="lg">
      <div className={classes.groups}>
        {groups.map(({ group, keys }) => (
          <section key={group} aria-label={t(`keys.${group}`)}>
            <h3 className={classes.group}>{t(`keys.${group}`)}</h3>
            <dl className={classes.list}>
              {keys.map((one) => (
                <div key={one.keys} className={classes.row}>
                  <dt>
                    <Keys keys={one.keys} />
                  </dt>
                  <dd>{one.label}</dd>
                </div>
              ))}
            </dl>
          </section>
        ))}
      </div>
    </Dialog>
  );
}

const NAMES: Record<string, string> = { Enter: "↵", Escape: "Esc" };

function Keys({ keys }: { keys: string }) {
  const { t } = useTranslation();
  return keys.split(" ").map((key, at) => (
    <span key={key + String(at)}>
      {at > 0 && <span className="calamari-quiet"> {t("keys.then")} </span>}
      <kbd className={classes.key}>{NAMES[key] ?? key}</kbd>
    </span>
  ));
}
