import { Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { Fragment, useMemo } from "react";
import { text, useUrlState } from "@/app/urlState";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { type Column, DataTable, numberColumn } from "@/components/DataTable";
import { Facts } from "@/components/Facts";
import { Meter } from "@/components/Meter";
import { Ago } from "@/components/Ago";
import { DirectoryLink, ObjectLink } from "@/components/ObjectLink";
import { offered } from "@/components/RowMenu";
import { type Context, type DirectoryRow, fsQueries, useFsContext } from "./data";
import { createSchedule } from "./scheduleSheets";
import { editQuotas } from "./sheets";

const SEARCH = { path: text("/") };
const nameOf = ({ path }: DirectoryRow) => path.slice(path.lastIndexOf("/") + 1);

function actionsOf(context: Context, row: DirectoryRow) {
  const { t } = context;
  const target = { filesystem: row.filesystem, path: row.path, subvolume: row.subvolume ?? undefined };
  return offered(context, [
    {
      key: "quota",
      label: t("quota.label"),
      icon: "edit",
      needs: "update",
      run: (from) => editQuotas(context, row, from),
    },
    {
      key: "schedule",
      label: t("schedule.create"),
      icon: "camera",
      needs: "create",
      run: (from) => createSchedule(context, [row.filesystem], target, from),
    },
  ]);
}

function quotaOf({ t, format }: Context, { used_bytes: used, quota_bytes: quota }: DirectoryRow) {
  return quota > 0 ? (
    <Meter
      ratio={used / quota}
      label={t("quota.share", { share: format.percent(used / quota), quota: format.bytes(quota) })}
    />
  ) : null;
}

/** One directory at a time, with its subdirectories. */
export function DirectoriesCard({ filesystem }: { filesystem: string }) {
  const context = useFsContext();
  const { t, fsid, format } = context;
  const [{ path }] = useUrlState(SEARCH);
  const parts = path.split("/").filter(Boolean);
  const id = [filesystem, ...parts].join("/");
  const own = useQuery(fsQueries.directory(fsid, id)).data?.data;
  const query = useQuery(fsQueries.subdirectories(fsid, id));
  const columns = useMemo<Column<DirectoryRow>[]>(
    () => [
      {
        key: "name",
        title: t("column.name"),
        cell: (row) => (
          <DirectoryLink filesystem={row.filesystem} path={row.path}>
            {nameOf(row)}
          </DirectoryLink>
        ),
        sort: nameOf,
      },
      numberColumn("size", t("column.size"), (row) => row.used_bytes, format.bytes),
      numberColumn("files", t("column.files"), (row) => row.files, format.number, { optional: true }),
      { key: "quota", title: t("column.quota"), cell: (row) => quotaOf(context, row), sort: (row) => row.quota_bytes },
      {
        key: "fileQuota",
        title: t("column.fileQuota"),
        end: true,
        optional: true,
        cell: (row) => row.quota_files > 0 && format.number(row.quota_files),
        sort: (row) => row.quota_files,
      },
      {
        key: "changed",
        title: t("column.changed"),
        optional: true,
        cell: (row) => <Ago time={row.changed_at} never="" />,
        sort: (row) => row.changed_at,
      },
    ],
    [context, t, format],
  );
  const trail = (
    <nav aria-label={t("trail")} className="calamari-break">
      <DirectoryLink filesystem={filesystem} path="/">
        {filesystem}
      </DirectoryLink>
      {parts.map((part, at) => {
        const to = `/${parts.slice(0, at + 1).join("/")}`;
        return (
          <Fragment key={to}>
            {" / "}
            <DirectoryLink filesystem={filesystem} path={to}>
              {part}
            </DirectoryLink>
          </Fragment>
        );
      })}
    </nav>
  );
  const buttons = own && (
    <Group gap="xs">
      {actionsOf(context, own).map(({ key, icon, run, label }) => (
        <CardButton key={key} icon={icon} run={run}>
          {label}
        </CardButton>
      ))}
    </Group>
  );
  return (
    <Card title={t("tab.directories")} titleHidden summary={trail} actions={buttons} query={query}>
      {(rows) => (
        <div className="calamari-stack">
          {own && (
            <Facts
              facts={[
                { label: t("column.size"), value: format.bytes(own.used_bytes) },
                { label: t("column.files"), value: format.number(own.files) },
                { label: t("column.quota"), value: quotaOf(context, own) },
                { label: t("column.fileQuota"), value: own.quota_files > 0 ? format.number(own.quota_files) : null },
                {
                  label: t("column.subvolume"),
                  value: own.subvolume && <ObjectLink kind="subvolume" id={own.subvolume} />,
                },
              ]}
            />
          )}
          {own && own.subdirectories > rows.length && (
            <Text size="sm" role="note">
              {t("cutOff", { shown: format.number(rows.length), all: format.number(own.subdirectories) })}
            </Text>
          )}
          <DataTable
            main="filesystems-directories"
            caption={t("tab.directories")}
            columns={columns}
            rows={rows}
            rowKey={(row) => row.id}
            rowName={nameOf}
            actions={(row) => actionsOf(context, row)}
            empty={t("empty.directories")}
          />
        </div>
      )}
    </Card>
  );
}
