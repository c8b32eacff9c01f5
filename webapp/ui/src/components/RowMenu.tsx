import { ActionIcon, Menu } from "@mantine/core";
import { useRef } from "react";
import { useTranslation } from "react-i18next";
import { Icon, type IconName } from "@/icons";

export interface RowAction {
  key: string;
  label: string;
  icon?: IconName;
  danger?: boolean;
  /** Gets what had the focus, to which a dialog returns it (`openSheet` and `openForm` take it). */
  run: (returnTo: HTMLElement | null) => void;
}

/** The action menu of a row or object. */
export function RowMenu({ name, actions }: { name: string; actions: RowAction[] }) {
  const { t } = useTranslation();
  const button = useRef<HTMLButtonElement>(null);
  const label = t("moreActions", { name });
  return (
    <Menu>
      <Menu.Target>
        <ActionIcon ref={button} variant="subtle" color="gray" size="sm" aria-label={label}>
          <Icon name="more" strokeWidth={3} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown aria-label={label}>
        {actions.map(({ key, label: text, icon, danger, run }) => (
          <Menu.Item
            key={key}
            leftSection={icon && <Icon name={icon} size={14} />}
            data-danger={danger || undefined}
            onClick={() => run(button.current)}
          >
            {text}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
