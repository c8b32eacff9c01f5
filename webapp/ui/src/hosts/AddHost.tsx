import { Alert, Switch, Text } from "@mantine/core";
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
      {({ bootstrap_rhel: command, needs_agents_option: isClosed }) => (
        <>
          {isClosed && (
            <Alert color="yellow" mb="sm">
              <Text size="sm" mb="xs">
                {t("add.closed")}
              </Text>
              <CodeBlock text="calamari serve --listen IP --agents IP" label={t("add.open")} />
            </Alert>
          )}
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
