import { Alert } from "@mantine/core";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import { CardButton } from "@/components/buttons";
import { type Focus, openForm, openSheet } from "@/components/sheets";
import { useCanWrite } from "@/components/useCan";
import classes from "@/hosts/Hosts.module.css";
import { Icon } from "@/icons";
import { startUpgrade, steerUpgrade, type UpgradeStart } from "./actions";
import type { Orchestrator } from "./data";
import { offers } from "./useOrchestrated";
import { Waited } from "./Waited";

/** cephadm cannot list the versions that exist, so the user types one. */
export function askToUpgrade({ id: fsid, name }: Orchestrator, t: TFunction<"orchestrator">, returnTo: Focus): void {
  openForm<UpgradeStart>({
    title: t("upgrade.start.title"),
    text: t("upgrade.start.text"),
    button: t("upgrade.start.button"),
    fields: [
      { name: "version", label: t("upgrade.version"), help: t("upgrade.versionHelp"), required: true },
      { name: "image", label: t("upgrade.image"), help: t("upgrade.imageHelp") },
    ],
    initial: { version: "", image: "" },
    action: (body) => startUpgrade(fsid, body),
    headline: ({ version }) => t("upgrade.start.headline", { version }),
    desiredState: true,
    danger: true,
    typed: name,
    always: true,
    returnTo,
  });
}

/** The progress of an upgrade, with the buttons that pause, resume and stop it. */
export function Upgrade({ state }: { state: Orchestrator }) {
  const { t } = useTranslation("orchestrator");
  const canWrite = useCanWrite("orchestrator", "update");
  if (!state.upgrade) return null;
  const { version, done, left, paused, why, waiting_since: since } = state.upgrade;
  const { phase, keys_done: rotated = 0, keys_left: unrotated = [] } = state.upgrade;
  const verbs = ([paused ? "resume" : "pause", "stop"] as const).filter(
    (verb) => canWrite && offers(state, `${verb}_upgrade`),
  );
  const ask = (verb: (typeof verbs)[number], returnTo: Focus) =>
    openSheet({
      actions: [steerUpgrade(state.id, verb)],
      title: t(`upgrade.${verb}`),
      text: t("upgrade.text"),
      button: t(`upgrade.${verb}`),
      desiredState: true,
      returnTo,
    });
  return (
    <Alert
      role="note"
      color={paused ? "orange" : "gray"}
      variant="light"
      icon={<Icon name={paused ? "clock" : "running"} />}
      title={t(paused ? "upgrade.paused" : "upgrade.running", { version })}
    >
      <div className={classes.banner}>
        <div>
          <p>
            {phase === "keys"
              ? t("upgrade.keys", { done: rotated, total: rotated + unrotated.length })
              : t("upgrade.progress", { done, total: done + left.length })}
          </p>
          {why && (
            <p>
              <Waited why={why} since={since ?? null} />
            </p>
          )}
        </div>
        <div className={classes.ways}>
          {verbs.map((verb) => (
            <CardButton key={verb} run={(from) => ask(verb, from)}>
              {t(`upgrade.${verb}`)}
            </CardButton>
          ))}
        </div>
      </div>
    </Alert>
  );
}
