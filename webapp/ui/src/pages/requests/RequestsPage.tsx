import { SegmentedControl } from "@mantine/core";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import type { RequestRow } from "@/api/types";
import { useFsid } from "@/app/links";
import { choice, text, useUrlState } from "@/app/urlState";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Moment } from "@/components/Moment";
import { Page } from "@/components/Page";
import { applicable } from "@/components/RowMenu";
import { useCanWrite } from "@/components/useCan";
import { useServerList } from "@/components/useServerList";
import { useFormat } from "@/format/useFormat";
import { useNow } from "@/format/useNow";
import { confirmCancel, Phase } from "@/requests/phases";
import classes from "@/requests/Requests.module.css";
import { RequestDrawer } from "./RequestDrawer";
import { RequestObject } from "./RequestObject";

/** `find` is the table's own: the server looks for it in the headlines. */
const SEARCH = { show: choice(["all", "running", "failed"], "all"), task: text(), find: text() };

export default function RequestsPage() {
  const { t } = useTranslation("requests");
  const fsid = useFsid();
  const [{ show, task, find }, set] = useUrlState(SEARCH);
  const words = useMemo(
    () => ({
      state: show === "running" ? "submitted" : undefined,
      phase: show === "failed" ? "failed" : undefined,
      headline__contains: find || undefined,
    }),
    [show, find],
  );
  const list = useServerList<RequestRow>([...keys.requests(fsid), "list"], `/api/v2/cluster/${fsid}/request`, words);
  return (
    <Page page="requests" lead={t("lead")}>
      <Card title={t("title")} titleHidden query={list.query} lines={8}>
        {() => (
          <Requests
            rows={list.rows}
            remote={list.remote}
            show={show}
            onShow={(value) => set({ show: value })}
            onOpen={(row) => set({ task: row.id }, { push: true })}
          />
        )}
      </Card>
      {task && <RequestDrawer id={task} onClose={() => set({ task: "" }, { push: true })} />}
    </Page>
  );
}

type Show = "all" | "running" | "failed";

interface Props {
  rows: RequestRow[];
  remote: ReturnType<typeof useServerList>["remote"];
  show: Show;
  onShow: (show: Show) => void;
  onOpen: (row: RequestRow) => void;
}

function Requests({ rows, remote, show, onShow, onOpen }: Props) {
  const { t } = useTranslation("requests");
  const canWrite = useCanWrite("task", "update");
  const columns = useMemo<Column<RequestRow>[]>(
    () => [
      {
        key: "headline",
        title: t("column.headline"),
        cell: (row) => (
          <button type="button" className="calamari-linkbutton" onClick={() => onOpen(row)}>
            {row.headline}
          </button>
        ),
      },
      {
        key: "phase",
        title: t("column.phase"),
        cell: (row) => (
          <>
            <Phase row={row} />
            {row.progress && <span className="calamari-quiet"> {t("share", { ...row.progress })}</span>}
          </>
        ),
      },
      { key: "about", title: t("about"), cell: (row) => <RequestObject row={row} />, optional: true },
      { key: "user", title: t("column.user"), cell: (row) => row.user },
      { key: "requested", title: t("column.requested"), cell: (row) => <Moment time={row.requested_at} /> },
      { key: "duration", title: t("column.duration"), cell: (row) => <Took row={row} />, end: true, optional: true },
      { key: "server", title: t("column.server"), cell: (row) => row.server, extra: true },
    ],
    [t, onOpen],
  );
  const actions = (row: RequestRow) =>
    applicable([
      { key: "detail", label: t("detail"), run: () => onOpen(row) },
      {
        key: "cancel",
        label: t("cancel"),
        icon: "cancel",
        when: canWrite && row.state !== "complete",
        run: (from) => confirmCancel(row, t, from),
      },
    ]);
  return (
    <DataTable
      main="tasks"
      caption={t("caption")}
      columns={columns}
      rows={rows}
      rowKey={(row) => row.id}
      rowName={(row) => row.headline}
      onOpen={onOpen}
      actions={actions}
      remote={remote}
      empty={t("empty")}
      toolbar={
        <SegmentedControl
          size="xs"
          aria-label={t("show")}
          value={show}
          onChange={(value) => onShow(value as Show)}
          data={(["all", "running", "failed"] as const).map((value) => ({ value, label: t(value) }))}
        />
      }
    />
  );
}

function Took({ row }: { row: RequestRow }) {
  const format = useFormat();
  const now = useNow();
  if (!row.requested_at) return null;
  const end = row.completed_at ? Date.parse(row.completed_at) : now;
  return <span className={classes.line}>{format.duration((end - Date.parse(row.requested_at)) / 1000)}</span>;
}
