import { Button, Group } from "@mantine/core";
import type { ReactNode } from "react";
import { Icon, type IconName } from "@/icons";
import type { RowAction } from "./RowMenu";

interface Props {
  icon?: IconName;
  run: RowAction["run"];
  children: ReactNode;
}

function props({ icon, run, children }: Props) {
  const onClick = (event: { currentTarget: HTMLElement }) => run(event.currentTarget);
  return { leftSection: icon && <Icon name={icon} size={14} />, onClick, children };
}

/** A small button in the head of a card, or in a row. */
export function CardButton(given: Props) {
  return <Button size="compact-sm" variant="default" {...props(given)} />;
}

/** The button beside a page's title that creates an object. */
export function NewButton(given: Omit<Props, "icon">) {
  return <Button size="xs" {...props({ ...given, icon: "plus" })} />;
}

/** An object's actions, beside the title of its page. */
export function ActionButtons({ actions, children }: { actions: RowAction[]; children?: ReactNode }) {
  return (
    <Group gap="xs">
      {actions.map(({ key, label, icon, run }) => (
        <Button key={key} size="xs" variant="default" {...props({ icon, run, children: label })} />
      ))}
      {children}
    </Group>
  );
}
