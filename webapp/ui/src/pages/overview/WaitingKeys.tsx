import { Button, Checkbox, Text } from "@mantine/core";
import type { UseQueryResult } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Reply } from "@/api/client";
import type { KeyRow } from "@/api/types";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { useCanWrite } from "@/components/useCan";
import { acceptWaiting, waits } from "@/hosts/keySheets";
import classes from "./Overview.module.css";

interface Props {
  query: UseQueryResult<Reply<KeyRow[]>>;
  waiting: KeyRow[];
}

/** Pending minion keys with their fingerprints; one or several can be accepted. */
export default function WaitingKeys({ query, waiting }: Props) {
  const { t } = useTranslation("overview");
  const { t: ofHosts } = useTranslation("hosts");
  const canWrite = useCanWrite("key", "update");
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const chosen = waiting.filter((key) => waits(key) && ticked.includes(key.id));
  const several = canWrite && waiting.filter(waits).length > 1;
  return (
    <Card
      title={t("keys.title")}
      query={query}
      lines={2}
      actions={
        several && (
          <CardButton disabled={chosen.length === 0} run={(from) => acceptWaiting(chosen, ofHosts, from)}>
            {t("keys.acceptChosen", { count: chosen.length })}
          </CardButton>
        )
      }
    >
      {() => (
        <>
          <Text size="sm">{t("keys.lead")}</Text>
          <ul className={classes.list}>
            {waiting.map((key) => (
              <li key={key.id} className={classes.item}>
                <div className={classes.row}>
                  {several && (
                    <Checkbox
                      size="xs"
                      aria-label={t("keys.choose", { host: key.id })}
                      disabled={!waits(key)}
                      checked={waits(key) && ticked.includes(key.id)}
                      onChange={(event) =>
                        setTicked(
                          event.currentTarget.checked ? [...ticked, key.id] : ticked.filter((id) => id !== key.id),
                        )
                      }
                    />
                  )}
                  <div className={classes.grow}>
                    <Text fw={500}>{key.id}</Text>
                    <Text size="xs" ff="monospace" className="calamari-quiet calamari-break">
                      {key.fingerprint || t("keys.noFingerprint")}
                    </Text>
                  </div>
                  {canWrite && waits(key) && (
                    <Button
                      size="compact-sm"
                      aria-label={t("keys.acceptHost", { host: key.id })}
                      onClick={(event) => acceptWaiting([key], ofHosts, event.currentTarget)}
                    >
                      {t("keys.accept")}
                    </Button>
                  )}
                </div>
              </li>
            ))}
          </ul>
        </>
      )}
    </Card>
  );
}
