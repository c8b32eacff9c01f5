import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { text, useUrlState } from "@/app/urlState";
import { CardButton } from "@/components/buttons";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";
import { type Column, DataTable } from "@/components/DataTable";
import { Dialog } from "@/components/Dialog";
import { ObjectLink } from "@/components/ObjectLink";
import { KeyDialog } from "@/storage/KeyDialog";
import { type Context, type MountRow, subvolumeQueries, type SubvolumeRow } from "./data";
import { userActions } from "./sheets";

/** The user whose mount commands are shown, as soon as it has access. */
const SEARCH = { mount: text() };

export function UsersCard({ context, row }: { context: Context; row: SubvolumeRow }) {
  const { t, fsid } = context;
  const [{ mount }, set] = useUrlState(SEARCH);
  const query = useQuery(subvolumeQueries.mounts(fsid, row.id));
  const opened = query.data?.data.find(({ user }) => user === mount);
  const columns: Column<MountRow>[] = [
    { key: "user", title: t("field.user"), cell: ({ user }) => <ObjectLink kind="cephx_user" id={user} /> },
    { key: "access", title: t("field.access"), cell: ({ access }) => t(access === "r" ? "access.r" : "access.rw") },
    {
      key: "mount",
      title: t("mount.label"),
      titleHidden: true,
      end: true,
      cell: ({ user }) => (
        <CardButton aria-label={t("mount.title", { user })} run={() => set({ mount: user })}>
          {t("mount.label")}
        </CardButton>
      ),
    },
  ];
  return (
    <>
      <Card title={t("access.list")} query={query}>
        {(rows) => (
          <DataTable
            caption={t("access.list")}
            columns={columns}
            rows={rows}
            rowKey={({ user }) => user}
            actions={(each) => userActions(context, row, each)}
            empty={t("empty.users")}
          />
        )}
      </Card>
      {opened && <MountDialog context={context} mount={opened} onClose={() => set({ mount: "" })} />}
    </>
  );
}

function MountDialog({
  context: { t, fsid, can },
  mount,
  onClose,
}: {
  context: Context;
  mount: MountRow;
  onClose: () => void;
}) {
  const commands = (
    <>
      <Text>{t("mount.text", { directory: mount.mount_point })}</Text>
      <CodeBlock text={mount.kernel} label={t("mount.kernel")} />
      <CodeBlock text={mount.fuse} label={t("mount.fuse")} />
    </>
  );
  return can("cephx_key", "update") ? (
    <KeyDialog fsid={fsid} user={{ id: mount.user }} onClose={onClose} returnTo={null}>
      {commands}
    </KeyDialog>
  ) : (
    <Dialog opened onClose={onClose} title={t("mount.title", { user: mount.user })} returnTo={null}>
      <div className="calamari-stack">
        <Text>{t("mount.noKey")}</Text>
        {commands}
      </div>
    </Dialog>
  );
}
