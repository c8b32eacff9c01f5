import { Button } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { Card } from "@/components/Card";
import { StateMark } from "@/components/StateMark";
import { useFormat } from "@/format/useFormat";
import { declared, type Offered } from "./data";

/** The versions that `ceph_version` can be raised to. Fetched only on demand: every host queries its repositories. */
export function Versions({ fsid }: { fsid: string }) {
  const { t } = useTranslation("declared");
  const [asked, setAsked] = useState(false);
  const query = useQuery({ ...declared.versions(fsid), enabled: false });
  const check = () => {
    setAsked(true);
    void query.refetch();
  };
  const button = (
    <Button size="xs" variant="default" loading={query.isFetching} onClick={check}>
      {t("versions.check")}
    </Button>
  );
  const help = <p className="calamari-quiet">{t("versions.help")}</p>;
  return asked ? (
    <Card title={t("versions.title")} actions={button} query={query} lines={2}>
      {(offered) => (
        <>
          {help}
          <Offers offered={offered} />
        </>
      )}
    </Card>
  ) : (
    <Card title={t("versions.title")} actions={button}>
      {help}
    </Card>
  );
}

function Offers({ offered: { versions, available, hosts } }: { offered: Offered }) {
  const { t } = useTranslation("declared");
  const format = useFormat();
  const newer = versions.filter((each) => each.newer);
  const unknown = hosts.filter((each) => each.versions === null);
  const [oldest] = hosts.flatMap((each) => each.checked_at ?? []).toSorted();
  return (
    <ul className="calamari-plain">
      {newer.length === 0 && unknown.length === 0 && <li>{t("versions.none")}</li>}
      {newer.map(({ version, offered, missing_on: missing, why }) => (
        <li key={version}>
          <StateMark
            tone={available.includes(version) ? "ok" : "warn"}
            icon={available.includes(version) ? "ok" : "cancel"}
          >
            {version}
          </StateMark>{" "}
          {offered === false
            ? t("versions.missing", { hosts: missing.join(", ") })
            : t(offered ? "versions.everywhere" : "versions.perhaps")}
          {why && <div>{why}</div>}
        </li>
      ))}
      {unknown.map(({ host, why }) => (
        <li key={host}>{t("versions.unknown", { host, why })}</li>
      ))}
      {oldest && <li className="calamari-quiet">{t("versions.checked", { time: format.full(oldest) })}</li>}
    </ul>
  );
}
