import { Alert, Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import type { RequestRow } from "@/api/types";
import { useFsid } from "@/app/links";
import { CodeBlock } from "@/components/CodeBlock";
import { Dialog } from "@/components/Dialog";
import { Equivalent } from "@/components/Equivalent";
import { Facts } from "@/components/Facts";
import { Hint } from "@/components/Hint";
import { ObjectGate } from "@/components/ObjectGate";
import { useCanWrite } from "@/components/useCan";
import { useFormat } from "@/format/useFormat";
import { confirmRetry, originalCall, canRetry, type RequestDetail } from "./retry";
import { confirmCancel } from "@/requests/phases";
import { Progress, Steps } from "@/requests/Steps";
import { RequestObject } from "./RequestObject";

/** One request: its steps with their times, its error and its output. */
export function RequestDrawer({ id, onClose }: { id: string; onClose: () => void }) {
  const { t } = useTranslation("requests");
  const fsid = useFsid();
  // Under the cluster's requests key, so that each request change on the stream refetches it.
  const query = useQuery(read("/api/v2/request/{id}", { params: { id }, key: [...keys.requests(fsid), "one", id] }));
  return (
    <Dialog opened onClose={onClose} title={t("detailTitle")} size="xl">
      <ObjectGate page="requests" name={id} query={query} found={query.data?.data}>
        {(row) => <RequestItem row={row} onClose={onClose} />}
      </ObjectGate>
    </Dialog>
  );
}

function RequestItem({ row, onClose }: { row: RequestDetail; onClose: () => void }) {
  const { t } = useTranslation("requests");
  const format = useFormat();
  const canWrite = useCanWrite("task", "update");
  return (
    <div className="calamari-stack">
      <Text fw={600}>{row.headline}</Text>
      <Steps row={row} />
      <Progress row={row} />
      <Facts
        facts={[
          { label: t("now"), value: row.state === "complete" ? null : row.status },
          { label: t("about"), value: <RequestObject row={row} /> },
          { label: t("step.requested"), value: row.requested_at && format.full(row.requested_at) },
          { label: t("step.ended"), value: row.completed_at && format.full(row.completed_at) },
          { label: t("column.user"), value: row.user },
          { label: t("column.server"), value: row.server },
          { label: t("attempt"), value: row.attempt > 1 ? row.attempt : null },
          { label: t("id"), value: <span className="calamari-code">{row.id}</span> },
        ]}
      />
      {row.error && (
        <Alert color="red" variant="light" title={t("error")}>
          {row.error_message}
        </Alert>
      )}
      <Output row={row} />
      <RequestCommands row={row} />
      {canWrite && row.state !== "complete" && (
        <Button
          variant="default"
          onClick={() => {
            onClose();
            confirmCancel(row, t, null);
          }}
        >
          {t("cancelButton")}
        </Button>
      )}
      {canWrite && canRetry(row) && (
        <Button
          variant="default"
          onClick={() => {
            onClose();
            confirmRetry(row, t);
          }}
        >
          {t("retry.action")}
        </Button>
      )}
    </div>
  );
}

/** The request's command-line equivalents. */
function RequestCommands({ row }: { row: RequestDetail }) {
  const { t } = useTranslation("requests");
  const action = originalCall(row);
  if (!action) return row.commands.length > 0 && <CodeBlock text={row.commands.join("\n")} label={t("commands")} />;
  return (
    <div>
      <Equivalent actions={[action]} ran={row.commands} />
      {!row.call?.complete && <Hint>{t("retry.incomplete")}</Hint>}
    </div>
  );
}

/** The live output of an `async_command`; other requests have none. */
function Output({ row: { id, state } }: { row: RequestRow }) {
  const { t } = useTranslation("requests");
  const fsid = useFsid();
  const { data, refetch } = useQuery({
    ...read("/api/v2/request/{id}/output", { params: { id }, key: keys.output(fsid, id) }),
    retry: false,
    refetchInterval: false,
  });
  // The last output arrives when the request ends.
  useEffect(() => {
    if (state === "complete") void refetch();
  }, [state, refetch]);
  const said = data?.data;
  if (said?.withheld) {
    return <Hint>{t("outputWithheld")}</Hint>;
  }
  if (!said?.text) return null;
  return (
    <section aria-label={t("output")}>
      {said.offset > 0 && <Hint>{t("outputLost")}</Hint>}
      <CodeBlock text={said.text} label={t("output")} />
      {!said.finished && <Hint>{t("outputLive")}</Hint>}
      {said.finished && typeof said.exit_status === "number" && (
        <Text size="sm">{t("exitStatus", { status: said.exit_status })}</Text>
      )}
    </section>
  );
}
