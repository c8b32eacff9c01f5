import { Switch, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { Card } from "@/components/Card";
import { CodeBlock } from "@/components/CodeBlock";

/** The one command that a new host needs. */
export function AddHost() {
  const { t } = useTranslation("hosts");
  const query = useQuery(queries.info());
  const [manage, setManage] = useState(false);
  return (
    <Card title={t("add.title")} query={query} lines={2}>
      {({ bootstrap_rhel: command }) => (
        <>
          <Text size="sm" mb="xs">
            {t("add.text")}
          </Text>
          <Switch
            size="xs"
            mb="xs"
            label={t("add.manage")}
            checked={manage}
            onChange={(event) => setManage(event.currentTarget.checked)}
          />
          <CodeBlock text={manage ? `${command} --manage` : command} label={t("add.title")} />
        </>
      )}
    </Card>
  );
}
