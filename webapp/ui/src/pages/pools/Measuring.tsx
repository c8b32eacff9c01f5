/** The closer look at a pool, which costs too much to run unasked. */

import { Progress } from "@mantine/core";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { create, type Creation, remove } from "@/api/resources";
import { CardButton } from "@/components/buttons";
import { type Focus, openForm } from "@/components/sheets";
import { StateMark, type Tone } from "@/components/StateMark";
import { toasts } from "@/components/toasts";
import { useCanWrite } from "@/components/useCan";
import { WithCode } from "@/components/WithCode";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import classes from "@/storage/breakdown/Breakdown.module.css";
import { breakdownKey, type Measurement } from "@/storage/breakdown/data";

/** The API's default budget. */
const SECONDS = "60";
/** How often a running measurement is read; ms. */
const RUNNING = 1000;
const TONES = { complete: "ok", out_of_time: "warn", cancelled: "info", failed: "err" } satisfies Record<string, Tone>;

export function MeasureButton({ fsid, pool, disabled }: { fsid: string; pool: string; disabled: boolean }) {
  const { t } = useTranslation("breakdown");
  if (!useCanWrite("pool", "update")) return null;
  const open = (returnTo: Focus) =>
    openForm<Omit<Creation<"measurement">, "pool">>({
      title: t("measure.title", { pool }),
      text: t("measure.text"),
      button: t("measure.label"),
      fields: [
        { name: "seconds", kind: "integer", label: t("measure.budget"), help: t("measure.budgetHelp"), required: true },
      ],
      initial: { seconds: SECONDS },
      action: (parsed) => ({ ...create(fsid, "measurement", { ...parsed, pool }), refresh: [breakdownKey(fsid)] }),
      headline: () => t("measure.title", { pool }),
      // The card shows the progress, so no message says "Done".
      onSent: () => {},
      returnTo,
    });
  return (
    <CardButton icon="search" run={open} disabled={disabled}>
      {t("measure.label")}
    </CardButton>
  );
}

/** The progress of a measurement, or how the last one has ended. */
export function MeasurementNote({ fsid, measurement }: { fsid: string; measurement: Measurement }) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  const now = useNow();
  const { state, message, seconds, started_at: started, ended_at: ended } = measurement;
  if (state === "running") return <Running key={started} fsid={fsid} known={measurement} />;
  return (
    <p className={classes.status}>
      <StateMark tone={TONES[state]} wrap>
        {t(`measure.${state}`, { age: format.age(ended ?? started, now), budget: format.duration(seconds) })}{" "}
        {message && <WithCode text={message} />}
      </StateMark>
    </p>
  );
}

function Running({ fsid, known }: { fsid: string; known: Measurement }) {
  const { t } = useTranslation("breakdown");
  const format = useFormat();
  const client = useQueryClient();
  const mayCancel = useCanWrite("pool", "update");
  const { id } = known;
  const key = [...keys.resource(fsid, "measurement"), id, known.started_at];
  const query = useQuery(
    read("/api/v2/cluster/{fsid}/measurement/{id}", { params: { fsid, id }, key, every: RUNNING }),
  );
  const { state, progress, message, seconds } = query.data?.data ?? known;
  // A server that was restarted no longer knows it.
  const isOver = state !== "running" || query.isError;
  useEffect(() => {
    if (isOver) void client.invalidateQueries({ queryKey: breakdownKey(fsid) });
  }, [client, fsid, isOver]);
  const cancel = useMutation({
    mutationFn: () => remove(fsid, "measurement", id).run(),
    onError: (error) => toasts.show({ tone: "bad", text: t("measure.notCancelled"), detail: error.message }),
  });
  return (
    <div className={classes.status}>
      <Progress value={progress * 100} w="10rem" aria-label={t("measure.progress")} />
      <span>{t("measure.running", { percent: format.percent(progress), budget: format.duration(seconds) })}</span>
      {mayCancel && (
        <CardButton icon="cancel" run={() => cancel.mutate()} loading={cancel.isPending || cancel.isSuccess}>
          {t("measure.cancel")}
        </CardButton>
      )}
      <span className="calamari-quiet">{message}</span>
    </div>
  );
}
