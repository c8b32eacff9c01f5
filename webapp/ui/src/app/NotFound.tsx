import { Center, Stack, Title } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";

export function NotFound({ forbidden }: { forbidden?: boolean }) {
  const { t } = useTranslation();
  return (
    <Center mih="50vh">
      <Stack align="center">
        <Title order={1} size="h3">
          {t(forbidden ? "notFound.forbidden" : "notFound.title")}
        </Title>
        <Link to="/">{t("notFound.home")}</Link>
      </Stack>
    </Center>
  );
}
