import { ActionIcon, Menu } from "@mantine/core";
import { useRef } from "react";
import { useTranslation } from "react-i18next";
import { Icon, type IconName } from "@/icons";
import type { Focus } from "./sheets";
import type { Permission } from "./useCan";

export interface RowAction {
  key: string;
  label: string;
  icon?: IconName;
  danger?: boolean;
  /** Gets what had the focus, to which a dialog returns it (`openSheet` and `openForm` take it). */
  run: (returnTo: Focus) => void;
}

/** An action that is offered only `when` it applies, and only to a role with the permission that it `needs`. */
export type Offer = RowAction & { needs?: Permission; when?: boolean };

/** For menus whose `when` includes the permissions. */
export function applicable(offers: Omit<Offer, "needs">[]): RowAction[] {
  return offers.filter(({ when = true }) => when);
}

export function offered({ may }: { may: (permission: Permission) => boolean }, offers: Offer[]): RowAction[] {
  return applicable(offers.filter(({ needs }) => !needs || may(needs)));
}

export function editAction(label: string, run: RowAction["run"], more?: Pick<Offer, "needs" | "when">): Offer {
  return { key: "edit", label, icon: "edit", run, ...more };
}

export function removeAction(label: string, run: RowAction["run"], more?: Pick<Offer, "needs" | "when">): Offer {
  return { key: "remove", label, icon: "trash", danger: true, run, ...more };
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

/** For a table's `bulk`, where the offers depend only on the role: one that gets none needs no check boxes. */
export function ifOffered<T>(bulk: (rows: T[]) => RowAction[]) {
  return bulk([]).length > 0 ? bulk : undefined;
}
