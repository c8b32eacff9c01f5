import { Button, Menu } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo, useRef } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import type { ClusterRow } from "@/api/types";
import { Card } from "@/components/Card";
import { type Column, DataTable, plainColumn } from "@/components/DataTable";
import { Hint } from "@/components/Hint";
import { StateMark } from "@/components/StateMark";
import { formatDuration, secondsSince } from "@/format/age";
import { useNow } from "@/format/useNow";
import { Icon } from "@/icons";
import { adminQueries, type TargetRow } from "./data";
import { KINDS } from "./targetFields";
import { createTarget, targetActions } from "./targetSheets";

/** Notification targets and their delivery status. */
export function TargetsCard({ superuser }: { superuser: boolean }) {
  const { t } = useTranslation("admin");
  const query = useQuery(adminQueries.targets());
  const clusters = useQuery(queries.clusters()).data?.data;
  const columns = useMemo<Column<TargetRow>[]>(
    () => [
      plainColumn("name", t("targets.name"), (row) => row.name),
      plainColumn("kind", t("targets.kind"), (row) => t(`targets.kinds.${row.kind}`)),
      {
        key: "to",
        title: t("targets.to"),
        cell: (row) => <span className="calamari-break">{goesTo(row)}</span>,
        sort: goesTo,
      },
      {
        key: "sends",
        title: t("targets.sends"),
        cell: (row) => t(`targets.contents.${contentOf(row)}`),
        optional: true,
      },
      {
        key: "severity",
        title: t("targets.severity"),
        cell: (row) => row.kind !== "heartbeat" && t(`targets.severities.${row.severity}`),
        optional: true,
      },
      { key: "state", title: t("targets.state"), cell: (row) => <State row={row} /> },
    ],
    [t],
  );
  return (
    <Card
      title={t("tab.notifications")}
      query={query}
      titleHidden
      actions={superuser && <AddMenu clusters={clusters ?? []} />}
    >
      {(rows) => (
        <>
          <Hint mb="xs">{t("targets.lead")}</Hint>
          <DataTable
            main="targets"
            caption={t("targets.caption")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.id}
            rowName={(row) => row.name}
            empty={t("targets.empty")}
            actions={superuser ? (row) => targetActions(row, clusters ?? [], t) : undefined}
          />
        </>
      )}
    </Card>
  );
}

function AddMenu({ clusters }: { clusters: ClusterRow[] }) {
  const { t } = useTranslation("admin");
  const button = useRef<HTMLButtonElement>(null);
  return (
    <Menu>
      <Menu.Target>
        <Button ref={button} size="xs" leftSection={<Icon name="plus" size={14} />}>
          {t("targets.create")}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {KINDS.map((kind) => (
          <Menu.Item key={kind} onClick={() => createTarget(kind, clusters, t, button.current)}>
            {t(`targets.kinds.${kind}`)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function contentOf(row: TargetRow) {
  if (row.kind === "heartbeat") return "heartbeat";
  return row.skip_expected ? "unplanned" : (row.sends ?? "events");
}

function goesTo(row: TargetRow): string {
  return row.kind === "email" ? row.recipients.join(", ") : (row.address ?? "");
}

function State({ row }: { row: TargetRow }) {
  const { t, i18n } = useTranslation("admin");
  const now = useNow();
  const age = (since: string) => formatDuration(secondsSince(since, now), i18n.language);
  if (!row.enabled) {
    return (
      <StateMark tone="quiet" icon="lock">
        {t("targets.disabled")}
      </StateMark>
    );
  }
  if (row.failing_since) {
    return (
      <StateMark tone="err" wrap>
        {t("targets.failing", { age: age(row.failing_since), error: row.error })}
      </StateMark>
    );
  }
  if (row.error) {
    return (
      <StateMark tone="warn" wrap>
        {t("targets.partly", { error: row.error })}
      </StateMark>
    );
  }
  return (
    <StateMark tone={row.last_sent ? "ok" : "quiet"}>
      {row.last_sent ? t("targets.sent", { age: age(row.last_sent) }) : t("targets.never")}
    </StateMark>
  );
}
