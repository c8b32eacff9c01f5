import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { capacityQuery } from "@/api/capacity";
import { PageLink } from "@/app/links";
import { Card } from "@/components/Card";
import { SafeCapacity } from "@/components/SafeCapacity";

export function SafetyCard({ fsid }: { fsid: string }) {
  const { t } = useTranslation();
  const link = <PageLink page="movement">{t("nav.page.movement")}</PageLink>;
  return (
    <Card title={t("capacity.title")} query={useQuery(capacityQuery(fsid))} lines={3} actions={link}>
      {(row) => <SafeCapacity row={row} />}
    </Card>
  );
}
