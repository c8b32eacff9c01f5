import { ActionIcon, Menu } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { queries } from "@/api/queries";
import { PREFIX } from "@/base";
import { Icon } from "@/icons";
import { MANUAL } from "@/manual/links";
import { signOut } from "./session";

export function UserMenu({ onKeys }: { onKeys: () => void }) {
  const { t } = useTranslation();
  const me = useQuery(queries.me()).data?.data;
  const name = me?.username ?? t("unknown");
  return (
    <Menu width={220}>
      <Menu.Target>
        <ActionIcon variant="default" size={30} aria-label={t("user.menu", { name })}>
          <Icon name="user" />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown aria-label={t("user.menu", { name })}>
        <Menu.Item disabled>
          {name}
          {me && ` · ${t("user.role", { role: me.role })}`}
        </Menu.Item>
        <Menu.Item component="a" href={PREFIX + MANUAL} target="_blank">
          {t("manual.name")}
        </Menu.Item>
        <Menu.Item component="a" href={`${PREFIX}/api/v2/docs`}>
          {t("user.apiDocs")}
        </Menu.Item>
        <Menu.Item onClick={onKeys}>{t("user.keys")}</Menu.Item>
        <Menu.Item onClick={() => void signOut()}>{t("user.logout")}</Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}
