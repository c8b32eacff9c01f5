import { Box } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { Page } from "@/components/Page";
import { Connect } from "@/connections/Connect";

export default function NewConnectionPage() {
  const { t } = useTranslation("connections");
  return (
    <Page page="connections" object={t("connect.title")} lead={t("connect.lead")}>
      <Box maw={800}>
        <Connect titleHidden />
      </Box>
    </Page>
  );
}
