import { Skeleton } from "@mantine/core";
import { useTranslation } from "react-i18next";

/** Placeholder while a page's code loads. */
export function PageSkeleton() {
  const { t } = useTranslation();
  return (
    <div role="status" aria-label={t("loading")}>
      <Skeleton height={28} width="14rem" mb="lg" />
      <Skeleton height={240} />
    </div>
  );
}
