import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { isServersMinion } from "@/api/minions";
import { queries } from "@/api/queries";
import type { KeyRow } from "@/api/types";
import { PageLink, useFsid } from "@/app/links";
import { Card } from "@/components/Card";
import { type Column, DataTable } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import type { RowAction } from "@/components/RowMenu";
import { useCanWrite } from "@/components/useCan";
import classes from "@/hosts/Hosts.module.css";
import { bulkKeys, keyActions } from "@/hosts/keySheets";
import { AgentMark, KeyMark } from "./marks";

/** Waiting ones first: somebody has to decide. */
const ORDER: Record<KeyRow["status"], number> = { pre: 0, denied: 1, rejected: 2, accepted: 3 };

export function KeysTab() {
  const { t } = useTranslation("hosts");
  const query = useQuery(queries.agents());
  return (
    <Card title={t("tab.keys")} query={query} titleHidden lines={8}>
      {(rows) => <Keys rows={rows} />}
    </Card>
  );
}

function Keys({ rows }: { rows: KeyRow[] }) {
  const { t } = useTranslation("hosts");
  const fsid = useFsid();
  const navigate = useNavigate();
  const canWrite = useCanWrite("key");
  const sorted = useMemo(
    () => rows.toSorted((a, b) => ORDER[a.status] - ORDER[b.status] || a.id.localeCompare(b.id)),
    [rows],
  );
  const columns = useMemo<Column<KeyRow>[]>(
    () => [
      {
        key: "host",
        title: t("column.host"),
        cell: ({ id, agent }) =>
          isServersMinion(id) ? (
            <>
              {id}
              <Hint>{t(agent.state === "ok" ? "keys.ofThisServer" : "keys.ofAServer")}</Hint>
            </>
          ) : (
            <PageLink page="hosts" id={agent.server ?? id}>
              {id}
            </PageLink>
          ),
        sort: ({ id }) => id,
      },
      {
        key: "status",
        title: t("column.key"),
        cell: ({ status }) => <KeyMark status={status} />,
        sort: ({ status }) => t(`status.${status}`),
      },
      {
        key: "fingerprint",
        title: t("column.fingerprint"),
        cell: ({ fingerprint }) => (
          <span className={`calamari-code calamari-break ${classes.fingerprint}`}>
            {fingerprint || t("keys.noFingerprint")}
          </span>
        ),
        sort: ({ fingerprint }) => fingerprint ?? "",
      },
      {
        key: "agent",
        title: t("column.agent"),
        cell: ({ id, agent }) => !isServersMinion(id) && <AgentMark agent={agent} />,
        sort: ({ agent }) => agent.state,
        optional: true,
      },
    ],
    [t],
  );
  const open = ({ id, agent }: KeyRow, tab?: string) =>
    void navigate({
      to: `/cluster/${fsid}/hosts/${encodeURIComponent(agent.server ?? id)}`,
      search: () => (tab ? { tab } : {}),
    });
  const actions = (row: KeyRow): RowAction[] => {
    const changes = canWrite ? keyActions(row, t) : [];
    // This server would accept its own key again.
    if (isServersMinion(row.id)) return row.agent.state === "ok" ? [] : changes;
    return [
      ...changes.slice(0, -1),
      { key: "doctor", label: t("examine"), icon: "health", run: () => open(row, "doctor") },
      ...changes.slice(-1),
    ];
  };
  return (
    <DataTable
      main="keys"
      caption={t("keys.caption")}
      columns={columns}
      rows={sorted}
      rowKey={({ id }) => id}
      onOpen={(row) => isServersMinion(row.id) || open(row)}
      actions={actions}
      bulk={canWrite ? (chosen) => bulkKeys(chosen, t) : undefined}
      empty={t("keys.empty")}
    />
  );
}
