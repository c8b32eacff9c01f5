import { Alert } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { keys } from "@/api/keys";
import { read } from "@/api/read";
import { PageLink, useFsid } from "@/app/links";
import { useReadablePages } from "@/app/useReadablePages";
import { Icon } from "@/icons";

type Kind = "subvolumes" | "buckets" | "s3_users";
type Entry = { name: string; filesystem?: string; group?: string | null };

const idOf = ({ name, filesystem, group }: Entry) =>
  filesystem ? `${filesystem}/${group ?? "_nogroup"}/${name}` : name;

/** Says that a cluster spec declares the object, because a change made here would then count as drift. */
export function DeclaredNote({ kind, id }: { kind: Kind; id: string }) {
  const { t } = useTranslation();
  const fsid = useFsid();
  const enabled = useReadablePages().some(({ name }) => name === "declared");
  const specs = useQuery({
    ...read("/api/v2/cluster_spec", { query: { fields: "id,fsid,document" }, key: [...keys.declared(), "documents"] }),
    enabled,
    staleTime: 0,
  });
  const spec = specs.data?.data.find((each) => each.fsid === fsid);
  const storage = spec?.document["storage"] as Partial<Record<Kind, Entry[]>> | undefined;
  if (!spec || !storage?.[kind]?.some((entry) => idOf(entry) === id)) return null;
  return (
    <Alert role="note" variant="light" icon={<Icon name="info" />}>
      {t("declared.note")}{" "}
      <PageLink page="declared" id={spec.id} className="calamari-inlink">
        {t("declared.link", { name: spec.id })}
      </PageLink>
    </Alert>
  );
}
