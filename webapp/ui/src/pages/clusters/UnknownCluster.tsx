import { Center, Stack, Title } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";

/** Shown in place of every page of a cluster that is not in the user's list. */
export default function UnknownCluster() {
  const { t } = useTranslation("clusters");
  return (
    <Center mih="50vh">
      <Stack align="center">
        <Title order={1} size="h3">
          {t("notListed.title")}
        </Title>
        <Link to="/clusters">{t("notListed.link")}</Link>
      </Stack>
    </Center>
  );
}
